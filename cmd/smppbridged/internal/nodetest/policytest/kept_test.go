package policytest

import (
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/cmpp"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/smpp"
)

func keptPhone(i int) string { return fmt.Sprint(13900000000 + i) }

// submitLong submits a text in two parts. The first ends with the first comma.
func submitLong(esme *Client, phone, text string) {
	for seq, part := range strings.SplitAfterN(text, "，", 2) {
		esme.MustSubmit(phone, part, func(m *smpp.SubmitSM) {
			m.ESMClass = smpp.ESMClassUDHI
			m.ShortMessage = string(smpp.Concat{Ref: 9, Total: 2, Seq: byte(seq + 1)}.AppendUDH(nil)) + m.ShortMessage
		})
	}
}

func addShippedTemplate(c UserClient) BrowsedPage {
	return c.Browse(200, "/accounts/otp/texts/add", "template", "SMS_100000002", "kind.name", "name", "kind.order", "alnum")
}

func TestConsoleKeepsTextsAndSendsThem(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const texts, kept = "/accounts/otp/texts", "/accounts/otp/kept"
		hasWarning := func() bool { return strings.Contains(c.Browse(200, "/").HTML, kept) }
		offer := c.Browse(200, texts)
		offer.Shows("including delivered ones", "stays “failed”", "no longer sees a refusal")
		offer.Submit(200, "Keep unmatched messages").Shows("now keeps")
		c.Browse(200, kept).Shows("No kept message")
		c.Browse(404, "/accounts/nobody/kept")

		esme := s.Bind("otp", smpp.Transceiver)
		Want(t, "err", esme.Receipt(esme.MustSubmit(keptPhone(0), ShippedText(0))).Err, "031")
		s.Eventually("the first kept text is a warning", hasWarning)
		c.Browse(200, "/").Shows("wait to be sent: 1. The first is lost at 20")
		for i := 1; i < 12; i++ {
			esme.MustSubmit(keptPhone(i), ShippedText(i))
		}
		c.Browse(200, texts).Shows("The sample has 12 messages")
		_, metrics := s.Admin(http.MethodGet, "/metrics")
		Want(t, "they count as refused", strings.Contains(metrics, `recent_failures{account="otp",kind="submit"}`), false)
		Want(t, "they count as failed", strings.Contains(metrics, `recent_failures{account="otp",kind="new_message"}`), false)
		c.Browse(200, kept).Shows(`data-unsent="12" data-matching="0"`, "no template has this wording")

		added := addShippedTemplate(c)
		added.Shows(`data-unsent="12" data-matching="12"`, "only when you confirm")
		c.With("Accept-Language", "zh").Browse(200, kept).Shows("补发 12 条")
		c.Expect(200, `POST /v1/accounts/otp/kept {"since":"2999-01-01T00:00:00Z"}`)
		c.Browse(400, kept, "ended_by", "yesterday")
		esme.MustSubmit(keptPhone(0), ShippedText(0))
		added.Submit(200, "Send 12").Shows("11 kept messages are queued", "No kept message")
		added.Submit(200, "Send 12").Shows("0 kept messages are queued")
		WantSMS(s, 12)
		s.Eventually("the warning ends", func() bool { return !hasWarning() })

		c.Browse(200, texts).Submit(200, "Stop keeping")
		status, _ := esme.Submit(Phone, "没有这个模板")
		Want(t, "status without the key", status, smpp.StatusInvDftMsgID)
		c.Browse(409, kept).Shows("Turn it on again")
		viewer, _ := s.AddStaff()
		viewer.Browse(403, kept)
	})
}

