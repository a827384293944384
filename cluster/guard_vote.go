package cluster

import (
	"errors"

	"github.com/hashicorp/raft"
)

// mayVoteFor reports whether this node may vote for a candidate whose log ends at the given
// position.
func (s *dataGuard) mayVoteFor(last position) bool {
	return s.own() == dataIntact && !last.before(s.get().Floor)
}

// A voteGate wraps Raft's transport and refuses the vote requests that this node must not
// grant. Without the gate, a node that has lost its data would vote for any candidate. The gate also
// refuses a transfer to a node whose disk is too slow, and filters repeated requests (raft_repeated.go).
type voteGate struct {
	raftTransport
	dataGuard *dataGuard
	passed    chan raft.RPC
}

// Consumer implements raft.Transport.
func (g voteGate) Consumer() <-chan raft.RPC { return g.passed }

// pass hands requests to Raft until stop is closed.
func (g voteGate) pass(stop <-chan struct{}) {
	for {
		select {
		case rpc := <-g.raftTransport.Consumer():
			if g.refuses(rpc) {
				continue
			}
			switch req := rpc.Command.(type) {
			case *raft.AppendEntriesRequest:
				g.dataGuard.node.dropCovered(req)
			case *raft.InstallSnapshotRequest:
				g.receiveSnapshot(rpc, req, stop)
				continue
			}
			select {
			case g.passed <- rpc:
			case <-stop:
				return
			}
		case <-stop:
			return
		}
	}
}

// refuses reports whether the gate blocks a request. It answers a blocked request itself, so
// Raft never sees that request.
func (g voteGate) refuses(rpc raft.RPC) bool {
	s := g.dataGuard
	switch req := rpc.Command.(type) {
	case *raft.RequestPreVoteRequest:
		if !s.mayVoteFor(position{req.LastLogIndex, req.LastLogTerm}) {
			rpc.Respond(&raft.RequestPreVoteResponse{Term: req.Term}, nil)
			return true
		}
	case *raft.RequestVoteRequest:
		if !s.mayVoteFor(position{req.LastLogIndex, req.LastLogTerm}) {
			rpc.Respond(&raft.RequestVoteResponse{Term: req.Term}, nil)
			return true
		}
	case *raft.TimeoutNowRequest:
		if s.node.declinesLeadership() {
			rpc.Respond(&raft.TimeoutNowResponse{}, errDiskUnusable)
			return true
		}
	case *raft.AppendEntriesRequest:
		// A node that started without data must not vote for a candidate that lacks committed
		// entries. guardRecord.Floor holds the log position that a candidate must have reached.
		// The leader announces this position. Without an announcement,
		// the node uses the position in its first AppendEntries request.
		if s.own() == dataEmpty {
			if err := s.update(func(r *guardRecord) { r.Floor = position{req.PrevLogEntry, req.PrevLogTerm} }); err != nil {
				rpc.Respond(nil, err)
				return true
			}
		}
	}
	return false
}

// lastVoteKey is where Raft keeps the address of the candidate that it has voted for.
const lastVoteKey = "LastVoteCand"

var errNoOwnVote = errors.New("this node has lost data, so it cannot become leader until it has caught up")

// A gatedStable wraps Raft's stable store. It calls mayVoteFor before the node stores a vote
// for itself. If the vote is refused, Raft abandons the election.
//
// A node that is catching up may see an old configuration in which it is the only voter.
// Without this check, it would elect itself.
type gatedStable struct {
	raft.StableStore
	dataGuard *dataGuard
}

// Set implements raft.StableStore.
func (g gatedStable) Set(key, value []byte) error {
	s := g.dataGuard
	if string(key) == lastVoteKey && string(value) == s.node.Addr() && !s.mayVoteFor(s.logEnd()) {
		return errNoOwnVote
	}
	return g.StableStore.Set(key, value)
}

// logEnd returns the position of the last entry in the Raft log. If the store is ahead of the
// log, it returns the store's position.
func (s *dataGuard) logEnd() (end position) {
	end.Index, end.Term = s.node.store.Applied()
	var e raft.Log
	if last, err := s.node.wal.LastIndex(); err == nil && last > end.Index && s.node.wal.GetLog(last, &e) == nil {
		return position{e.Index, e.Term}
	}
	return end
}
