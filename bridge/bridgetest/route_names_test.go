package bridgetest

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// movedPolicy moves the route "main" to another Alibaba Cloud account.
var movedPolicy = strings.Replace(promisePolicy, "{name: main,", "{name: main, account: another,", 1)

// TestRouteWithAChangedAccountIsNotQueried moves a route to another Alibaba Cloud account while
// the outcome of an API call is unknown. The new account has no record of that call. A query
// there would find nothing, and the node would send the SMS again. So the node may ask the new
// account only about API calls made after the move.
func TestRouteWithAChangedAccountIsNotQueried(t *testing.T) {
	without := strings.Replace(promisePolicy, "{name: main,", "{name: renamed,", 1)
	tests := []struct {
		name    string
		steps   []string
		calls   int // expected number of API calls that send the SMS
		ending  store.Ending
		recover bool
	}{
		{"kept", []string{promisePolicy}, 2, 0, false},
		{"another rate", []string{strings.Replace(promisePolicy, "workers: 4, qps: 1000}", "workers: 3, qps: 999}", 1)}, 2, 0, false},
		{"removed and added again", []string{without, promisePolicy}, 2, 0, false},
		{"moved", []string{movedPolicy}, 1, store.EndUnknown, false},
		{"in two steps", []string{without, movedPolicy}, 1, store.EndUnknown, false},
		{"moved and moved back", []string{movedPolicy, promisePolicy}, 1, store.EndUnknown, false},
		{"moved after a recovery", []string{movedPolicy}, 1, store.EndUnknown, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(time.Second)
				if tt.recover {
					r.recover()
				}
				for _, doc := range tt.steps {
					r.putPolicy(doc)
					pass(2 * state.IdleScanInterval)
				}
				r.onCall(nil)
				r.jump(40, 30*time.Second)
				if st := r.status(n); len(r.api.called()) != tt.calls || st.Ending != tt.ending {
					t.Errorf("API calls = %d, want %d; State = %v; Ending = %d, want %d", len(r.api.called()), tt.calls, st.State, st.Ending, tt.ending)
				}
			})
		})
	}
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(movedPolicy)
		pass(2 * state.IdleScanInterval)
		r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
		r.bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		r.onCall(nil)
		r.jump(20, 30*time.Second)
		if got := len(r.api.called()); got != 2 {
			t.Errorf("got %d API calls for a message sent after the move, want 2", got)
		}
	})
}

// The node asks Alibaba Cloud whether an SMS was sent. During that query, the route moves to
// another Alibaba Cloud account. The node must ignore the query's result.
func TestAccountChangeDiscardsARunningQuery(t *testing.T) {
	for _, held := range []bool{false, true} {
		t.Run(fmt.Sprintf("held %v", held), func(t *testing.T) {
			asked := &lostAPI{}
			inRig(t, func(t *testing.T, r *rig) {
				r.onCall(func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain, Whole: true} })
				// The test sets last just before the node's final query. That query then moves
				// the route.
				var last atomic.Bool
				give := sync.OnceFunc(func() { r.putPolicy(movedPolicy) })
				ask := func() {
					if last.Load() {
						give()
					}
				}
				asked.sent = func(int32) ([]provider.SentSMS, error) { ask(); return nil, nil }
				r.api.find = func(string) (provider.Found, error) { ask(); return provider.Found{}, nil }
				n := r.bind("any", smpp.Transmitter).accepted("hello")
				pass(time.Second)
				if held {
					r.recover()
				}
				pass(time.Second)
				r.onCall(nil)
				last.Store(true)
				r.jump(1, 10*time.Minute)
				r.jump(20, 30*time.Second)
				if st := r.status(n); len(r.api.called()) != 1 || st.Ending != store.EndUnknown {
					t.Errorf("API calls = %d, State = %v, Ending = %d; want 1, final and unknown", len(r.api.called()), st.State, st.Ending)
				}
			}, func(c *bridge.Config) {
				asked.api = c.Sender.(*api)
				c.Sender = asked
			})
		})
	}
}

// TestOnPolicyRunsBeforeThePolicyIsUsed checks that the bridge calls OnPolicy before using a
// new policy. OnPolicy reconfigures the API client (Sender). In the opposite order, an SMS
// could go to the old Alibaba Cloud account but be recorded under the new one.
func TestOnPolicyRunsBeforeThePolicyIsUsed(t *testing.T) {
	var node *rig
	told := 0
	inRig(t, func(t *testing.T, r *rig) {
		node = r
		r.putPolicy(movedPolicy)
		pass(time.Second)
		if route := r.policy.Load().Routes["main"]; told != 1 || route.Account != "another" {
			t.Errorf("OnPolicy calls = %d, route's account = %s; want 1 and \"another\"", told, route.Account)
		}
	}, func(c *bridge.Config) {
		c.OnPolicy = func(*configs.Policy) error {
			if node == nil {
				return nil // ignore the initial policy
			}
			if told++; node.policy.Load().Routes["main"].Account == "another" {
				t.Error("the bridge used the new policy before the Sender got it")
			}
			return nil
		}
	})
}
