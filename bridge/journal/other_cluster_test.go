package journal

import (
	"errors"
	"strings"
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
	err := r.Append(&store.StepBatch{Lineage: other, First: 1, Last: 1})
	if !errors.Is(err, errOtherCluster) || !strings.Contains(err.Error(), "recover --backup") {
		t.Errorf("Append of another cluster's first batch: error = %v, want %v and the restore", err, errOtherCluster)
	}
}
