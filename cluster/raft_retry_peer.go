package cluster

import (
	"errors"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// unreachablePeers holds the peers whose last AppendEntries request failed.
//
// Raft doubles its backoff after each failure, up to 10 s. It waits for the full backoff even
// if the peer is reachable again. If another node failed during that time, the leader would
// lack a majority and could commit nothing.
//
// So after a failure, the next request blocks until the peer answers a heartbeat. Raft then
// sees no further failures, and its backoff stays short.
type unreachablePeers struct {
	abandoned func(id raft.ServerID, term uint64) bool // reports whether a blocked request should give up

	mu sync.Mutex
	// peers is guarded by mu. Each channel is closed when its peer answers.
	peers map[raft.ServerID]chan struct{}
}

// retryCheckInterval is how often a blocked request checks whether to give up.
const retryCheckInterval = 100 * time.Millisecond

var errPeerUnreachable = errors.New("gave up waiting for an unreachable peer")

func newUnreachablePeers(abandoned func(id raft.ServerID, term uint64) bool) *unreachablePeers {
	return &unreachablePeers{abandoned: abandoned, peers: make(map[raft.ServerID]chan struct{})}
}

// AppendEntries implements raft.Transport.
func (t raftTransport) AppendEntries(id raft.ServerID, target raft.ServerAddress, args *raft.AppendEntriesRequest, resp *raft.AppendEntriesResponse) error {
	heartbeat := isHeartbeat(args)
	args, err := t.prepare(args)
	if err != nil {
		return err
	}
	if !heartbeat {
		if err := t.unreachable.wait(id, args.Term); err != nil {
			return err
		}
	}
	err = t.NetworkTransport.AppendEntries(id, target, args, resp)
	if err == nil || !heartbeat {
		t.unreachable.note(id, err != nil)
	}
	return err
}

// poolTries is one more than the connections that the transport keeps for a node. After a restart of
// that node, or of a proxy on the way, each of them fails once.
const poolTries = 4

// RequestVote implements raft.Transport.
func (t raftTransport) RequestVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestVoteRequest, resp *raft.RequestVoteResponse) error {
	return t.retryVote(func() error { return t.NetworkTransport.RequestVote(id, target, args, resp) })
}

// RequestPreVote implements raft.WithPreVote.
func (t raftTransport) RequestPreVote(id raft.ServerID, target raft.ServerAddress, args *raft.RequestPreVoteRequest, resp *raft.RequestPreVoteResponse) error {
	return t.retryVote(func() error { return t.NetworkTransport.RequestPreVote(id, target, args, resp) })
}

// retryVote repeats a failed request while its election lasts. Raft asks only once, so each stale
// connection would cost an election. A voter gives a repeated request the same vote.
func (t raftTransport) retryVote(ask func() error) (err error) {
	began := time.Now()
	for range poolTries {
		err = ask()
		if err == nil || time.Since(began) > t.electionTimeout() {
			break
		}
	}
	return err
}

// isHeartbeat reports whether args is a heartbeat. Raft sends heartbeats separately from
// entries.
func isHeartbeat(args *raft.AppendEntriesRequest) bool {
	return len(args.Entries) == 0 && args.PrevLogEntry == 0 && args.LeaderCommitIndex == 0
}

// wait blocks while the peer is marked as unreachable. It returns an error if the request is
// abandoned.
func (a *unreachablePeers) wait(id raft.ServerID, term uint64) error {
	a.mu.Lock()
	back := a.peers[id]
	a.mu.Unlock()
	if back == nil {
		return nil
	}
	tick := time.NewTicker(retryCheckInterval)
	defer tick.Stop()
	for {
		select {
		case <-back:
			return nil
		case <-tick.C:
		}
		if a.abandoned(id, term) {
			return errPeerUnreachable
		}
	}
}

// note records whether the peer could be reached.
func (a *unreachablePeers) note(id raft.ServerID, failed bool) {
	a.mu.Lock()
	defer a.mu.Unlock()
	back := a.peers[id]
	switch {
	case failed && back == nil:
		a.peers[id] = make(chan struct{})
	case !failed && back != nil:
		close(back)
		delete(a.peers, id)
	}
}

// retryAbandoned reports whether a blocked request to a peer should give up. Any of these
// reasons is enough:
//
//   - This node is stopping.
//   - This node is no longer the leader in the given term.
//   - The peer was removed from the cluster.
func (n *Node) retryAbandoned(id raft.ServerID, term uint64) bool {
	select {
	case <-n.stop:
		return true
	default:
	}
	r := n.running.Load()
	if n.ending.Load() || r == nil || r.State() != raft.Leader || r.CurrentTerm() != term {
		return true
	}
	for _, s := range r.GetConfiguration().Configuration().Servers {
		if s.ID == id {
			return false
		}
	}
	return true
}
