package cluster

import "github.com/hashicorp/raft"

// AskVote requests p's vote for a much later term. The request claims that n's log ends at the
// given index and term.
func (n *Node) AskVote(p Peer, index, term uint64) (granted bool) {
	req := &raft.RequestVoteRequest{
		RPCHeader: raft.RPCHeader{ProtocolVersion: raft.ProtocolVersionMax, ID: []byte(n.cfg.NodeID), Addr: []byte("candidate")},
		Term:      n.raft.CurrentTerm() + 100, LastLogIndex: index, LastLogTerm: term, LeadershipTransfer: true,
	}
	var resp raft.RequestVoteResponse
	return n.trans.RequestVote(raft.ServerID(p.ID), raft.ServerAddress(p.Addr), req, &resp) == nil && resp.Granted
}
