package admintest

import (
	"bytes"
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func withPasswordTemplate(o *node.Options) {
	o.Policy = bytes.Replace(o.Policy, []byte(`text: "${content}"`), []byte(`text: "取件密码为${content}"`), 1)
}

func TestNameOfAHeldBackMessageSelectsOnlyIt(t *testing.T) {
	phones := []string{"13900100001", "13900100002", "13900100003", "13900100004"}
	for _, shape := range []string{"hex10", "hex8", "dec10"} {
		t.Run(shape, func(t *testing.T) {
			InFakeTime(t, func(t *testing.T) {
				s := StartSystem(t, DevAccounts(t, "shop, message_id: "+shape))
				app, c := NewApplication(s, "shop"), s.Bind("shop", smpp.Transmitter)
				awaitEnds := func() {
					s.Eventually("all messages have ended", func() bool { return s.Store.Figures().Messages[store.StateFinal] == uint64(s.Store.LastNumber()) })
					s.ImportAll()
				}
				sendTo := func(phones []string, text string) {
					app.Send(fmt.Sprintf(`{"phone":%q,"content":%q}`, strings.Join(phones, ","), text)).Is(200, 0)
				}
				s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultReportFail, Code: "IS_CLOSE"})
				sendTo(phones[:3], "first")
				for _, seq := range []uint8{2, 1} {
					c.MustSubmit(phones[3], "part", func(m *smpp.SubmitSM) {
						m.ESMClass |= smpp.ESMClassUDHI
						m.ShortMessage = string(smpp.Concat{Ref: 1, Total: 2, Seq: seq}.AppendUDH(nil)) + m.ShortMessage
					})
				}
				awaitEnds()
				s.Fault()
				sendTo(phones, "second")
				awaitEnds()

				var counted adminapi.Again
				s.MustRequest("POST", "/v1/messages/resend", `{"state":"failed","skip_followed":true}`, 200, &counted)
				if len(counted.HeldBack) != len(phones) {
					t.Fatalf("result = %+v, want %d held-back messages", counted, len(phones))
				}
				for i, held := range counted.HeldBack {
					phone := phones[len(phones)-1-i]
					Want(t, "phone", held.Phone, provider.MaskNumber(phone))
					found := SearchMessages[journal.Page](s, "find", `{"state":"failed","phone":"`+phone+`"}`)
					Want(t, "name", held.ID, found.Messages[0].Ref())
					var done adminapi.Again
					s.MustRequest("POST", "/v1/messages/resend", `{"id":"`+held.ID+`"}`, 200, &done)
					Want(t, "result for "+held.ID, fmt.Sprint(done.Count, done.Skipped), "1 map[]")
					s.Eventually(held.Phone+" has the copy", func() bool { return s.SMSCount(phone) == 3 })
				}
			})
		})
	}
}

func TestConsoleSendsOneHeldBackPassword(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, withPasswordTemplate)
		c, user := s.Bind("test", smpp.Transceiver), UserAt(t, s.HTTPAddr.String())
		rejectNext(s, 2)
		c.Receipt(c.MustSubmit(Phone, "取件密码为Old111"))
		s.ImportAll()
		counted := user.Browse(200, "/messages/resend", "state", "failed")
		counted.Shows("!Skipped for a later message")
		counted.Submit(200, "Send 1 message", "confirm", "1")
		s.Eventually("the copy has failed", func() bool { return s.Store.Figures().Messages[store.StateFinal] == 2 })
		c.Receipt(c.MustSubmit(Phone, "取件密码为New222"))
		s.ImportAll()

		counted = user.Browse(200, "/messages/resend", "state", "failed", "copies", "1")
		counted.Shows("Nothing can be sent again", "Skipped for a later message", provider.MaskNumber(Phone), "!"+Phone, "!Old111")
		counted.Submit(200, "Resend…").Submit(200, "Send 1 message", "confirm", "1").Shows("1 message is queued")
		s.Eventually("the phone has both passwords", func() bool { return s.SMSCount(Phone) == 2 })
		s.ImportAll()
		user.Browse(200, "/messages/resend", "state", "failed", "copies", "1").Shows("!Skipped for a later message")
	})
}

func TestEachResendPageLeadsToTheHeldBackMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, withPasswordTemplate)
		c, user := s.Bind("test", smpp.Transceiver), UserAt(t, s.HTTPAddr.String())
		rejectNext(s, 2)
		for _, sms := range [][2]string{{Phone, "Old111"}, {"13900100000", "Own333"}, {Phone, "New222"}} {
			c.Receipt(c.MustSubmit(sms[0], "取件密码为"+sms[1]))
		}
		s.ImportAll()
		const list = "Skipped for a later message"
		user.Browse(200, "/templates/"+s.Sim.Ledger()[0].Template+"/resend").Shows(list)
		counted := user.Browse(200, "/messages?state=failed").Submit(200, "Count")
		counted.Shows(list)
		counted.Submit(200, "Send 1 message", "confirm", "1").Shows("1 message is queued", list)
	})
}
