package bridge

import (
	"context"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/bridge/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

const unsentCode = "您的验证码是123456。"

// An unansweredBegin wraps a node's cluster and withholds the result of the node's first Begin
// command. Begin records a send attempt, and the node calls the API only after it has the
// result. So the node makes no call, and does not know whether the attempt was recorded.
type unansweredBegin struct {
	state.Cluster
	committed bool // the Begin is committed at once
	delayed   bool // the Begin is committed just before the node's next command

	used    atomic.Bool
	mu      sync.Mutex
	pending store.Command // guarded by mu
}

func (u *unansweredBegin) install(c *Config) {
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

// The leader changes while a Begin command is unanswered. The message, a one-time code, must be
// sent in exactly one API call, whether or not that Begin was committed.
//
// The old leader cancels its own unused attempt. If it cancelled the new leader's attempt by
// mistake, a second SMS would be sent. Only an undecided attempt can be cancelled, so the fake
// API answers with OutcomeUncertain.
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
							t.Fatalf("%d calls after %v, want 1", got, wait)
						}
					}
				}, u.install)
			})
		}
	}
}

// A node stops while its Begin command is unanswered. It must cancel the unused attempt, so
// that the message can be sent after a restart.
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

// The leader cannot connect to the API, and then loses leadership. It must tell the next leader
// that the message was not sent, even if the election takes a long time.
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
