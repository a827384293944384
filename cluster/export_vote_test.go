package cluster

import (
	"time"

	"github.com/hashicorp/raft"
)

// AskVote sends a Raft RequestVote to p. The request's Term is the current term plus 100. The
// arguments "index" and "term" become LastLogIndex and LastLogTerm.
func (n *Node) AskVote(p Peer, index, term uint64) (granted bool) {
	req := &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.cfg.NodeID), Addr: []byte("candidate")},
		Term:      n.raft.CurrentTerm() + 100, LastLogIndex: index, LastLogTerm: term, LeadershipTransfer: true,
	}
	var resp raft.RequestVoteResponse
	return n.trans.RequestVote(raft.ServerID(p.ID), raft.ServerAddress(p.Addr), req, &resp) == nil && resp.Granted
}

// TransferHasFailed reports whether this node leads, and a transfer has failed in its term.
func (n *Node) TransferHasFailed() bool {
	r := n.lead.current()
	if r == nil {
		return false
	}
	r.failed.mu.Lock()
	defer r.failed.mu.Unlock()
	return len(r.failed.last) > 0
}

// StepDownLimit is the time that a stopping leader has for its handover.
const StepDownLimit = stepDownLimit

// IsCandidate reports whether this node has started an election.
func (n *Node) IsCandidate() bool { return n.raft.State() == raft.Candidate }

// AwaitLateElections sets how long a failed transfer can still succeed.
func (c *Config) AwaitLateElections(d time.Duration) { c.lateElectionWait = d }

// AppendBarrier adds an entry to the leader's log, and does not wait for its commit.
func (n *Node) AppendBarrier() { n.raft.Barrier(0) }
