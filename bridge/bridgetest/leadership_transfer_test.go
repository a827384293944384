package bridgetest

import (
	"sync"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestLeadershipTransferDuringACall transfers leadership while the old leader waits for the
// SMS API to accept a message. The new leader sees the unfinished API call in the store. It
// queries the API, which does not list the message yet. Even so, the new leader must not resend
// the message. When the API finally answers the old leader, that answer must still be recorded.
func TestLeadershipTransferDuringACall(t *testing.T) {
	for name, stops := range map[string]bool{"the node goes on": false, "the node stops": true} {
		t.Run(name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				answered, answer := f.at(1).gate()
				f.api.send = func(provider.Call) provider.Answer {
					<-answered
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
				}
				e := f.at(2).bind("any", smpp.Transmitter)
				n := e.accepted("hello")
				pass(time.Second)
				if st := f.at(2).status(n); st.State != store.StateSending {
					t.Fatalf("message state during the call = %v, want sending", st.State)
				}
				f.lead(f.at(2))
				var stopped sync.WaitGroup
				if stops {
					stopped.Go(f.at(1).stop)
				}
				pass(8 * time.Second)
				if st := f.at(2).status(n); st.State != store.StateUncertain || f.api.asked() == 0 {
					t.Errorf("after the handover: message state = %v, queries = %d; want uncertain and at least 1", st.State, f.api.asked())
				}
				answer()
				pass(time.Second)
				stopped.Wait()
				if st := f.at(2).status(n); st.State != store.StateSent {
					t.Errorf("message state after the answer = %v, want sent", st.State)
				}
				// Wait longer than the resend_after setting, so that any resend would show up.
				pass(10 * time.Minute)
				wantValue(t, "API calls", len(f.api.called()), 1)
				if stops {
					f.at(1).start()
				}
			}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
		})
	}
}
