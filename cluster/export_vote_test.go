package cluster

import "github.com/hashicorp/raft"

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

// MayTransferTo reports whether this node leads, and no transfer to the voter has just failed.
func (n *Node) MayTransferTo(id raft.ServerID) bool {
	r := n.lead.current()
	return r != nil && r.failed.check(id, n.raft.LastIndex()) == nil
}
