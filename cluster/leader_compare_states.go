package cluster

import (
	"context"
	"fmt"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// An auditor compares the states of all members every Config.MarkInterval:
//  1. The leader proposes a Mark command, which makes each node record a hash of its state.
//  2. The leader polls these hashes and proposes a Verify command with the majority's hash.
//  3. A node with a different hash stops when it applies Verify. This includes the leader.
//
// An idle cluster commits a Purge every few seconds. A comparison after each would triple its disk
// writes. So a Purge that deleted no message starts none. The next comparison covers it, because
// the hash includes all earlier commands.
type auditor struct {
	node     *Node
	mark     uint64    // index of the current Mark command, or 0 between comparisons
	at       time.Time // when the last Mark was proposed
	began    uint64    // fsm.changes at that time
	compared uint64    // the value of fsm.changes that needs no further comparison
}

// countChanges returns the number of results that call for a comparison.
func countChanges(results []store.Result) (n uint64) {
	for _, r := range results {
		if purge, isPurge := r.(*store.PurgeResult); !isPurge || purge.Messages > 0 {
			n++
		}
	}
	return n
}

// audit starts or continues a comparison. It runs periodically on the leader.
func (a *auditor) audit(_ context.Context, r *leaderTerm) error {
	n := a.node
	others, quorum := n.otherVoters()
	if len(others) == 0 {
		return nil
	}
	if a.mark != 0 {
		return a.countVotes(r, others, quorum)
	}
	changes := n.fsm.changes.Load()
	if changes == a.compared || time.Since(a.at) < n.cfg.MarkInterval {
		return nil
	}
	a.at, a.began = time.Now(), changes
	if _, err := n.commit(r, &store.Mark{}); err != nil {
		return fmt.Errorf("mark: %w", err)
	}
	a.mark, _ = n.store.Marked()
	n.peers.trigger()
	return nil
}

// countVotes counts the hashes for the current Mark. It ends the comparison if a majority
// agrees, or if no majority is possible.
func (a *auditor) countVotes(r *leaderTerm, others []raft.Server, quorum int) error {
	n := a.node
	mark, own := n.store.Marked()
	// A delayed Mark from an earlier leader can overwrite the hashes. The comparison is then
	// abandoned.
	if mark != a.mark {
		a.mark = 0
		return nil
	}
	votes := map[uint64]int{own: 1}
	open := 0
	for _, s := range others {
		if p := n.peers.get(string(s.ID)); p.status.mark == a.mark {
			votes[p.status.hash]++
		} else {
			open++
		}
	}
	best, count := uint64(0), 0
	for hash, c := range votes {
		if c > count {
			best, count = hash, c
		}
	}
	switch {
	case count >= quorum && (open == 0 || time.Since(a.at) > 2*n.cfg.PulseInterval):
		return a.verify(r, best, len(others)+1-open-count)
	case count+open < quorum:
		n.undecided.Add(1)
		n.log.Error("the nodes' states differ, and no majority agrees: stop the cluster and compare them", "index", a.mark)
		a.mark = 0
	case time.Since(a.at) > n.cfg.MarkInterval: // Too few nodes have answered in time.
		a.mark = 0
	}
	return nil
}

func (a *auditor) verify(r *leaderTerm, hash uint64, differ int) error {
	n := a.node
	n.diverged.Store(int64(differ))
	if differ > 0 {
		n.log.Error("a node's state differs from the majority's: it stops", "nodes", differ, "index", a.mark)
	}
	mark := a.mark
	a.mark = 0
	if _, err := n.commit(r, &store.Verify{Mark: mark, Hash: hash}); err != nil {
		return fmt.Errorf("verify: %w", err)
	}
	a.compared = a.began + 2 // Mark and Verify themselves need no comparison.
	return nil
}
