package cluster

import (
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

// PlanRecovery must return the Raft term of the last log entry. In this test, the state file
// has a lower term, and the node's current term is higher.
func TestPlanNamesTheTermOfTheLastEntry(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		makeSoleSurvivor(t, s)
		wal := reopenLog(t, s)
		last, err := wal.LastIndex()
		if err := errors.Join(err, wal.SetUint64([]byte(currentTermKey), 90),
			wal.StoreLog(&raft.Log{Index: last + 1, Term: 70, Type: raft.LogNoop}), wal.Close()); err != nil {
			t.Fatal(err)
		}
		s.openStore()
		plan, err := PlanRecovery(s.config(), s.store)
		if err := errors.Join(err, s.store.Close()); err != nil || plan.LastTerm != 70 {
			t.Errorf("LastTerm = %d, error = %v; want 70", plan.LastTerm, err)
		}
	})
}
