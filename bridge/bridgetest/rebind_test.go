package bridgetest

import (
	"testing"
	"time"

	"smppbridge/bridge/session"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The helper "down" commits a NodeDown command, which removes the bind records of node m from
// the store. A real leader does this after losing contact with a node.
func (f *fleet) down(m *member) {
	f.t.Helper()
	for _, c := range []store.Command{
		&store.Raise{Version: store.Version},
		&store.NodeDown{Node: m.id, Incarnation: m.state.Incarnation.Load()},
	} {
		if _, err := f.commit(c); err != nil {
			f.t.Fatal(err)
		}
	}
}

// TestReapedSessionsAreBoundAgain cuts a node off from the cluster, and the leader removes that
// node's bind records. After reconnecting, the node must restore the records. The ESMEs notice
// nothing.
func TestReapedSessionsAreBoundAgain(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		receiver, transmitter := n3.bind("single", smpp.Receiver), n3.bind("single", smpp.Transmitter)
		before := f.book.Binds("single")
		n3.cut(lost)
		pass(5 * time.Second)
		f.down(n3)
		if got := len(f.book.Binds("single")); got != 0 {
			t.Fatalf("bind records after NodeDown = %d, want 0", got)
		}
		n3.heal()
		pass(2 * time.Second)
		if got := f.book.Binds("single"); len(got) != 2 || got[0] != before[0] || got[1] != before[1] {
			t.Errorf("bind records = %+v, want %+v", got, before)
		}
		n := transmitter.accepted("hello")
		pass(time.Second)
		f.at(1).report(n)
		if got := receiver.take(smpp.StatusOK).MessageID; got != n.String() {
			t.Errorf("receipt's message_id = %s, want %s", got, n)
		}
		if got := n3.metric("rebinds_total", "result=kept"); got != 2 {
			t.Errorf("%v sessions kept, want 2", got)
		}
	})
}

// TestReconnectedNodeUnbindsExcessSessions cuts off node n3, which has two sessions of one ESME
// account. The same account then binds on n1. When n3 reconnects, the account has one session
// too many. Node n3 must unbind exactly one session.
func TestReconnectedNodeUnbindsExcessSessions(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		own := []*esme{n3.bind("single", smpp.Transceiver), n3.bind("single", smpp.Transceiver)}
		n3.cut(lost)
		f.down(n3)
		f.at(1).bind("single", smpp.Transmitter)
		pass(time.Second)
		n3.heal()
		pass(time.Second)
		binds := f.book.Binds("single")
		if len(binds) != 2 || binds[0].Node != "n1" || binds[1].Node != "n3" {
			t.Fatalf("bind records = %+v, want one on n1 and one on n3", binds)
		}
		stays := binds[1].Session - 1
		h, _ := own[1-stays].Expect(smpp.UnbindID)
		own[1-stays].Respond(h.Sequence, smpp.StatusOK, &smpp.UnbindResp{})
		own[1-stays].ExpectClosed()
		own[stays].accepted("hello")
		if got := f.book.Binds("single"); len(got) != 2 {
			t.Errorf("final bind records = %+v, want two", got)
		}
		if got := n3.metric("rebinds_total", "result=closed"); got != 1 {
			t.Errorf("%v sessions closed, want 1", got)
		}
	})
}

// TestCutOffSessionsStay checks that a node keeps its SMPP sessions while cut off from the
// cluster. The node refuses a submit if it knows that the message was not stored. If the
// outcome is unknown, the node closes only the submitting session, without a response.
func TestCutOffSessionsStay(t *testing.T) {
	for name, what := range map[string]fate{"surely not accepted": refused, "unknown": lost} {
		t.Run(name, func(t *testing.T) {
			inFleet(t, 3, func(t *testing.T, f *fleet) {
				n3 := f.at(3)
				e, idle := n3.bind("any", smpp.Transmitter), n3.bind("any", smpp.Receiver)
				n3.cut(what)
				f.down(n3)
				pass(10 * time.Second)
				e.submit("hello")
				if what == lost {
					expectClosedUnanswered(t, e)
				} else if h, _ := e.Expect(smpp.SubmitSMRespID); h.Status != smpp.StatusSysErr {
					t.Errorf("response status = %v, want ESME_RSYSERR", h.Status)
				}
				n3.heal()
				pass(2 * time.Second)
				idle.Send(&smpp.EnquireLink{})
				idle.Expect(smpp.EnquireLinkRespID)
			})
		})
	}
}

