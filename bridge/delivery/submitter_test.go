package delivery

import (
	"testing"
	"time"

	"smppbridge/store"
)

// One bind is slow, and its backlog of receipts exceeds the account's in-memory queue
// (mailboxCapacity). The account's other bind must still get receipts without delay.
func TestBacklogOfOneBindDelaysNoOther(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.receive("any", 5*time.Second)
		quick := r.receive("any", 0)
		for i, n := range []int{mailboxCapacity + 3*readBatchSize, 5} {
			b := r.node.Store.Binds("any")[i]
			r.queueFrom(store.Origin{Node: b.Node, Incarnation: b.Incarnation, Session: b.Session}, "any", n)
		}
		pass(time.Second)
		if got := quick.receipts(); got != 5 {
			t.Errorf("receipts of the fast bind = %d, want 5", got)
		}
	})
}

// While the cluster version is below SubmitterVersion, a hash decides which node delivers a
// receipt. After the upgrade, the receipt comes from the node that accepted the message.
func TestOwnersDuringAnUpgrade(t *testing.T) {
	inRigAt(t, store.SubmitterVersion-1, func(t *testing.T, r *rig) {
		const n = 60
		r.bindElsewhere("n2", "any", 1)
		r.queue("any", n)
		r.cluster.PlayOthers(func(string, string, []byte) ([]byte, error) { return inFlightAnswer(nil), nil })
		e := r.receive("any", 0)
		pass(time.Second)
		if got := e.receipts(); got < n/3 || got > 2*n/3 {
			t.Fatalf("delivered receipts = %d, want about half of %d at cluster version %d", got, n, r.node.Store.ClusterVersion())
		}
		inFlight := r.outbox("any")[:1]
		r.cluster.PlayOthers(func(string, string, []byte) ([]byte, error) { return inFlightAnswer(inFlight), nil })
		r.apply(&store.Raise{Version: store.SubmitterVersion})
		pass(time.Second)
		if got := e.receipts(); got != n-1 {
			t.Errorf("got %d receipts after the upgrade, want %d minus the one that n2 has in flight", got, n)
		}
	})
}
