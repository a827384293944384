package bridgetest

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestClockJumpCausesNoResend moves the clock forward by ten minutes during an API call. The call
// then seems to have timed out, so the bridge asks the provider whether the message was sent.
// The provider does not list the message yet. The bridge must neither resend the message nor
// mark it as UNKNOWN.
func TestClockJumpCausesNoResend(t *testing.T) {
	for name, account := range map[string]string{"resent": "any", "given up": "otp"} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				answered, answer := r.gate()
				r.api.send = func(provider.Call) provider.Answer {
					<-answered
					return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
				}
				n := r.bind(account, smpp.Transmitter).accepted("您的验证码是4711。")
				pass(time.Second)
				r.node.Ahead.Add(int64(10 * time.Minute))
				pass(10 * time.Second)
				if r.api.asked() == 0 {
					t.Error("the API was not queried, so the test proves nothing")
				}
				answer()
				pass(10 * time.Second)
				if calls := r.api.called(); len(calls) != 1 {
					t.Errorf("API calls = %d, want 1", len(calls))
				}
				if st := r.status(n); st.State != store.StateSent {
					t.Errorf("State = %v, Ending = %v; want sent", st.State, st.Ending)
				}
			})
		})
	}
}

// In TestClockJumpOfPreviousLeaderCausesNoResend, an API call has an unknown outcome. The
// leader's clock then jumps forward, so the waiting time before a resend seems to be over.
// Next, another node becomes the leader. The new leader must not resend the message.
func TestClockJumpOfPreviousLeaderCausesNoResend(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		var sent []provider.Call
		f.api.send = func(c provider.Call) provider.Answer {
			sent = append(sent, c)
			return provider.Answer{Kind: store.OutcomeUncertain}
		}
		f.at(2).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		f.at(1).node.Ahead.Add(int64(10 * time.Minute))
		// Committing a second message advances the store's clock to the leader's wrong time.
		f.at(3).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		f.at(1).node.Ahead.Store(0)
		f.lead(f.at(2))
		pass(time.Minute)
		if len(sent) != 2 {
			t.Errorf("API calls = %d, want 2", len(sent))
		}
	})
}

// TestClockJumpExpiresNoMessage moves the leader's clock forward while the store's clock stays
// correct. The leader then tries to expire a waiting message with the command store.Close. The
// store must not expire the message. The leader must not repeat the command in a busy loop.
func TestClockJumpExpiresNoMessage(t *testing.T) {
	var leap atomic.Int64
	inRig(t, func(t *testing.T, r *rig) {
		r.Pause()
		n := r.bind("otp", smpp.Transmitter).accepted("您的验证码是4711。")
		leap.Store(int64(10 * time.Minute))
		r.Resume()
		pass(3 * time.Second)
		leap.Store(0)
		if got := statetest.Proposed[*store.Close](r.node); got < 1 || got > 60 {
			t.Errorf("%d Close proposals in 3 s, want 1 to 60", got)
		}
		pass(3 * time.Second)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("State = %v, Ending = %v; want sent", st.State, st.Ending)
		}
	}, func(c *bridge.Config) {
		now := c.Now
		c.Now = func() time.Time { return now().Add(time.Duration(leap.Load())) }
	})
}
