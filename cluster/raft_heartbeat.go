package cluster

import "github.com/hashicorp/raft"

// SetHeartbeatHandler implements raft.Transport. It works around a race in hashicorp/raft 1.7.3
// (issue 695).
//
// Raft handles heartbeats concurrently with its main loop. A heartbeat from a later term can
// turn a leader into a follower while the main loop is still adding entries. These entries get
// the new leader's term, and two nodes can then commit different entries.
//
// So if a heartbeat could change this node's term or role, this method answers it without
// passing it to Raft. Raft learns about the new leader from the next AppendEntries request that
// carries entries or a commit index (see resendInterval). The main loop itself handles those
// requests, so they cause no race.
func (t raftTransport) SetHeartbeatHandler(handle func(raft.RPC)) {
	t.NetworkTransport.SetHeartbeatHandler(func(rpc raft.RPC) {
		term, follows := t.state()
		if beat, ok := rpc.Command.(*raft.AppendEntriesRequest); ok && (!follows || beat.Term > term) {
			rpc.Respond(&raft.AppendEntriesResponse{Term: term}, nil)
			return
		}
		handle(rpc)
	})
}

// raftState returns Raft's term, and whether this node is a follower.
func (n *Node) raftState() (term uint64, follows bool) {
	r := n.running.Load()
	if r == nil {
		return 0, false
	}
	return r.CurrentTerm(), r.State() == raft.Follower
}
