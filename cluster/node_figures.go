package cluster

import (
	"strings"
	"time"
)

// Figures holds the metrics of a node. A field marked "gauge" is a current value. The other
// counts and durations are totals that never decrease.
type Figures struct {
	State       string // "leader", "candidate", "follower" or "shutdown"
	Term        uint64
	LastIndex   uint64 // last index in the log
	CommitIndex uint64 // highest index that this node knows to be committed
	Applied     uint64 // last index in the state file
	// LastContact is a gauge of the time since the last contact with the leader. It is 0 on the
	// leader, and -1 before the first contact.
	LastContact time.Duration
	Reigns      uint64 // number of elections that this node has won

	LogFirstIndex uint64
	LogBytes      int64 // gauge: size of the log files
	LogCuts       uint64
	DiskFree      int64  // gauge
	DiskYields    uint64 // number of leadership handovers caused by low disk space

	Waiting      int64 // gauge: number of proposals that are waiting for their result
	WaitingBytes int64 // gauge
	Proposed     uint64
	Forwarded    uint64 // number of commands forwarded to the leader
	Refused      uint64 // number of proposals refused before they reached Raft
	Unknown      uint64 // number of proposals whose caller stopped waiting

	Appends         uint64 // number of synced appends to the log
	AppendedEntries uint64
	AppendedBytes   uint64
	AppendTime      time.Duration
	SyncTime        time.Duration // gauge: typical duration of the latest syncs of the log

	Batches      uint64 // number of store transactions
	BatchEntries uint64
	ApplyTime    time.Duration

	ClusterVersion uint64        // gauge: current cluster version
	Supported      uint64        // gauge: highest cluster version that this node supports
	Members        int           // gauge: members in Raft's configuration
	Voters         int           // gauge: members with a vote
	Heard          int           // gauge: members that answered recently, including this node
	ClockWrong     bool          // gauge: whether Node.ClockFault returns an error
	ClockOffset    time.Duration // gauge: this node's clock minus the other voters' clocks
	Diverged       int64         // gauge: members with a different state hash at the last comparison
	Undecided      uint64        // number of state comparisons without a majority for one hash
	// The leader deletes the SMPP binds of a node that is unreachable or was removed. Reaped
	// counts these cleanups.
	Reaped uint64

	SnapshotsSent     uint64 // number of snapshot transfers started
	SnapshotsReceived uint64 // number of snapshots restored
}

// Figures returns the node's current metrics.
func (n *Node) Figures() Figures {
	applied, _ := n.store.Applied()
	first, _ := n.wal.FirstIndex()
	log := n.wal.Figures()
	f := Figures{
		State:         strings.ToLower(n.raft.State().String()),
		Term:          n.raft.CurrentTerm(),
		LastIndex:     n.raft.LastIndex(),
		CommitIndex:   n.committed(),
		Applied:       applied,
		Reigns:        n.lead.count(),
		LogFirstIndex: first,
		LogBytes:      n.wal.Size(),
		LogCuts:       log.Cuts,
		DiskFree:      n.diskFree.Load(),
		DiskYields:    n.diskYields.Load(),
		Waiting:       n.queue.waiting.Load(),
		WaitingBytes:  n.queue.waitingBytes.Load(),
		Proposed:      n.queue.taken.Load(),
		Forwarded:     n.forwarded.Load(),
		Refused:       n.queue.refused.Load(),
		Unknown:       n.queue.unknown.Load(),

		Appends:         log.Appends,
		AppendedEntries: log.Entries,
		AppendedBytes:   log.Bytes,
		AppendTime:      log.Time,
		SyncTime:        log.SyncTime,

		Batches:      n.fsm.commits.Load(),
		BatchEntries: n.fsm.entries.Load(),
		ApplyTime:    time.Duration(n.fsm.applyTime.Load()),

		SnapshotsSent:     n.snaps.sent.Load(),
		SnapshotsReceived: n.fsm.restores.Load(),
	}
	n.memberFigures(&f)
	if n.lead.current() == nil {
		f.LastContact = -1
		if at := n.raft.LastContact(); !at.IsZero() {
			f.LastContact = time.Since(at)
		}
	}
	return f
}
