package delivery

import (
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/session"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// The owner of a receipt is the node that delivers it. Old and new releases must choose the
// same owner during an upgrade, so the expected owners are hard-coded. The receipts must also
// be spread evenly over the nodes.
func TestOwnersAreFixed(t *testing.T) {
	three := candidates([]store.Bind{
		{Node: "n1", Receives: true}, {Node: "n1", Session: 2, Receives: true}, {Node: "n2", Receives: true},
		{Node: "n3", Receives: true}, {Node: "n4", Receives: false}})
	for n, want := range map[store.Number]string{1: "n2", 2: "n1", 3: "n2", 4: "n2", 5: "n2", 1000: "n3", 1 << 40: "n1", 1<<63 + 7: "n3"} {
		if got := owner(three, n); got != want {
			t.Errorf("owner of %d is %s, want %s", uint64(n), got, want)
		}
	}
	parts := make(map[string]int)
	moved := 0
	for n := range store.Number(30000) {
		was := owner(three, n)
		parts[was]++
		if now := owner(three[:2], n); was != "n3" && now != was {
			moved++
		}
	}
	for node, n := range parts {
		if n < 9700 || n > 10300 {
			t.Errorf("%s owns %d messages, want about 10000", node, n)
		}
	}
	if len(parts) != 3 || moved > 0 {
		t.Errorf("got %d owners, want 3; removing n3 moved %d messages between n1 and n2, want 0", len(parts), moved)
	}
	if got := owner(nil, 1); got != "" {
		t.Errorf("owner without candidates = %q, want empty", got)
	}
}

// This node reads the outbox (the queue of undelivered receipts) once. It must not keep the
// receipts of node n2 in memory. It rereads the outbox only after n2 has lost its last receiver
// bind.
func TestBacklogOfOthersCostsNothing(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 300
		there := r.bindElsewhere("n2", "any", 1)
		// Node n3 has no receiver bind, so n3's receipts are divided between this node and n2.
		r.queueFrom(store.Origin{Node: "n3", Incarnation: 1}, "any", n)
		var inFlight atomic.Pointer[[]uint64] // entries that n2 reports as in flight
		all := r.outbox("any")
		inFlight.Store(&all)
		r.cluster.PlayOthers(func(string, string, []byte) ([]byte, error) { return inFlightAnswer(*inFlight.Load()), nil })
		e := r.receive("any", 0)
		pass(5 * time.Second)
		if got := e.receipts(); got != 0 {
			t.Errorf("this node delivered %d receipts that n2 has in flight, want 0", got)
		}
		inFlight.Store(new([]uint64))
		pass(10 * time.Second)
		var began time.Time
		r.withMailbox("any", func(m *mailbox) {
			if m.reading.readCount < n || m.reading.readCount > n+readBatchSize || len(m.held) != 0 || len(m.known) != 0 {
				t.Errorf("entries read = %d, want about %d; len(held) = %d, len(known) = %d, want 0 and 0", m.reading.readCount, n, len(m.held), len(m.known))
			}
			began = m.reading.began
		})
		if taken := e.receipts(); taken < n/3 || taken > 2*n/3 {
			t.Errorf("delivered receipts = %d, want about half of %d", taken, n)
		}
		pass(20 * time.Second)
		r.withMailbox("any", func(m *mailbox) {
			if m.reading.began != began {
				t.Errorf("the outbox was reread although no node lost its receivers")
			}
		})
		r.apply(&store.BindClose{Node: there.Node, Incarnation: there.Incarnation, Session: there.Session})
		pass(time.Second)
		if got, left := e.receipts(), len(r.outbox("any")); got != n || left != 0 {
			t.Errorf("after the receiver on n2 unbound: delivered receipts = %d, want %d; outbox entries = %d, want 0", got, n, left)
		}
	})
}