func TestKeptTextsSurviveKilledLeader(t *testing.T) {
	t.Parallel()
	const short, all = 200, 210
	f := PrepareThree(t)
	killLeader := f.StartWithProcess()
	s, survivors := f.Nodes[1], f.Nodes[1:]
	c := UserAt(t, s.HTTPAddr.String())
	keepUnmatched(s)
	s.Sync()
	submit := func(esme *Client, i int) {
		if i < short {
			esme.MustSubmit(keptPhone(i), ShippedText(i))
			return
		}
		submitLong(esme, keptPhone(i), ShippedText(i))
	}
	send := func(s *System, q adminapi.KeptRequest) (adminapi.Kept, error) {
		return adminapi.SendKept.Call(t.Context(), adminapi.Client{Addr: s.HTTPAddr.String()}, q, nil, "otp")
	}
	awaitUnsent := func(n int) {
		for _, s := range survivors {
			s.Eventually(fmt.Sprint(n, " unsent texts"), func() bool {
				kept, err := send(s, adminapi.KeptRequest{DryRun: true})
				return err == nil && kept.Unsent == n
			})
		}
	}
	esme := s.Bind("otp", smpp.Transmitter)
	for i := range all {
		submit(esme, i)
	}
	killLeader()
	awaitUnsent(all)
	Want(t, "SMS before the template", len(f.Sim.Ledger()), 0)

	addShippedTemplate(c).Shows(`data-matching="210"`)
	esme = s.Bind("otp", smpp.Transmitter)
	for _, i := range []int{0, 1, 100, short - 1, short, all - 1} {
		submit(esme, i)
	}
	awaitUnsent(all - 6)
	var admins sync.WaitGroup
	for _, s := range survivors {
		admins.Go(func() {
			if _, err := send(s, adminapi.KeptRequest{}); err != nil {
				t.Error(err)
			}
		})
	}
	admins.Wait()
	awaitUnsent(0)
	WantSMS(s, all)
	for i := range all {
		Want(t, "SMS to "+keptPhone(i), s.SMSCount(keptPhone(i)), 1)
	}
}

func keepUnmatched(s *System) {
	UserAt(s.T, s.HTTPAddr.String()).Expect(200, `POST /v1/accounts/otp/settings {"settings":{"keep_unmatched":"true"}}`)
}

func TestOldKeptTextsCanBeLeftOut(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		api := NewDatedAPI(t) // The node shares its clock.
		api.Set(-30 * time.Hour)
		s := api.StartNode(t, api.Option)
		keepUnmatched(s)
		for i, age := range []time.Duration{2 * time.Hour, 0} {
			s.Bind("otp", smpp.Transmitter).MustSubmit(keptPhone(i), ShippedText(i))
			api.Set(-age)
			s.Restart()
		}
		s.Bind("otp", smpp.Transmitter).MustSubmit(keptPhone(2), ShippedText(2))
		offer := addShippedTemplate(UserAt(t, s.HTTPAddr.String()))
		offer.Shows("Send 1 kept message", "Send 2 kept messages", "Send 3 kept messages")
		offer.Submit(200, "Send 2").Shows("2 kept messages are queued", `data-unsent="1" data-matching="1"`)
	})
}

func TestKeptTextIsInTheDailyPost(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		var group ChatGroup
		s := StartSystem(t, group.Connect(t), func(o *node.Options) { o.Notify.DailyAt = "00:00" })
		keepUnmatched(s)
		s.Bind("otp", smpp.Transmitter).MustSubmit(keptPhone(0), ShippedText(0))
		AwaitProblem(s, "TextsKept", "otp")
		day, post := journal.DayOf(time.Now()), node.NewDailyPost(s.Node)
		post.Now = day.End
		defer service.Background(post.Run).Wait()
		s.Eventually("the post", func() bool { return len(group.Reports(day)) > 0 })
		WantTexts(t, group.Reports(day)[0], "otp：有 1 条暂存短信尚未发出", "（北京时间）失效")
	})
}

func TestCMPPKeepsTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartCMPP(t, []string{"a, templates: [SMS_100000001], keep_unmatched: true"})
		var phones []string
		for _, v := range []cmpp.Version{cmpp.V2, cmpp.V3} {
			c, group := s.Login(v, "a"), CMPPNumbers(fmt.Sprint("139", byte(v)), 4)
			for _, to := range [][]string{group[:1], group[1:]} {
				text, _ := smpp.EncodeText(smpp.DataCodingUCS2, 0, ShippedText(0))
				m := CMPPSubmit(text, to...)
				m.Format = cmpp.FormatUCS2
				id := c.Accepts(m)
				for i, phone := range to {
					Want(t, "a kept text is delivered", c.Report(id, i, phone).Stat == "DELIVRD", false)
				}
			}
			phones = append(phones, group...)
		}
		s.Shows("/metrics", `kept_texts_untried{account="a"} 8`, `kept_texts{account="a"} 8`)
		added := UserAt(t, s.HTTPAddr.String()).Browse(200, "/accounts/a/texts/add", "template", "SMS_100000002", "kind.name", "name", "kind.order", "alnum")
		added.Submit(200, "Send 8").Shows("8 kept messages are queued")
		WantSMS(s, len(phones))
	})
}
