package clienttest

import (
	"bytes"
	"fmt"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// A recipient opts out by replying "R". The reply arrives in the JSON format from Alibaba
// Cloud's documentation. No ESME account owns the reply's destination number. So the node must
// deliver the reply to the account that sent the original message. Two events before the reply
// must not change this: another account sends the phone a one-time code, and the node restarts.
func TestDocumentedReplyOptsOut(t *testing.T) {
	const payload = `{"phone_number":%q,"send_time":"2017-09-01 00:00:00","content":"R","dest_code":"1234","sequence_id":%s}`
	for _, source := range []string{"push", "queue"} {
		run := RunInFakeTime
		if source == "queue" {
			run = RunInRealTime
		}
		run(t, source, func(t *testing.T) {
			sim, addr := NewSimulator(t)
			if source == "queue" {
				sim, addr = NewQueueSimulator(t)
			}
			s := NewSystem(t, sim, addr, func(o *node.Options) { // Apply opt-outs to the message class "notice". The test avoids promotions, because they may be sent only at certain hours.
				o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, opt_out: {classes: [notice]},"), 1)
			})
			if source == "queue" {
				ReadsQueues(addr)(&s.Opts)
			}
			s.Start()
			s.EndWithTest()
			c, otp := s.Bind("test", smpp.Transceiver), s.Bind("otp", smpp.Transceiver)
			c.Receipt(c.MustSubmit(Phone, "hello"))
			otp.Receipt(otp.MustSubmit(Phone, "您的验证码是123456，5分钟内有效，请勿泄露。"))
			s.HangUp()
			s.Restart()
			if source == "push" {
				s.PushIncoming(fmt.Sprintf(payload, Phone, `"1234567890"`))
			} else if err := sim.Enqueue(UpQueue, fmt.Appendf(nil, payload, Phone, "1.23456789E9")); err != nil {
				t.Fatal(err)
			}
			c = s.Bind("test", smpp.Transceiver)
			_, dest, text := c.NextIncoming()
			Want(t, "destination and text of the reply", dest+" "+text, "1234 R")
			st, _ := c.Submit(Phone, "hello again")
			Want(t, "status of a submit after the opt-out", st, smpp.StatusInvDstAdr)
		})
	}
}

// The node keeps incoming messages that belong to no ESME account, even across a restart. GET
// /v1/incoming lists these messages. Without full=true, it masks the phone numbers and omits
// the texts.
func TestIncomingList(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		s.PushIncoming(fmt.Sprintf(`{"phone_number":%q,"content":"hi","dest_code":"1234"},{"phone_number":%[1]q,"content":%q}`, Phone, IncomingText))
		s.Restart()
		one := func(query, row string) uint64 {
			t.Helper()
			var a adminapi.Incoming
			if st := s.RequestJSON("GET", "/v1/incoming?"+query, "", &a); st != 200 || a.Total != 2 || len(a.Messages) != 1 {
				t.Fatalf("%s: response = %d %+v, want one listed message and a total of 2", query, st, a)
			}
			m := a.Messages[0]
			Want(t, query, fmt.Sprintf("%s,%s,%d,%s", m.Phone, m.DestCode, m.Characters, m.Text), row)
			return m.Seq
		}
		first := one("limit=1", "139****5678,1234,2,")
		one(fmt.Sprint("full=true&after=", first), Phone+",,6,"+IncomingText)
		for _, query := range []string{"limit=0", "limit=x", "after=-1"} {
			Want(t, query, s.RequestJSON("GET", "/v1/incoming?"+query, "", new(any)), 400)
		}
	})
}
