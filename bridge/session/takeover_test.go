package session

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestDeadSessionIsReplaced covers an account at its bind limit, with one half-open connection.
// A new bind makes the node probe the existing sessions with enquire_link. The new bind must
// replace the dead session within two seconds, and the healthy session must stay open.
func TestDeadSessionIsReplaced(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lives := r.from("192.0.2.7")
		lives.MustBind(smpp.Transceiver, "two", rigPassword)
		asked := lives.answering()
		dead := r.from("192.0.2.7")
		dead.MustBind(smpp.Transceiver, "two", rigPassword)
		pass(5 * time.Second) // The ESME "dead" never reads, so it will not answer the probe.
		began := time.Now()
		r.from("192.0.2.7").MustBind(smpp.Transceiver, "two", rigPassword)
		if took := time.Since(began); took > 2*time.Second {
			t.Errorf("the bind took %v, want at most 2 s", took)
		}
		if got := asked(); got != 1 {
			t.Errorf("the live session was probed %d times, want 1", got)
		}
		pass(3 * time.Second)
		if binds := r.node.Store.Binds("two"); len(binds) != 2 || binds[0].Session != 1 && binds[1].Session != 1 {
			t.Errorf("binds are %v, want the first session and a new one", binds)
		}
		if got := testutil.ToFloat64(r.metrics.replaced); got != 1 {
			t.Errorf("%v sessions replaced, want 1", got)
		}
		dead.ExpectClosed()
	})
}

// TestPlaceOfTheDeadIsAwaited lets a new bind replace a dead session. The bind must wait until
// the dead session is removed from the store, even if that commit is slow.
func TestPlaceOfTheDeadIsAwaited(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for range 2 {
			r.from("192.0.2.7").MustBind(smpp.Transceiver, "two", rigPassword)
		}
		pass(5 * time.Second) // Both ESMEs never read, so they will not answer the probe.
		r.cluster.Decide(func(c store.Command) statetest.Fate {
			if _, ok := c.(*store.BindClose); ok {
				time.Sleep(time.Second) // a slow commit, in fake time
			}
			return statetest.Applied
		})
		if got := r.bindFrom("192.0.2.7", "two", rigPassword); got != smpp.StatusOK {
			t.Errorf("bind status = %v, want ESME_ROK", got)
		}
	})
}

// TestLiveSessionIsNeverReplaced checks that a probed session stays open if it sends an
// enquire_link_resp or a submit_sm within a second.
func TestLiveSessionIsNeverReplaced(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		slow, busy := r.from("192.0.2.7"), r.from("192.0.2.8")
		slow.MustBind(smpp.Transceiver, "two", rigPassword)
		busy.MustBind(smpp.Transceiver, "two", rigPassword)
		pass(5 * time.Second)
		refused := make(chan smpp.Status, 1)
		go func() { refused <- r.from("192.0.2.9").Bind(smpp.Receiver, "two", rigPassword) }()
		h, _ := slow.Expect(smpp.EnquireLinkID)
		busy.Expect(smpp.EnquireLinkID)
		pass(800 * time.Millisecond)
		slow.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		busy.accepted("hello")
		if got := <-refused; got != smpp.StatusBindFail {
			t.Errorf("third bind with a limit of two: got %v, want ESME_RBINDFAIL", got)
		}
		slow.accepted("hello")
		busy.accepted("hello")
	})
}

// TestPauseIsNotDeath simulates repeated freezes of the node's machine during a probe. The node
// reads the enquire_link_resp late through no fault of the ESME, so the session must stay open.
func TestPauseIsNotDeath(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		slow := r.from("192.0.2.7")
		slow.MustBind(smpp.Transceiver, "two", rigPassword)
		dead := r.from("192.0.2.8")
		dead.MustBind(smpp.Transceiver, "two", rigPassword)
		pass(5 * time.Second)
		bound := make(chan smpp.Status, 1)
		go func() { bound <- r.from("192.0.2.9").Bind(smpp.Receiver, "two", rigPassword) }()
		h, _ := slow.Expect(smpp.EnquireLinkID)
		for range 2 * 20 {
			r.cluster.Spent.Add(int64(time.Second))
			pass(time.Second / 20)
		}
		slow.Respond(h.Sequence, smpp.StatusOK, &smpp.EnquireLinkResp{})
		if got := <-bound; got != smpp.StatusOK {
			t.Errorf("bind that replaces a dead session: got %v, want ESME_ROK", got)
		}
		slow.accepted("hello")
		pass(time.Second)
		dead.ExpectClosed()
	})
}

