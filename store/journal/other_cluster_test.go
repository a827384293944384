package journal

import (
	"errors"
	"testing"

	"smppbridge/store"
)

func TestNewClusterCannotOverwriteTheJournal(t *testing.T) {
	r := newSearchRig(t, t.TempDir())
	own, other := store.Lineage{1}, store.Lineage{2}
	r.batch.Lineage = own
	r.add(store.Step{Number: 1})
	r.commitAndImport()
	// The cluster that owns the journal may replay its Raft log.
	r.check(r.Append(&store.StepBatch{Lineage: own, First: 1, Last: 1}))
	// That cluster may also start a new Raft log during a recovery.
	r.check(r.Append(&store.StepBatch{Previous: own, Lineage: store.Lineage{3}, First: 2, Last: 2}))
	if err := r.Append(&store.StepBatch{Lineage: other, First: 1, Last: 1}); !errors.Is(err, errOtherCluster) {
		t.Errorf("Append of another cluster's first batch: error = %v, want %v", err, errOtherCluster)
	}
}
