package cluster

import (
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// Node.Stuck must detect that a commit to the store's file hangs. This must work even on an
// idle follower, where no proposal or Raft log write is pending.
func TestHangingCommitOfAFollowerIsReported(t *testing.T) {
	s := newTestNode(t, nil)
	s.openStore()
	store.ReportSteps(s.store, false, func(*store.StepBatch) error {
		time.Sleep(time.Hour) // delays the commit, in fake time
		return nil
	})
	faketime.Test(t, func(t *testing.T) {
		n := &Node{queue: &queue{}, wal: &raftlog.Log{}, fsm: newFSM(s.store, raftlog.NewFault(nil), func(string) {})}
		if _, err := n.fsm.stage([]*raft.Log{stamped(1, acceptCommand(1, text(1)))}); err != nil {
			t.Fatal(err)
		}
		done := make(chan error)
		go func() { done <- n.fsm.commit() }()
		time.Sleep(time.Minute)
		during := n.Stuck()
		if err := <-done; err != nil || during != time.Minute || n.Stuck() != 0 {
			t.Errorf("error = %v, Stuck = %v during the commit and %v after it; want nil, 1m and 0", err, during, n.Stuck())
		}
	})
}
