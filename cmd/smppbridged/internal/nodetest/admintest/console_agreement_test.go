package admintest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
)

func TestDateMeansTheWholeDay(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		day := time.Now().In(configs.ChinaTime).Format(time.DateOnly)
		for range 2 { // on this day and the next
			client := s.Bind("test", smpp.Transceiver)
			client.Receipt(client.MustSubmit(Phone, "hello"))
			s.StopFor(24 * time.Hour)
		}
		s.ImportAll()
		c := UserAt(t, s.HTTPAddr.String())

		list := c.Browse(200, c.Browse(303, "/messages?since="+day+"&before="+day).Header.Get("Location"))
		list.Shows("<h1>1 message<", `name="before" value="`+day+`"`, day+" 24:00")
		export := c.Browse(200, list.Submatch(`href="(/messages/export.csv.*?)"`))
		WantTexts(t, export.Header.Get("Content-Disposition"), "messages_"+day+"_"+day+".csv")
		for _, by := range []string{"account", "template", "sign", "class", "route", "day", "month"} {
			bill := c.Browse(200, "/statistics?from="+day+"&to="+day+"&by="+by)
			c.Browse(200, bill.Submatch(`(?s)<tbody>.*?href="(/messages\?.*?)".*</tbody>`)).Shows("<h1>1 message<")
		}
	})
}

func TestFilterNamesItsMistake(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		for _, kind := range []string{"account", "template", "route"} {
			c.Browse(200, "/messages?"+kind+"=other").Shows("has no "+kind+" “other”", "!0 messages", "!records are complete")
		}
		c.Browse(200, "/messages?account=otp").Shows("0 messages", "!has no account")
		c.Browse(200, "/statistics?account=other").Shows("has no account “other”")
		for _, path := range []string{"/messages", "/messages/refused", "/messages/export.csv"} {
			c.Browse(400, path+"?since=2026-02-01&before=2026-01-31").Shows("ends before it begins")
		}
		limited := c.As(RootOf(s).Expect(200, `POST /v1/users {"name":"a","role":"admin","token":true}`,
			`POST /v1/users {"name":"li","role":"view","token":true,"accounts":["otp"]}`).Field("secret"))
		inChinese(limited).Browse(403, "/messages?account=test").Shows("仅限部分账号", "!技术详情")
	})
}

func TestDestructiveStepsNameKeptMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const migration, counted = "/accounts/otp/texts?from=sample", "kept messages that still wait (3)"
		c.Browse(200, migration).Submit(200, "Keep ")
		client := s.Bind("otp", smpp.Transceiver)
		for i := range 3 {
			client.Receipt(client.MustSubmit(Phone, ShippedText(i)))
		}
		c.Browse(200, "/accounts/otp/remove").Shows(counted, "delete the sample")
		inChinese(c).Browse(200, "/accounts/otp/remove").Shows("还有 3 条暂存短信")
		c.Browse(200, "/policy").Submit(200, "Undo version 2").Shows(counted, "Restore version 1")
		renamed := strings.Replace(string(s.Store.Policy().Doc), "system_id: otp", "system_id: other", 1)
		c.Browse(200, "/policy/edit").Submit(200, "Review the changes", "document", renamed).Shows(counted)

		page := c.Browse(200, migration)
		page.Shows("still wait: 3")
		page.Submit(200, "Stop keeping").Submit(303, "Undo version")
		Want(t, "texts in the sample", len(Decoded[adminapi.UnmatchedTexts](s, "/v1/unmatched?account=otp").Texts), 3)

		c.Browse(200, migration).Submit(303, "Check now")
		c.Browse(200, "/accounts/otp/texts/add", "template", "SMS_100000002").Submit(200, "Send 3")
		c.Browse(200, migration).Shows("Do not have the system resubmit kept messages", "!must resubmit")
		c.Browse(200, migration).Submit(200, "Stop keeping").Shows("delete the sample", "!learn:")
	})
}

func TestAdviceAtLimitsAndBlocks(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		settings := c.Browse(200, "/accounts/test/settings")
		for _, key := range []string{"rate", "daily_quota", "budget.day", "budget.month"} {
			WantTexts(t, settings.Submatch(`(?s)name="set.`+key+`".*?<small>(.*?)<`), "0 means no limit", "Pause…")
		}

		c.Expect(200, "POST /v1/pause")
		client := s.Bind("test", smpp.Transceiver)
		id := client.MustSubmit(Phone, "hello")
		c.Expect(200, `POST /v1/blocklist {"add":["`+Phone+`"]}`, "POST /v1/resume")
		client.Receipt(id)
		c.Browse(200, "/messages/"+id).Shows("has opted out or is blocked")
	})
}

func TestPagesOfAnUnknownAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const unknown = "has no account “other”"
		for _, page := range strings.Fields("refused settings password remove texts texts/drafts.yaml texts/left.csv kept") {
			c.Browse(404, "/accounts/other/"+page).Shows(unknown)
		}
		c.Browse(200, "/accounts/otp/refused").Shows("No refused submit")

		s.Bind("otp", smpp.Transmitter).Submit(Phone, "no template fits this text")
		renamed := strings.Replace(string(s.Store.Policy().Doc), "system_id: otp", "system_id: new", 1)
		Want(t, "error of PutPolicy", s.PutPolicy(t.Context(), []byte(renamed)), nil)
		c.Browse(200, "/accounts/otp/refused").Shows("139****5678")
	})
}

func TestConcatenatedMessageCountsOnce(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const migration = "/accounts/otp/texts?from=sample"
		c.Browse(200, migration).Submit(200, "Collect messages")
		client := s.Bind("otp", smpp.Transceiver)
		submitInParts := func(ref uint16, parts ...string) {
			var id string
			for i, text := range parts {
				header := smpp.Concat{Ref: ref, Total: uint8(len(parts)), Seq: uint8(i + 1)}.AppendUDH(nil)
				id = client.MustSubmit(Phone, text, func(m *smpp.SubmitSM) {
					m.ESMClass = smpp.ESMClassUDHI
					m.ShortMessage = string(header) + m.ShortMessage
				})
			}
			client.Receipt(id)
		}
		submitInParts(1, "您的验证码是1234，", "5分钟内有效，请勿泄露。")
		for ref := range uint16(3) {
			submitInParts(2+ref, "no template ", "fits ", "this text")
		}

		time.Sleep(time.Minute) // The console caches the problems.
		c.Browse(200, "/accounts/otp").Shows("75.0% of the messages had a forbidden signature, matched no template", "No template: 3")
		c.Browse(200, migration).Shows("3 collected")
	})
}