// TestFullWindowIsNotDeath fills a session's window, so that the node stops reading from it.
// The node then cannot see an answer to its probe, so it must not close the session as dead.
func TestFullWindowIsNotDeath(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.backend.hold()
		e := r.from("192.0.2.7")
		e.MustBind(smpp.Transceiver, "window", rigPassword)
		for range 4 { // three submits fill the window, and the fourth blocks the reader
			e.submit("hello")
		}
		other := r.from("192.0.2.7")
		other.MustBind(smpp.Transceiver, "window", rigPassword)
		other.answering()
		pass(3 * time.Second)
		if got := r.bindFrom("192.0.2.8", "window", rigPassword); got != smpp.StatusBindFail {
			t.Errorf("third bind with a limit of two: got %v, want ESME_RBINDFAIL", got)
		}
		r.backend.release()
		for range 4 {
			e.expectAccepted()
		}
	})
}

// TestFloodOfBindsOverTheLimit sends many binds while the account is at its bind limit. The
// node must probe the existing sessions at most once per second, and must refuse the binds
// without writing to the Raft log.
func TestFloodOfBindsOverTheLimit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		var asked []func() int
		for range 2 {
			e := r.from("192.0.2.7")
			e.MustBind(smpp.Transceiver, "two", rigPassword)
			asked = append(asked, e.answering())
		}
		pass(2 * time.Second)
		before := statetest.Proposed[*store.BindOpen](r.cluster)
		began := time.Now()
		for range 10 {
			flood := make([]*esme, 100)
			for i := range flood {
				flood[i] = r.from(fmt.Sprintf("192.0.2.%d", i))
				flood[i].Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "two", Password: rigPassword, InterfaceVersion: 0x34})
			}
			for _, e := range flood {
				if h, _ := e.Expect(smpp.BindReceiverRespID); h.Status != smpp.StatusBindFail {
					t.Errorf("bind status = %v, want ESME_RBINDFAIL", h.Status)
				}
				e.Close()
			}
		}
		rounds := int(time.Since(began)/time.Second) + 1
		for _, n := range asked {
			if n() > rounds {
				t.Errorf("probed %d times in %v, want at most once a second", n(), time.Since(began))
			}
		}
		if got := statetest.Proposed[*store.BindOpen](r.cluster) - before; got > 0 {
			t.Errorf("BindOpen proposals while the account is at its limit = %d, want 0", got)
		}
	})
}

// TestOthersHaveTheBinds checks that binds on other nodes count towards the limit. A new bind
// waits briefly for one of them to end.
func TestOthersHaveTheBinds(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for i := range uint64(2) {
			open := &store.BindOpen{Bind: store.Bind{Node: "n2", Incarnation: 1, Session: i, Account: "two"}, Limit: 2}
			if _, err := r.cluster.Apply(open); err != nil {
				t.Fatal(err)
			}
		}
		if got := r.bindFrom("192.0.2.7", "two", rigPassword); got != smpp.StatusBindFail {
			t.Errorf("bind status = %v, want ESME_RBINDFAIL", got)
		}
		gone := make(chan smpp.Status, 1)
		go func() { gone <- r.bindFrom("192.0.2.7", "two", rigPassword) }()
		pass(200 * time.Millisecond)
		if _, err := r.cluster.Apply(&store.BindClose{Node: "n2", Incarnation: 1, Session: 1}); err != nil {
			t.Fatal(err)
		}
		if got := <-gone; got != smpp.StatusOK {
			t.Errorf("bind status after another node released a bind = %v, want ESME_ROK", got)
		}
	})
}

