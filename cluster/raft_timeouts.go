package cluster

import (
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

const (
	// syncsPerVote is the cost of a vote. The new term, the term of the vote and the candidate
	// are stored one after the other, with two syncs each.
	syncsPerVote = 6
	// voteMemory is how long another node's slow vote keeps the election timeout long.
	voteMemory = time.Minute
	// maxElectionTimeout limits the effect of a node that was frozen while it voted.
	maxElectionTimeout = 10 * time.Second
)

// timeouts holds the reasons for which Raft's election timeout differs from the configured one.
type timeouts struct {
	mu       sync.Mutex    // guards the fields below, and orders the reloads of Raft's configuration
	voteTime time.Duration // how long the last vote of another node took
	votedAt  time.Time
}

// current returns the election timeout for a node whose own syncs take syncTime. The caller holds t.mu.
//
// A candidate must wait for its own vote and then for another one. If it gives up earlier, every
// election fails. A long timeout makes each split vote slow, so it applies only while votes are slow.
func (t *timeouts) current(cfg *Config, syncTime time.Duration) time.Duration {
	needed := syncsPerVote * syncTime
	if time.Since(t.votedAt) < voteMemory {
		needed += t.voteTime
	}
	withMargin := min(needed*3/2, maxElectionTimeout)
	return max(cfg.ElectionTimeout, withMargin)
}

// reloadTimeouts gives Raft the current timeouts. If change is not nil, it first updates their reasons.
func (n *Node) reloadTimeouts(change func(*timeouts)) {
	n.timeouts.mu.Lock()
	defer n.timeouts.mu.Unlock()
	if change != nil {
		change(&n.timeouts)
	}
	r := n.running.Load()
	if r == nil {
		return
	}
	conf := r.ReloadableConfig()
	conf.ElectionTimeout = n.timeouts.current(&n.cfg, n.wal.Figures().SyncTime)
	_ = r.ReloadConfig(conf) // Config.validate has checked the order of the timeouts.
}

// A voteTimer wraps Raft's transport, and measures how long other nodes need for a vote. It also
// sees the votes that arrive after the election has failed.
type voteTimer struct {
	voteGate
	node *Node
}

// RequestVote implements raft.Transport. Only a granted vote shows the speed of the voter's disk.
func (v voteTimer) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	began := time.Now()
	err := v.voteGate.RequestVote(id, target, args, resp)
	if err == nil && resp.Granted {
		v.node.reloadTimeouts(func(t *timeouts) { t.voteTime, t.votedAt = time.Since(began), time.Now() })
	}
	return err
}
