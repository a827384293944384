package delivery

import (
	"testing"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

func TestOldEntryIsDroppedOnlyIfTheOutboxLacksIt(t *testing.T) {
	for _, tt := range []struct {
		name    string
		removed int // of two entries
		want    bool
	}{
		{"the leader has not removed it", 0, false},
		{"only a newer entry is left", 1, true},
		{"the outbox is empty", 2, true},
	} {
		inStoppedRig(t, tt.name, func(t *testing.T, r *rig) {
			r.queue("any", 2)
			seqs := r.outbox("any")
			r.apply(&store.Delivered{Account: "any", Seqs: seqs[:tt.removed]})
			if got := r.dropped(&store.Receipt{Account: "any", Seq: seqs[0]}, time.Now()); got != tt.want {
				t.Errorf("dropped = %t, want %t", got, tt.want)
			}
		})
	}
	inStoppedRig(t, "the store cannot be read", func(t *testing.T, r *rig) {
		r.node.Store = statetest.OpenStore(t)
		if err := r.node.Store.Close(); err != nil {
			t.Fatal(err)
		}
		if r.dropped(&store.Receipt{Account: "any", Seq: 1}, time.Now()) {
			t.Error("dropped = true, want false")
		}
	})
}