// The cluster has removed some delivered receipts from the outbox. This node's copy of the
// store lags and still has them. When the node rereads the outbox, it must not deliver those
// receipts again.
func TestRemovedEntriesAreNotReadAgain(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		const n = 10
		e := r.receive("any", 2*time.Second)
		r.queue("any", n)
		r.cluster.ShowLate(20 * time.Second)
		pass(5 * time.Second)
		removed := 0
		for _, cmd := range r.cluster.Proposals() {
			if d, ok := cmd.(*store.Delivered); ok {
				removed += len(d.Seqs)
			}
		}
		if got := len(r.outbox("any")); removed != n || got != n {
			t.Fatalf("the cluster removed %d outbox entries and the lagging node still has %d; want %d and %d", removed, got, n, n)
		}
		var began time.Time
		r.withMailbox("any", func(m *mailbox) { began, m.rereadOutbox = m.reading.began, true })
		pass(5 * time.Second)
		r.withMailbox("any", func(m *mailbox) {
			if got := len(r.outbox("any")); m.reading.began == began || got != n {
				t.Errorf("the outbox, with %d entries, was not read from the beginning", got)
			}
		})
		if got := e.receipts(); got != n {
			t.Errorf("delivered receipts = %d, want %d", got, n)
		}
		pass(15 * time.Second)
		r.withMailbox("any", func(m *mailbox) {
			if left := len(r.outbox("any")); len(m.known) != 0 || left != 0 {
				t.Errorf("entries in memory = %d, outbox entries = %d; want 0 and 0", len(m.known), left)
			}
		})
		if got := e.receipts(); got != n {
			t.Errorf("delivered receipts at the end = %d, want %d", got, n)
		}
	})
}

func TestMailboxLoadsOnlyItsOwnEntries(t *testing.T) {
	c, _ := newCourier(t)
	binds := []store.Bind{{Node: "n1", Receives: true}, {Node: "n2", Receives: true}}
	for _, tt := range []struct {
		name       string
		phase      phase
		acceptedBy string
		want       int
	}{
		{"an entry of this node", owning, "n1", 1},
		{"an entry of another node", owning, "n2", 0},
		{"this node is still catching up", catchingUp, "n1", 0},
	} {
		m := newMailbox(c, "any")
		m.ownership.update(binds)
		m.ownership.phase, m.ownership.byOrigin = tt.phase, true
		m.addEntry(&store.Receipt{Origin: store.Origin{Node: tt.acceptedBy, Incarnation: 1}})
		if len(m.held) != tt.want {
			t.Errorf("%s: %d entries are loaded, want %d", tt.name, len(m.held), tt.want)
		}
	}
}

func TestBindThatMovesChangesTheOwners(t *testing.T) {
	var o ownership
	o.update([]store.Bind{{Node: "n2", Receives: true}})
	if gone := o.update([]store.Bind{{Node: "n3", Receives: true}}); !gone || !has(o.nodes, "n3") {
		t.Errorf("a node has gone = %t, owners = %v; want true and n3", gone, o.nodes)
	}
}

// A cutOff is a cluster whose leader cannot be reached.
type cutOff struct{ state.Cluster }

func (cutOff) InTouch() bool { return false }

// A node that may have lost its entries to other nodes must catch up before it delivers again.
func TestOwnerGivesUp(t *testing.T) {
	for _, tt := range []struct {
		name   string
		change func(*rig, *mailbox)
		want   phase
	}{
		{"not without a cause", func(*rig, *mailbox) {}, owning},
		{"its receiver has reconnected", func(_ *rig, m *mailbox) {
			m.removeReceiver(m.receivers.all[0].Session)
			m.addReceiver(new(session.Session))
		}, catchingUp},
		{"the account has got a webhook", func(r *rig, _ *mailbox) {
			r.policy.Load().Accounts["any"].Webhook = "http://127.0.0.1:1"
		}, absent},
		{"the leader has removed its bind", func(r *rig, _ *mailbox) {
			r.apply(&store.BindClose{Node: "n1", Incarnation: 1, Session: 1})
		}, absent},
		{"its process was stalled", func(*rig, *mailbox) { pass(2 * maxContactGap) }, catchingUp},
		{"it cannot reach the leader", func(r *rig, _ *mailbox) {
			r.node.Cluster = cutOff{r.cluster}
			pass(2 * maxContactGap)
		}, absent},
	} {
		inStoppedRig(t, tt.name, func(t *testing.T, r *rig) {
			r.bindElsewhere("n1", "any", 1)
			m := newMailbox(r.Courier, "any")
			m.addReceiver(new(session.Session))
			m.updateOwnership()
			pass(0) // The node catches up.
			if m.updateOwnership(); m.ownership.phase != owning {
				t.Fatalf("phase at the start = %d, want owning", m.ownership.phase)
			}
			tt.change(r, m)
			if m.updateOwnership(); m.ownership.phase != tt.want {
				t.Errorf("phase = %d, want %d", m.ownership.phase, tt.want)
			}
		})
	}
}

// Each change of the epoch costs one read of the store for every waiting entry.
func TestUnchangedBindsKeepTheEpoch(t *testing.T) {
	var o ownership
	binds := []store.Bind{{Node: "n1", Receives: true}}
	o.update(binds)
	before := o.epoch
	if o.update(binds); o.epoch != before {
		t.Errorf("epoch = %d, want %d", o.epoch, before)
	}
}
