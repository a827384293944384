package bridgetest

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

const fourDays = 96 * time.Hour

// afterOutage stops the bridge and simulates four days of downtime. It then starts a new bridge
// on the same store and runs f.
//
// Set released to simulate an upgrade from smppbridge's first release. That release did not
// store the cluster's uptime.
func (r *rig) afterOutage(released bool, f func()) {
	r.stopRun()
	if released {
		if _, err := r.node.Apply(&store.Put{Items: []store.PutItem{{Space: "uptime", Key: "cluster"}}}); err != nil {
			r.t.Fatal(err)
		}
	}
	r.node.Ahead.Add(int64(fourDays))
	stop := r.runSuccessor()
	defer stop()
	pass(time.Minute)
	f()
}

// leaveReceipt creates a receipt for an account that has no bound receiver. The receipt
// therefore stays queued.
func (r *rig) leaveReceipt() {
	r.api.find = func(string) (provider.Found, error) { return listedAsDelivered() }
	r.bind("any", smpp.Transmitter).accepted("hello")
	pass(3 * time.Minute)
}

func listedAsDelivered() (provider.Found, error) {
	return provider.Found{Known: true, Final: true, Ending: store.EndDelivered, Err: "000"}, nil
}

// Receipts and incoming messages wait for a receiver for 72 hours of cluster uptime. The timer
// stops during an outage, and continues after the restart.
func TestOutboxOutlastsOutages(t *testing.T) {
	for _, released := range []bool{false, true} {
		inRig(t, func(t *testing.T, r *rig) {
			r.leaveReceipt()
			if err := r.Incoming(t.Context(), []provider.IncomingMessage{{Phone: "13700001111", Text: "R", ID: "1"}}); err != nil {
				t.Fatal(err)
			}
			for i, want := range []int{2, 2, 0} {
				r.afterOutage(released && i == 0, func() {
					r.jump(1, 25*time.Hour)
					pass(time.Minute)
					if got := len(r.state.Store.OutboxAccounts()); got != want {
						t.Errorf("released=%v: got %d non-empty outboxes after %d h of uptime, want %d", released, got, 25*(i+1), want)
					}
				})
			}
		})
	}
}

func TestReceiptIsDeliveredAfterLeap(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.leaveReceipt()
		r.node.Ahead.Add(int64(fourDays))
		pass(time.Minute)
		r.bind("any", smpp.Receiver).Expect(smpp.DeliverSMID)
	})
}

// The deadline for a delivery report passes during a long outage. After the restart, the node
// must still ask the provider whether the message was delivered. The network is down at first,
// so the node must repeat the query.
func TestAPIIsAskedAfterOutage(t *testing.T) {
	for _, answer := range []provider.Answer{{Kind: store.OutcomeAccepted, BizID: "biz^1"}, {Kind: store.OutcomeUncertain}} {
		for _, released := range []bool{false, true} {
			t.Run(fmt.Sprint(answer.Kind, released), func(t *testing.T) {
				inRig(t, func(t *testing.T, r *rig) {
					var online atomic.Bool
					r.api.send = func(provider.Call) provider.Answer { return answer }
					r.api.find = func(string) (provider.Found, error) {
						if !online.Load() {
							return provider.Found{}, errors.New("no network")
						}
						return listedAsDelivered()
					}
					n := r.bind("any", smpp.Transmitter).accepted("hello")
					pass(20 * time.Second)
					r.afterOutage(released, func() {
						online.Store(true)
						pass(2 * time.Minute)
						if st := r.status(n); st.Ending != store.EndDelivered || len(r.api.called()) != 1 {
							t.Errorf("Ending = %v, API calls = %d; want delivered and 1", st.Ending, len(r.api.called()))
						}
					})
				})
			})
		}
	}
}

// An otherDayAPI is a fake provider API that disagrees with the bridge about the date of each
// message. A query with the bridge's date finds nothing. A query without a date finds the
// message.
type otherDayAPI struct{ *api }

func (otherDayAPI) Find(_ context.Context, _, _, _ string, begun time.Time) (provider.Found, error) {
	if begun.IsZero() {
		return listedAsDelivered()
	}
	return provider.Found{}, nil
}

// The first release of smppbridge did not check the system clock. It may therefore have stored
// a wrong date for an API call. When the node asks the provider about such a call, the query
// must cover all dates.
func TestCallOfFirstReleaseIsSearchedOnAllDays(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.afterOutage(true, func() {
			if st := r.status(n); st.Ending != store.EndDelivered {
				t.Errorf("State = %v, Ending = %v; want delivered", st.State, st.Ending)
			}
		})
	}, func(c *bridge.Config) { c.Sender = otherDayAPI{c.Sender.(*api)} })
}
