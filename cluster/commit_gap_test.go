package cluster

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/store"
)

func TestAwaitedCommitRestartsTheCommitGap(t *testing.T) {
	t.Parallel()
	s := newTestNode(t, nil)
	s.openStore()
	synctest.Test(t, func(t *testing.T) {
		f := newFSM(s.store, raftlog.NewFault(nil), func(string) {})
		f.synced = func(uint64) error { return nil }
		f.decided = func(l *raft.Log, _ store.Result) bool { return l.Index == 1 }
		go f.commitLoop(t.Context().Done())
		f.Apply(stamped(1, acceptCommand(1, text(1))))
		f.Apply(stamped(2, acceptCommand(2, text(2))))
		for _, want := range []uint64{1, 2} {
			time.Sleep(commitGap / 2)
			synctest.Wait()
			if got, _ := s.store.Applied(); got != want {
				t.Errorf("applied index = %d, want %d", got, want)
			}
		}
	})
}
