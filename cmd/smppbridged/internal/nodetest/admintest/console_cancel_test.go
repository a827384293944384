package admintest

import (
	"bytes"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestConsoleCancelsDuringAnOutage(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("resend, resend_after: 1s"), []byte("resend, resend_after: 20s"), 1)
		})
		s.Fault(aliyunsim.Fault{Kind: aliyunsim.FaultHTML502, Count: 1})
		c := UserAt(t, s.HTTPAddr.String())
		esme := s.Bind("test", smpp.Transceiver)
		id := esme.MustSubmit(Phone, "private")
		s.Eventually("the message is uncertain", func() bool { return s.State(id) == store.StateUncertain })
		then := func() string { return Decoded[adminapi.Uncertain](s, "/v1/uncertain").Messages[0].Then }
		Want(t, "next step before the cancel", then(), "resend")
		c.Browse(200, "/messages/"+id).Shows("!It was cancelled while")

		p := c.Browse(200, "/accounts/test")
		p.Shows("being sent or uncertain: 1", "the same ref", "!1 message is waiting")
		const done = "/accounts/test?cancelled=0&under_way=1"
		p.Submit(303, "Cancel 1", "confirm", "1").LeadsTo(done)
		c.Browse(200, done).Shows("no longer retried: 1", "the same ref", "No message of test is waiting")
		Want(t, "next step after the cancel", then(), "report")

		s.Eventually("the message is final", func() bool { return s.State(id) == store.StateFinal })
		Want(t, "state in the receipt", esme.Receipt(id).State, smpp.StateUnknown)
		Want(t, "sent messages", s.SMSCount(Phone), 0)
		c.Browse(200, "/messages/"+id).Shows("It was cancelled while")
	})
}
