package session

import (
	"errors"
	"fmt"
	"runtime"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/state/statetest"
	"smppbridge/smpp"
	"smppbridge/store"
)

// In TestDeadSessionIsReplaced, an account is at its bind limit, and one of its sessions is
// dead (half-open). A new bind makes the node probe the existing sessions with enquire_link.
// The new bind must replace the dead session within two seconds. The healthy session must stay
// open.
func TestDeadSessionIsReplaced(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		lives := r.from("192.0.2.7")
		lives.MustBind(smpp.Transceiver, "two", rigPassword)
		asked := lives.answering()
		dead := r.from("192.0.2.7")
		dead.MustBind(smpp.Transceiver, "two", rigPassword)
		// The second ESME never reads, so it will not answer the probe.
		pass(5 * time.Second)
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

// In TestBindWaitsForRemovalOfADeadSession, a new bind replaces a dead session. Removing the
// dead session from the store takes a second. The new bind must wait for the removal.
func TestBindWaitsForRemovalOfADeadSession(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		for range 2 {
			r.from("192.0.2.7").MustBind(smpp.Transceiver, "two", rigPassword)
		}
		// Neither ESME reads, so neither will answer the probe.
		pass(5 * time.Second)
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

// In TestLiveSessionIsNeverReplaced, the node probes two sessions. Within a second, one sends
// an enquire_link_resp and the other sends a submit_sm. Both must stay open.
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

// In TestNodeFreezeDoesNotFailAProbe, the node's machine freezes repeatedly during a probe, so
// the node reads the enquire_link_resp late. The ESME has not caused the delay, so its session
// must stay open.
func TestNodeFreezeDoesNotFailAProbe(t *testing.T) {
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

// TestFullWindowDoesNotFailAProbe fills a session's window, so that the node stops reading from the
// connection. The node then cannot see the answer to a probe. It must not conclude that the
// session is dead.
func TestFullWindowDoesNotFailAProbe(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.backend.hold()
		e := r.from("192.0.2.7")
		e.MustBind(smpp.Transceiver, "window", rigPassword)
		// Three submits fill the window. At the fourth, the node stops reading.
		for range 4 {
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
// node must probe the existing sessions at most once per second. It must refuse the binds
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
			t.Errorf("got %d BindOpen proposals for the refused binds, want 0", got)
		}
	})
}

// TestBindLimitCountsOtherNodes checks that sessions on other nodes count towards an account's bind
// limit. A new bind waits briefly for one of these sessions to close.
func TestBindLimitCountsOtherNodes(t *testing.T) {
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
			t.Errorf("after a session on another node closed: bind status = %v, want ESME_ROK", got)
		}
	})
}

// In TestRefusedProposals, the local store shows that the account is below its bind limit. The
// cluster still refuses the bind. The node must retry once, after a delay.
func TestRefusedProposals(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.ends = ErrSuperseded
		// Announce a newer process of the same node. The store then refuses binds from the
		// current process.
		up := &store.NodeUp{Node: "n1", Incarnation: r.node.Incarnation.Load() + 1}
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

// In TestBindThatFailsIsReleased, the cluster stores a bind record, but the node gets no
// confirmation. The node must still remove the record after the ESME disconnects.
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

// TestBindsThatFailLeaveNothing makes binds fail as if the cluster had no leader. The failed
// binds must leak no memory. The node must not propose BindClose commands for them, because
// keepBinds later removes any leftover bind records.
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

// A node can ask another node to probe an account's sessions. The request consists of a format
// byte with the value 1 and the account's name. A request in any other format must be refused.
// A request for an unknown account must succeed, but must add nothing to records.accounts.
func TestMalformedProbeRequestIsRefused(t *testing.T) {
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
