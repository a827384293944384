package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestCallsStartSoonOrNotAtAll checks the deadline for starting an API call. The leader first
// records each API call in the Raft log, as a store.Begin command. The deadline is 2 s after
// Begin is proposed or 1 s after it is committed, whichever is earlier. After the deadline, a
// new leader might send the same message.
func TestCallsStartSoonOrNotAtAll(t *testing.T) {
	for commit, want := range map[time.Duration]time.Duration{
		0:                       time.Second,
		1500 * time.Millisecond: 2*time.Second - 1500*time.Millisecond,
		3 * time.Second:         -time.Second,
	} {
		t.Run(commit.String(), func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(func(c store.Command) fate {
					if _, ok := c.(*store.Begin); ok {
						<-time.After(commit)
					}
					return applied
				})
				left := make(chan time.Duration, 1)
				r.api.send = func(c provider.Call) provider.Answer {
					left <- time.Until(c.Before)
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
				}
				r.bind("any", smpp.Transmitter).accepted("hello")
				if got := <-left; got != want {
					t.Errorf("committing Begin took %v: the API call had %v left to start, want %v", commit, got, want)
				}
			})
		})
	}
}

// In this test, a rate limit per phone number postpones several API calls. A postponed call
// must release its worker. Otherwise a few such calls would occupy all workers of the route,
// and block other accounts.
func TestPostponedCallsReleaseWorkers(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "validity: 5m,", "validity: 5m, phone_limits: [{per: day, limit: 1}],", 1))
		pass(time.Second)
		e := r.bind("otp", smpp.Transmitter)
		for range 10 { // more messages than the route has workers
			e.accepted("您的验证码是4711。")
			pass(time.Second)
		}
		if got := len(r.api.called()); got != 1 {
			t.Fatalf("got %d API calls for one phone number, want 1", got)
		}
		n := r.bind("any", smpp.Transmitter).accepted("hello")
		pass(5 * time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("the other account's message has the state %v, want sent", st.State)
		}
	})
}

// TestRetryEndsWithTheValidity checks that a message expires on time even if its next retry is
// much later.
func TestRetryEndsWithTheValidity(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRetry, After: 3 * time.Hour}
		}
		n := r.bind("otp", smpp.Transmitter).accepted("您的验证码是4711。")
		r.jump(6, time.Minute)
		if st := r.status(n); st.State != store.StateFinal || st.Ending != store.EndExpired {
			t.Errorf("one minute after the validity period: State = %v, Ending = %v; want expired", st.State, st.Ending)
		}
		wantValue(t, "API calls", len(r.api.called()), 1)
	}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
}
