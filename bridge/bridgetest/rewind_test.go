package bridgetest

import (
	"context"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// leapAhead advances the node's clock and the store's clock by a year.
func (r *rig) leapAhead() {
	r.node.Ahead.Add(int64(365 * 24 * time.Hour))
	if _, err := r.node.Apply(&store.Raise{Version: store.Version}); err != nil {
		r.t.Fatal(err)
	}
}

// rewindAfterOutage stops the bridge and sets the store's clock back with a Rewind command. It
// then simulates an outage of four days, starts a new bridge and runs f.
func (r *rig) rewindAfterOutage(f func()) {
	r.stopRun()
	r.node.Ahead.Store(0)
	if _, err := r.node.Apply(&store.Rewind{To: r.node.Now().Add(fourDays).UnixMilli()}); err != nil {
		r.t.Fatal(err)
	}
	r.afterOutage(false, f)
}

// A datedList is a fake SMS API that lists one SMS as sent. The store has no record of the API
// call that sent this SMS. A query finds the SMS only if the query's time range includes the
// sending time.
type datedList struct {
	*api
	at time.Time
}

func (a *datedList) Sent(_ context.Context, _, _ string, from, _ time.Time) ([]provider.SentSMS, error) {
	if from.After(a.at) {
		return nil, nil
	}
	found, err := listedAsDelivered()
	return []provider.SentSMS{{OutID: "sms-1-7", Template: "SMS_2", Content: "hello", Found: found}}, err
}

// A Rewind command sets the store's clock back. An SMS can then seem to have been sent before
// its message was accepted. In this test, the store has also lost its record of the API call.
// The node must find the SMS in the provider's list of sent messages, and must not resend the
// SMS.
func TestRewindHidesNoLostCall(t *testing.T) {
	for name, recovered := range map[string]bool{"recovered": true, "old copy": false} {
		t.Run(name, func(t *testing.T) {
			list := new(datedList)
			inRig(t, func(t *testing.T, r *rig) {
				r.Pause()
				r.leapAhead()
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				list.at = time.Now()
				if r.stopRun(); recovered {
					r.recover()
				}
				r.rewindAfterOutage(func() {
					if st := r.status(n); st.Ending != store.EndDelivered || len(r.api.called()) != 0 {
						t.Errorf("State = %v, Ending = %v, API calls = %d; want final, delivered and 0", st.State, st.Ending, len(r.api.called()))
					}
				})
			}, func(c *bridge.Config) { list.api, c.Sender = c.Sender.(*api), list })
		})
	}
}

// The store records an API call while the clock is a year ahead, so the stored date is wrong.
// After a Rewind command, the node must still find the API call at the provider. The test
// blocks updates of the cluster's stored uptime while the clock is wrong. These updates could
// reveal the clock jump to the node.
func TestRewindHidesNoUncertainCall(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.Pause()
		pass(2 * time.Minute)
		r.node.Decide(first[*store.Put](refused, 1<<30))
		r.leapAhead()
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		r.stopRun()
		r.node.Decide(nil)
		member := store.BeginMember{Number: n, Revision: r.status(n).Revision, Phone: "13700001111", Charges: -1}
		begin := &store.Begin{Attempts: []store.BeginAttempt{{Route: "main", Charges: -1, Members: []store.BeginMember{member}}}}
		if _, err := r.node.Apply(begin); err != nil || r.status(n).State != store.StateSending {
			t.Fatalf("state after Begin = %v (%v), want sending", r.status(n).State, err)
		}
		r.rewindAfterOutage(func() {
			if st := r.status(n); st.Ending != store.EndDelivered {
				t.Errorf("State = %v, Ending = %v; want delivered", st.State, st.Ending)
			}
		})
	}, func(c *bridge.Config) { c.Sender = otherDayAPI{c.Sender.(*api)} })
}

// Receipts expire after 72 hours of uptime. Neither a clock jump nor its correction with Rewind
// may count as uptime.
func TestRewindKeepsReceiptsForTheirUptime(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.leaveReceipt()
		r.leapAhead()
		pass(2 * time.Minute)
		r.rewindAfterOutage(func() {
			for i, want := range []int{1, 0} {
				r.jump(1, 40*time.Hour)
				pass(time.Minute)
				if got := len(r.state.Store.OutboxAccounts()); got != want {
					t.Errorf("%d outboxes after %d h of uptime, want %d", got, 40*(i+1), want)
				}
			}
		})
	})
}