// TestRefusedProposals lets the cluster refuse a bind although the local store shows a free
// slot. The node must retry once, after a delay.
func TestRefusedProposals(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.ends = ErrSucceeded
		up := &store.NodeUp{Node: "n1", Incarnation: r.node.Incarnation.Load() + 1} // This announces a newer process of the same node, so the store refuses binds from the current process.
		if _, err := r.cluster.Apply(up); err != nil {
			t.Fatal(err)
		}
		began := time.Now()
		if got := r.bindFrom("192.0.2.7", "two", rigPassword); got != smpp.StatusBindFail {
			t.Errorf("bind status = %v, want ESME_RBINDFAIL", got)
		}
		if got := statetest.Proposed[*store.BindOpen](r.cluster); got != 2 {
			t.Errorf("%d proposals, want 2", got)
		}
		if took := time.Since(began); took > time.Second {
			t.Errorf("the refusal took %v, want at most 1 s", took)
		}
		pass(time.Second)
	})
}

// TestBindThatFailsIsReleased lets the cluster store a bind, but hides that result from the
// node. The stored bind must still be removed after the ESME disconnects.
func TestBindThatFailsIsReleased(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.cluster.Decide(func(c store.Command) statetest.Fate {
			if _, ok := c.(*store.BindOpen); ok {
				return statetest.Hidden
			}
			return statetest.Applied
		})
		e := r.from("192.0.2.7")
		e.Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "two", Password: rigPassword, InterfaceVersion: 0x34})
		pass(2 * time.Second)
		if got := len(r.node.Store.Binds("two")); got != 1 {
			t.Fatalf("bind records after the commit = %d, want 1", got)
		}
		e.Close()
		pass(15 * time.Second)
		r.cluster.Decide(nil)
		pass(time.Second)
		if got := len(r.node.Store.Binds("two")); got != 0 {
			t.Errorf("%d binds are left, want none", got)
		}
	})
}

// TestBindsThatFailLeaveNothing checks that failed binds leak no memory while there is no
// leader. The node must not propose a BindClose for them, because keepBinds removes any
// leftover records later.
func TestBindsThatFailLeaveNothing(t *testing.T) {
	for name, what := range map[string]statetest.Fate{"proposal refused": statetest.Refused, "outcome unknown": statetest.Lost} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.cluster.Decide(func(store.Command) statetest.Fate { return what })
				pass(time.Second)
				before := runtime.NumGoroutine()
				for i := range 50 {
					e := r.from(fmt.Sprintf("192.0.2.%d", i))
					e.Send(&smpp.Bind{Type: smpp.Receiver, SystemID: "any", Password: rigPassword, InterfaceVersion: 0x34})
					pass(100 * time.Millisecond)
					e.Close()
				}
				pass(20 * time.Second)
				r.records.mu.Lock()
				tracked, bound := len(r.records.sessions), len(r.records.accountLocked("any").bound)
				r.records.mu.Unlock()
				if tracked+bound > 0 {
					t.Errorf("tracked sessions = %d, bound sessions = %d; want 0 and 0", tracked, bound)
				}
				if n := runtime.NumGoroutine(); n > before+5 {
					t.Errorf("goroutines = %d, want about %d", n, before)
				}
				if got := statetest.Proposed[*store.BindClose](r.cluster); got > 0 {
					t.Errorf("BindClose proposals = %d, want 0", got)
				}
			})
		})
	}
}

// A node can ask another node to probe an account's sessions. The request is the format byte 1,
// followed by the account's name. A request in any other format must be refused. A request for
// an unknown account must succeed without creating an entry for that account.
func TestProbeOfAnotherForm(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for _, request := range []string{"", "\x01", "\x02any", "any"} {
			if _, err := r.records.answerProbe(t.Context(), "n2", []byte(request)); !errors.Is(err, errProbe) {
				t.Errorf("request %q: %v", request, err)
			}
		}
		if got, err := r.records.answerProbe(t.Context(), "n2", []byte("\x01nobody")); err != nil || string(got) != "\x01" {
			t.Errorf("answerProbe = %q, %v; want the format byte", got, err)
		}
		if got := len(r.records.accounts); got != 0 {
			t.Errorf("%d accounts are remembered, want none", got)
		}
	})
}
