package bridgetest

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/session"
	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestRespAfterCommit checks that no submit_sm_resp is sent before the message is committed.
func TestRespAfterCommit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		proposing := make(chan struct{})
		committed, commit := r.gate()
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok {
				close(proposing)
				<-committed
			}
			return applied
		})
		e := r.bind("any", smpp.Transmitter)
		e.submit("hello")
		await(t, "the proposal", proposing)
		e.Send(&smpp.EnquireLink{})
		e.Expect(smpp.EnquireLinkRespID) // A premature submit_sm_resp would fail this check.
		commit()
		if n := e.number(); r.status(n).State == 0 {
			t.Errorf("message %s got ESME_ROK but is not in the store", n)
		}
	})
}

// TestUnknownAcceptIsSettled makes the first Raft proposals for a submit fail in various ways.
// The node retries until a proposal succeeds. The message must be stored once and get one
// message_id.
func TestUnknownAcceptIsSettled(t *testing.T) {
	tests := []struct {
		name  string
		fates []fate // outcomes of the proposals before the successful one
	}{
		{"refused", []fate{refused, refused}},
		{"fails", []fate{lost, lost, lost}},
		{"applied but result lost", []fate{hidden}},
		{"applied but result lost, again and again", []fate{hidden, hidden, lost, refused, hidden}},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				var tries atomic.Int32
				r.node.Decide(func(cmd store.Command) fate {
					if _, ok := cmd.(*store.Accept); !ok {
						return applied
					}
					if n := int(tries.Add(1)); n <= len(tt.fates) {
						return tt.fates[n-1]
					}
					return applied
				})
				e := r.bind("any", smpp.Transmitter)
				if n := e.accepted("hello"); n != 1 {
					t.Errorf("message number = %d, want 1", n)
				}
				if got := r.stored(); got != 1 {
					t.Errorf("%d messages in the store, want 1", got)
				}
				if got := int(tries.Load()); got != len(tt.fates)+1 {
					t.Errorf("proposed %d times, want %d", got, len(tt.fates)+1)
				}
			})
		})
	}
}

// In TestUnknownAcceptBesideOthers, a submit is committed, but the node does not learn the
// result. A second submit is committed before the node retries the first. The retry must return
// the message_id that was already assigned, instead of storing the message again.
func TestUnknownAcceptBesideOthers(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		first := make(chan struct{})
		again, repeat := r.gate()
		var tries atomic.Int32 // number of proposals for the first message
		r.node.Decide(func(cmd store.Command) fate {
			a, ok := cmd.(*store.Accept)
			if !ok || a.Token.Seq != 1 {
				return applied
			}
			if tries.Add(1) == 1 {
				close(first)
				return hidden
			}
			<-again
			return applied
		})
		a, b := r.bind("any", smpp.Transmitter), r.bind("any", smpp.Transmitter)
		a.submit("first")
		await(t, "the first proposal", first)
		b.submit("second")
		pass(time.Second)
		if got := statetest.Proposed[*store.Accept](r.node); got != 3 {
			t.Fatalf("proposals = %d, want 3 (two for the first message and one for the second)", got)
		}
		repeat()
		one, two := a.number(), b.number()
		if one != 1 || two != 2 || r.stored() != 2 {
			t.Errorf("message numbers = %d and %d, stored messages = %d; want 1, 2 and 2", one, two, r.stored())
		}
	})
}

// TestUnsettledIsNotAnswered checks the response when a commit keeps failing. The ESME gets an
// error status only if the message is certainly not in the Raft log. If the message may be in
// the log, the session is closed without a response.
func TestUnsettledIsNotAnswered(t *testing.T) {
	tests := []struct {
		name   string
		first  fate // outcome of the first proposal
		then   fate // outcome of all later proposals
		closed bool
	}{
		{"never proposed", refused, refused, false},
		{"unknown", lost, lost, true},
		{"applied, but all results lost", hidden, hidden, true},
		{"unknown, then refused", lost, refused, true}, // The first proposal may still have been committed.
		{"applied with a lost result, then refused", hidden, refused, true},
		{"refused, then unknown", refused, lost, true},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				e := r.bind("any", smpp.Transmitter)
				var tries atomic.Int32
				r.node.Decide(func(cmd store.Command) fate {
					if _, ok := cmd.(*store.Accept); !ok {
						return applied
					}
					if tries.Add(1) == 1 {
						return tt.first
					}
					return tt.then
				})
				e.submit("hello")
				if tt.closed {
					expectClosedUnanswered(t, e)
					return
				}
				if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusSysErr {
					t.Errorf("response status = %v, want ESME_RSYSERR", h.Status)
				}
				if got := r.stored(); got != 0 {
					t.Errorf("%d refused messages are in the store", got)
				}
			})
		})
	}
}

// expectClosedUnanswered reads until the connection ends. It fails the test if a submit_sm_resp
// arrives.
func expectClosedUnanswered(t *testing.T, e *esme) {
	t.Helper()
	frames := smpp.NewReader(e.Conn(), smpp.MaxPDU)
	for {
		h, _, err := frames.Next()
		if err != nil {
			return
		}
		if h.ID == smpp.SubmitSMRespID {
			t.Fatalf("got a response with status %v, want a closed session and no response", h.Status)
		}
	}
}

// In this test, a newer process has taken over the node id. An ESME then submits to the old
// process, which cannot tell whether the message was stored. SMPP has no status for an unknown
// outcome. So the old process must close the session without a response. The HTTP API answers 504.
func TestReplacedProcessSendsNoErrorStatus(t *testing.T) {
	for _, pdu := range []smpp.PDU{submitSM("hello"), submitMulti("hello", "13800138001"), nil} {
		inRig(t, func(t *testing.T, r *rig) {
			e := r.bind("any", smpp.Transmitter)
			r.ends = session.ErrSuperseded
			if _, err := r.node.Apply(&store.NodeUp{Node: "n1", Incarnation: r.state.Incarnation.Load() + 1}); err != nil {
				t.Fatal(err)
			}
			if pdu == nil {
				r.post(helloForm, 504, smpp.StatusUnknownErr)
			} else {
				e.Send(pdu)
				expectClosedUnanswered(t, e)
			}
			// Give Bridge.Run time to return ErrSuperseded (replaced by a newer process) before the
			// test's cleanup stops the bridge.
			pass(0)
		})
	}
}

// TestPolicyChangedOnTheWay changes the policy between a submit's validation and its commit.
// The node must validate the message again under the new policy. The ESME gets a normal
// response.
func TestPolicyChangedOnTheWay(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transmitter)
		var once atomic.Bool
		r.node.Decide(func(cmd store.Command) fate {
			if _, ok := cmd.(*store.Accept); ok && once.CompareAndSwap(false, true) {
				r.putPolicy(promisePolicy)
			}
			return applied
		})
		n := e.accepted("hello")
		m, _, err := r.state.Store.Lookup(n)
		if err != nil {
			t.Fatal(err)
		}
		if m.PolicyVersion != 2 {
			t.Errorf("PolicyVersion = %d, want 2", m.PolicyVersion)
		}
	})
}
