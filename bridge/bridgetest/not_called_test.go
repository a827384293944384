package bridgetest

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

const unsentCode = "您的验证码是123456。"

// An unansweredBegin wraps a state.Cluster and withholds the result of the first store.Begin
// command. That command records a send attempt. A node waits for the result before it calls the
// SMS API. With this wrapper, the node skips the API call and cannot tell whether the attempt
// was recorded.
type unansweredBegin struct {
	state.Cluster
	committed bool // commit the Begin command at once
	delayed   bool // commit the Begin command just before the node's next command

	used    atomic.Bool
	mu      sync.Mutex
	pending store.Command // guarded by mu
}

func (u *unansweredBegin) install(c *bridge.Config) {
	if c.NodeID == "n1" {
		u.Cluster, c.Cluster = c.Cluster, u
	}
}

func (u *unansweredBegin) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	if _, ok := cmd.(*store.Begin); !ok || u.used.Swap(true) {
		if begin := u.swapPending(nil); begin != nil {
			_, _ = u.Cluster.Propose(context.WithoutCancel(ctx), begin)
		}
		return u.Cluster.Propose(ctx, cmd)
	}
	if u.committed {
		_, _ = u.Cluster.Propose(ctx, cmd)
	}
	<-ctx.Done()
	if u.delayed {
		u.swapPending(cmd)
	}
	return nil, statetest.ErrOutcomeUnknown
}

func (u *unansweredBegin) swapPending(cmd store.Command) store.Command {
	u.mu.Lock()
	defer u.mu.Unlock()
	cmd, u.pending = u.pending, cmd
	return cmd
}

// leaderLosses returns scenarios in which n1 loses leadership. At the end of each scenario, n1
// can reach a leader.
func leaderLosses() map[string]func(*fleet) {
	away := func(d time.Duration, what fate) func(*fleet) {
		return func(f *fleet) {
			f.at(1).cut(what)
			f.lead(f.at(2))
			pass(d)
			f.at(1).heal()
		}
	}
	return map[string]func(*fleet){
		"handover":             func(f *fleet) { f.lead(f.at(2)) },
		"cut off for 4s":       away(4*time.Second, lost),
		"cut off for a minute": away(time.Minute, refused),
		"elected again":        func(f *fleet) { f.lead(nil); pass(30 * time.Second); f.lead(f.at(1)) },
		"two more leaders": func(f *fleet) {
			f.at(1).cut(lost)
			f.lead(f.at(3))
			pass(time.Second)
			away(15*time.Second, lost)(f)
		},
	}
}

// A node loses leadership while it waits for the result of a Begin command. Whether or not that
// command was committed, the message must be sent in exactly one API call.
//
// The old leader must cancel only its own unused send attempt. Cancelling the new leader's
// attempt would cause a second SMS. An attempt can be cancelled only while its outcome is
// unknown. To expose such a bug, the fake API answers with OutcomeUncertain.
func TestCodeOfAnUnansweredBeginIsSentOnce(t *testing.T) {
	for name, lose := range leaderLosses() {
		for _, committed := range []bool{true, false} {
			t.Run(fmt.Sprintf("%s, committed %v", name, committed), func(t *testing.T) {
				u := &unansweredBegin{committed: committed}
				inFleet(t, 3, func(t *testing.T, f *fleet) {
					f.api.send = func(provider.Call) provider.Answer { return provider.Answer{Kind: store.OutcomeUncertain} }
					f.at(2).bind("otp", smpp.Transmitter).accepted(unsentCode)
					pass(0) // No time passes, so both leaders propose identical Begin commands.
					lose(f)
					for _, wait := range []time.Duration{time.Second, 30 * time.Second} {
						pass(wait)
						if got := len(f.api.called()); got != 1 {
							t.Fatalf("got %d API calls after %v, want 1", got, wait)
						}
					}
				}, u.install)
			})
		}
	}
}

// A node stops while it waits for the result of a Begin command. The node must cancel the
// unused send attempt, so that the message can be sent after a restart.
func TestStopWithdrawsAnUnansweredBegin(t *testing.T) {
	for name, u := range map[string]*unansweredBegin{"committed": {committed: true}, "delayed": {delayed: true}} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				n := r.bind("otp", smpp.Transmitter).accepted(unsentCode)
				pass(0)
				r.stopRun()
				if st, calls := r.status(n), len(r.api.called()); st.State != store.StateRetry || calls != 0 {
					t.Errorf("message state = %v, API calls = %d; want retry and 0", st.State, calls)
				}
			}, u.install)
		})
	}
}

// The leader cannot connect to the SMS API, and then loses leadership. The old leader must tell
// the new leader that the message was not sent. This must work even after a long election.
func TestCallNotMadeReachesTheNextLeader(t *testing.T) {
	for name, lose := range leaderLosses() {
		t.Run(name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				var tries atomic.Int32
				f.api.send = func(provider.Call) provider.Answer {
					if tries.Add(1) > 1 {
						return provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz^1"}
					}
					time.Sleep(time.Second)
					return provider.Answer{Kind: store.OutcomeRetry, Code: "unreachable", Outage: true}
				}
				n := f.at(2).bind("otp", smpp.Transmitter).accepted(unsentCode)
				pass(0)
				lose(f)
				pass(5 * time.Second)
				if st := f.at(2).status(n); st.State != store.StateSent || tries.Load() != 2 {
					t.Errorf("message state = %v, attempts = %d; want sent and 2", st.State, tries.Load())
				}
			})
		})
	}
}
