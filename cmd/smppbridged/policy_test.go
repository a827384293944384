package main

import (
	"bytes"
	"context"
	"fmt"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/smpp"
	"smppbridge/store"
)

// putPolicy commits doc unless it equals the current policy.
func (s *system) putPolicy(ctx context.Context, doc []byte) error {
	cur := s.Store.Policy()
	if bytes.Equal(cur.Doc, doc) {
		return nil
	}
	return s.PolicyFile.Commit(ctx, &store.PutPolicy{Base: cur.Version, Doc: doc, Author: s.opts.NodeID})
}

// The response to an API call is lost, so the node does not know whether the SMS was sent. The
// test then moves the route to another Alibaba Cloud account. The node can now no longer ask
// the old account about the SMS. Resending could create a duplicate, so the node must send a
// receipt with the state UNKNOWN. The next message uses the new account.
func TestRouteMovedToAnotherAccount(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		sim, addr := newSimulator(t)
		other, otherAddr := newSimulator(t)
		s := newSystem(t, sim, addr)
		s.start()
		s.endWithTest()
		s.fault(
			aliyunsim.Fault{Kind: aliyunsim.FaultDrop, Executed: true},
			aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold},
			aliyunsim.Fault{Kind: aliyunsim.FaultError500, Action: "QuerySendDetails"},
		)
		c := s.bind("test", smpp.Transceiver)
		id := c.mustSubmit(phone, "private: once")
		s.eventually("the message has the state \"uncertain\"", func() bool { return s.state(id) == store.StateUncertain })
		at := func(addr string) []byte { return fmt.Appendf(nil, "endpoint: %q,", addr) }
		moved := bytes.Replace(s.opts.Policy, at(addr), append(at(otherAddr), " account: another,"...), 1)
		if err := s.putPolicy(t.Context(), moved); err != nil {
			t.Fatal(err)
		}
		r := c.receipt(id)
		want(t, "receipt state", r.State, smpp.StateUnknown)
		want(t, "err field of the receipt", r.Err, "099")
		next := c.mustSubmit(phone, "private: two")
		s.eventually("the second message is sent", func() bool { return s.state(next) == store.StateSent })
		want(t, "SMS sent by the old account", s.smsCount(phone), 1)
		want(t, "SMS sent by the new account", len(other.Ledger()), 1)
	})
}
