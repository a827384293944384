package admintest

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// listBlocked reads the blocklist in pages of two numbers.
func listBlocked(c UserClient, query string) (phones []string) {
	c.T.Helper()
	for after := ""; ; {
		var page adminapi.Blocklist
		body := c.Expect(200, "GET /v1/blocklist?limit=2&after="+after+query).Body
		if err := json.Unmarshal([]byte(body), &page); err != nil {
			c.T.Fatal(err)
		}
		for _, b := range page.Numbers {
			phones = append(phones, b.Phone)
		}
		if page.Next == "" {
			return phones
		}
		after = page.Next
	}
}

func TestBlocklistAcceptsOnlyFullNumbers(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		for _, bad := range []string{
			"", "nobody", "139****9000", "1390013900", "139001390000", "23900139000", "+1390013900", "+861390013900",
			"85251234567", "12025550123", "+8525123456", "13900139000.0", "+447700900123.5",
		} {
			answer := c.Expect(400, `POST /v1/blocklist {"add":["13700000000","`+bad+`"]}`)
			WantTexts(t, answer.Body, "number 2 of the list")
		}
		c.Expect(400, `POST /v1/blocklist {}`, `POST /v1/blocklist {"add":["13700000000"],"remove":["13700000001"]}`,
			`POST /v1/blocklist {"add":`+PhoneList(adminapi.MaxBlocklistChange+1)+`}`)
		Want(t, "numbers after the refusals", len(listBlocked(c, "")), 0)

		const add = `POST /v1/blocklist {"add":["+86 139-0013-9000","8613900139000"," １３９００１３９００１","+852 5123 4567","00447700900123","+12025550123"]}`
		WantTexts(t, c.Expect(200, add).Body, `"changed": 5`)
		first := c.Expect(200, "GET /v1/blocklist").Body
		time.Sleep(time.Minute)
		WantTexts(t, c.Expect(200, add).Body, `"changed": 0`)
		Want(t, "list after a repeated block", c.Expect(200, "GET /v1/blocklist").Body, first)

		Want(t, "masked list", fmt.Sprint(listBlocked(c, "")), "[+120****0123 139****9000 139****9001 +447****0123 +852****4567]")
		full := listBlocked(c, "&full=true")
		Want(t, "full list", fmt.Sprint(full), "[+12025550123 13900139000 13900139001 +447700900123 +85251234567]")
		c.Browse(200, "/messages", "q", "85251234567").Shows("has been blocked since")
		WantTexts(t, c.Expect(200, `POST /v1/blocklist {"remove":["`+strings.Join(full, `","`)+`"]}`).Body, `"changed": 5`)
		Want(t, "numbers after the removal", len(listBlocked(c, "")), 0)
	})
}

func TestConsoleBlocksANumber(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		client := s.Bind("test", smpp.Transceiver)
		id := client.MustSubmit(Phone, "hello")
		client.Receipt(id)
		AwaitSteps(s, id, "accepted")
		site := &MarkedSite{System: s, Root: RootOf(s)}
		site.Root.Add("boss", "admin", true)
		operator, viewer, limited := site.User("op", "operate"), site.User("eye", "view"), site.User("li", "operate", "test")
		page := "/messages?same_phone=" + id

		operator.Browse(200, "/messages", "q", "1390013900").Shows("search for the full mobile number", "!Block this number")
		operator.Browse(200, "/messages", "q", "139****0000").Shows("!Block this number")
		operator.Browse(400, "/blocklist", "change", "add", "phone", "1390013900").Shows("search for the full mobile number")
		operator.Expect(400, `POST /v1/blocklist {"add":["138****0000"],"same_phone":"`+id+`"}`)
		limited.Browse(200, page).Shows("!Block this number")

		form := operator.Browse(200, page)
		form.Shows("Block this number…", "One-time codes stop too", "!"+Phone)
		form.Submit(200, "Block 139****5678").Shows("139****5678 is blocked", "!"+Phone)
		WantTexts(t, operator.Expect(200, "GET /v1/audit").Body, "POST blocklist", "add=139****5678")
		status, _ := client.Submit(Phone, "hello again")
		Want(t, "status", status, smpp.StatusInvDstAdr)
		s.Eventually("the refusal names its cause", func() bool {
			return strings.Contains(viewer.Browse(200, page).HTML, "An operator had blocked the phone number")
		})

		viewer.Browse(200, page).Shows("has been blocked since", `!action="/blocklist"`, "!has not opted out")
		limited.Browse(200, page).Shows("has been blocked since", `!action="/blocklist"`, "!>Unblock this number")
		limited.Browse(403, "/blocklist", "change", "remove", "phone", Phone)
		limited.Expect(403, "GET /v1/blocklist", `POST /v1/blocklist {"remove":["`+Phone+`"]}`)
		operator.With("Accept-Language", "zh").Browse(409, "/test", "account", "test", "template", "SMS_100000003", "var.content", "x", "phone", Phone, "ref", "1").
			Shows("该号码已被操作员屏蔽")

		// Ending an opt-out must not promise messages while the block remains.
		operator.Expect(200, `POST /v1/optouts {"account":"test","add":["`+Phone+`"]}`)
		form = operator.Browse(200, page)
		form.Shows("has opted out of test", "!Still sent", "!test can send")
		form.Submit(200, "Remove the opt-out").Shows("still blocked", "!can send")

		operator.Browse(200, page).Submit(200, "Unblock 139****5678").Shows("no longer blocked")
		client.MustSubmit(Phone, "hello again")
	})
}
