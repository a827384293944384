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

// timeouts holds the reasons for which Raft's timeouts differ from the configured ones.
type timeouts struct {
	mu       sync.Mutex    // guards the fields below, and orders the reloads of Raft's configuration
	hurried  bool          // whether the leader's connection has just ended
	voteTime time.Duration // how long the last vote of another node took
	votedAt  time.Time
}

// current returns the timeouts for a node whose own syncs take syncTime. The caller holds t.mu.
//
// A candidate must wait for its own vote and then for another one. If it gives up earlier, every
// election fails. A long timeout makes each split vote slow, so it applies only while votes are slow.
func (t *timeouts) current(cfg *Config, syncTime time.Duration) (heartbeat, election time.Duration) {
	heartbeat = cfg.HeartbeatTimeout
	if t.hurried {
		heartbeat = cfg.LeaderLeaseTimeout // the least that Raft allows
	}
	needed := syncsPerVote * syncTime
	if time.Since(t.votedAt) < voteMemory {
		needed += t.voteTime
	}
	withMargin := min(needed*3/2, maxElectionTimeout)
	return heartbeat, max(cfg.ElectionTimeout, withMargin)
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
	conf.HeartbeatTimeout, conf.ElectionTimeout = n.timeouts.current(&n.cfg, n.wal.Figures().SyncTime)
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

// connectionLost implements mesh.Options.Lost.
func (n *Node) connectionLost(node string) {
	if node == n.viewLeader().leader {
		select {
		case n.lostLeader <- node:
		default:
		}
	}
}

// hurryElections shortens the heartbeat timeout when the leader's connection has ended, because
// the leader's process has then probably died. A leader that is only slow keeps its connections,
// and gets the full timeout. It has no effect if the lease is as long as that timeout. The
// method returns when the node stops.
func (n *Node) hurryElections() {
	for {
		var lost string
		select {
		case lost = <-n.lostLeader:
		case <-n.stop:
			return
		}
		n.reloadTimeouts(func(t *timeouts) { t.hurried = true })
		n.awaitOtherLeader(lost, time.After(2*n.cfg.HeartbeatTimeout))
		n.reloadTimeouts(func(t *timeouts) { t.hurried = false })
	}
}

// awaitOtherLeader waits for a leader other than the lost one. Having no leader is not enough: a
// request that is still queued can bring the lost one back.
func (n *Node) awaitOtherLeader(lost string, limit <-chan time.Time) {
	for seen := n.viewLeader(); seen.leader == "" || seen.leader == lost; seen = n.viewLeader() {
		select {
		case <-seen.leaderChanged:
		case <-limit:
			return
		case <-n.stop:
			return
		}
	}
}
