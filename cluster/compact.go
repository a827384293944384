package cluster

import (
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// compactInterval is how often compactLoop checks the size of an idle Raft log.
const compactInterval = 5 * time.Second

// compactLoop limits the size of the Raft log, until stop is closed. It acts when the log is
// within two segment files of Config.MaxLogBytes. Raft deletes old entries only after a
// snapshot, so the loop requests a snapshot, which copies no data. Raft then calls
// raftlog.Log.DeleteRange, which chooses the entries to delete.
func (n *Node) compactLoop(stop <-chan struct{}) {
	high := n.cfg.MaxLogBytes - 2*n.cfg.SegmentBytes
	tick := time.NewTicker(compactInterval)
	defer tick.Stop()
	for {
		select {
		case <-n.wal.Grown():
		case <-tick.C:
		case <-stop:
			return
		}
		if n.wal.Size() < high {
			continue
		}
		err := n.raft.Snapshot().Error()
		if err != nil && !errors.Is(err, raft.ErrNothingNewToSnapshot) && !errors.Is(err, raft.ErrRaftShutdown) {
			n.log.Warn("cannot cut the raft log", "err", err)
		}
	}
}
