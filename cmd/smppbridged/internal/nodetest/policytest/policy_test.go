package policytest

import (
	"bytes"
	"fmt"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The response to an API call is lost, so the node does not know whether the SMS was sent. The
// test then moves the route to another Alibaba Cloud account. The node can now no longer ask
// the old account about the SMS. Resending could create a duplicate, so the node must send a
// receipt with the state UNKNOWN. The next message uses the new account.
func TestRouteMovedToAnotherAccount(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		sim, addr := NewSimulator(t)
		other, otherAddr := NewSimulator(t)
		s := NewSystem(t, sim, addr)
		s.Start()
		s.EndWithTest()
		s.Fault(
			aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true},
			aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold},
			aliyunsim.Fault{Kind: aliyunsim.FaultError500, Action: "QuerySendDetails"},
		)
		c := s.Bind("test", smpp.Transceiver)
		id := c.MustSubmit(Phone, "private: once")
		s.Eventually("the message has the state \"uncertain\"", func() bool { return s.State(id) == store.StateUncertain })
		at := func(addr string) []byte { return fmt.Appendf(nil, "endpoint: %q,", addr) }
		moved := bytes.Replace(s.Opts.Policy, at(addr), append(at(otherAddr), " account: another,"...), 1)
		if err := s.PutPolicy(t.Context(), moved); err != nil {
			t.Fatal(err)
		}
		r := c.Receipt(id)
		Want(t, "receipt state", r.State, smpp.StateUnknown)
		Want(t, "err field of the receipt", r.Err, "099")
		next := c.MustSubmit(Phone, "private: two")
		s.Eventually("the second message is sent", func() bool { return s.State(next) == store.StateSent })
		Want(t, "SMS sent by the old account", s.SMSCount(Phone), 1)
		Want(t, "SMS sent by the new account", len(other.Ledger()), 1)
	})
}