// TestLateBindOpenIsSwept commits a bind's record late. While the client still waits for its
// bind_resp, the node must keep the record. After the session has ended, the node must remove
// the record.
func TestLateBindOpenIsSwept(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n2 := f.at(2)
		var late *store.BindOpen
		f.decide(func(m *member, c store.Command) fate {
			if open, ok := c.(*store.BindOpen); ok && m == n2 {
				late = open
				return lost
			}
			return applied
		})
		e := n2.dial()
		e.Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "single", Password: rigPassword, InterfaceVersion: 0x34})
		pass(time.Second)
		if _, err := f.commit(late); err != nil {
			t.Fatal(err)
		}
		pass(3 * time.Second)
		if got := len(f.book.Binds("single")); got != 1 {
			t.Fatalf("got %d bind records while the bind is in progress, want 1", got)
		}
		e.Close()
		pass(15 * time.Second)
		if got := len(f.book.Binds("single")); got != 0 {
			t.Fatalf("%d binds after the session's end, want none", got)
		}
		if _, err := f.commit(late); err != nil { // Simulate a frozen leader that resumes and commits the old command.
			t.Fatal(err)
		}
		pass(2 * time.Second)
		if got := len(f.book.Binds("single")); got != 0 {
			t.Errorf("%d binds without a session, want none", got)
		}
		if got := n2.metric("rebinds_total", "result=swept"); got != 2 {
			t.Errorf("%v orphaned records removed, want 2", got)
		}
	})
}

// TestSessionThatEndsWhileItIsBoundAgain closes a session while the node is restoring that
// session's bind record. The node must commit BindOpen before BindClose, or the record would
// stay in the store.
func TestSessionThatEndsWhileItIsBoundAgain(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n3 := f.at(3)
		e := n3.bind("single", smpp.Receiver)
		var opened, closed time.Time
		f.decide(func(_ *member, c store.Command) fate {
			switch c.(type) {
			case *store.BindOpen:
				time.Sleep(time.Second) // a slow commit, in fake time
				opened = time.Now()
			case *store.BindClose:
				closed = time.Now()
			}
			return applied
		})
		f.down(n3)
		pass(500*time.Millisecond + 100*time.Millisecond)
		e.Close()
		pass(5 * time.Second)
		if opened.IsZero() || closed.IsZero() || closed.Before(opened) {
			t.Errorf("BindOpen time = %v, BindClose time = %v; want both, in this order", opened, closed)
		}
		if got := len(f.book.Binds("single")); got != 0 {
			t.Errorf("%d binds are left, want none", got)
		}
		if got := n3.metric("rebinds_total", "result=swept"); got != 0 {
			t.Errorf("%v orphaned records removed, want 0: the bind was closed normally", got)
		}
	})
}

// TestLaggingNodeProposesABindOnce binds to a lagging node. The bind record is committed, but
// the node cannot see it yet. The node must not propose the record a second time.
func TestLaggingNodeProposesABindOnce(t *testing.T) {
	inFleet(t, 3, func(t *testing.T, f *fleet) {
		n2 := f.at(2)
		n2.hold()
		n2.bind("any", smpp.Receiver)
		pass(5 * time.Second)
		n2.release()
		pass(2 * time.Second)
		wantValue(t, "BindOpen and BindClose proposals", proposals[*store.BindOpen](f)+proposals[*store.BindClose](f), 1)
	})
}

// TestAnnouncePassesOtherIncarnations checks the incarnation number, which identifies one run
// of a node's process. Announce derives the number from the clock, but must choose a higher
// number than any earlier run. The test simulates an earlier run whose clock was ahead. It also
// simulates three processes that start during Announce.
func TestAnnouncePassesOtherIncarnations(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		up := func(incarnation uint64) {
			if _, err := r.node.Apply(&store.NodeUp{Node: "n1", Incarnation: incarnation}); err != nil {
				t.Fatal(err)
			}
		}
		ahead := uint64(time.Now().Add(time.Hour).UnixMicro())
		up(ahead)
		others := 3
		r.node.Decide(func(c store.Command) fate {
			if _, ok := c.(*store.NodeUp); ok && others > 0 {
				others--
				up(r.state.Store.Incarnation("n1") + 10)
			}
			return applied
		})
		if err := r.Announce(t.Context()); err != nil {
			t.Fatal(err)
		}
		if got := r.state.Incarnation.Load(); got != r.state.Store.Incarnation("n1") || got <= ahead+30 {
			t.Errorf("node's incarnation = %d, stored incarnation = %d; want equal values above %d", got, r.state.Store.Incarnation("n1"), ahead+30)
		}
		r.bind("any", smpp.Transmitter).accepted("hello")
	})
}

// TestAnnounceIsRepeated checks that Announce retries a failed commit. Afterwards the node and
// the store must agree on the incarnation number.
func TestAnnounceIsRepeated(t *testing.T) {
	for name, what := range map[string]fate{"refused": refused, "fails": lost, "applied but result lost": hidden} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.node.Decide(first[*store.NodeUp](what, 3))
				if err := r.Announce(t.Context()); err != nil {
					t.Fatal(err)
				}
				if got, want := r.state.Incarnation.Load(), r.state.Store.Incarnation("n1"); got != want {
					t.Errorf("incarnation %d, want %d", got, want)
				}
			})
		})
	}
}

// TestLaterProcessEndsThisOne checks that Run returns an error when another process starts with
// the same node id. This must also work on an idle node.
func TestLaterProcessEndsThisOne(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.ends = session.ErrSuperseded
		ended := make(chan struct{})
		go func() { r.stopped.Wait(); close(ended) }()
		if _, err := r.node.Apply(&store.NodeUp{Node: "n1", Incarnation: r.state.Incarnation.Load() + 1}); err != nil {
			t.Fatal(err)
		}
		await(t, "the end of Run", ended)
	})
}
