package cluster

import (
	"errors"
	"fmt"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// transferRetryDelay is the least time between a failed transfer and the next one to that voter.
// A second attempt must fit into stepDownLimit.
const transferRetryDelay = time.Second

// failedTransfers holds the last failed transfer to each voter in one term.
//
// Raft takes no writes during a transfer. In raft 1.7.3, a second transfer to a voter whose
// replication is stuck even blocks them beyond its timeout, until the replication goes on. If the
// term ends first, that transfer may never end (transfer_stuck.go).
//
// A leader that stops or is removed cannot choose to stay, so it keeps trying, under the same conditions.
type failedTransfers struct {
	mu   sync.Mutex
	last map[raft.ServerID]failedTransfer // guarded by mu
}

type failedTransfer struct {
	at     time.Time
	logged uint64 // Node.lastCommand at that time; applied indexes stay equal while nothing commits
}

func (f *failedTransfers) note(id raft.ServerID, logged uint64) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.last == nil {
		f.last = make(map[raft.ServerID]failedTransfer)
	}
	f.last[id] = failedTransfer{at: time.Now(), logged: logged}
}

// check returns an error if a voter with the given applied index must not be tried again yet.
func (f *failedTransfers) check(id raft.ServerID, applied uint64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch last := f.last[id]; {
	case applied < last.logged:
		return fmt.Errorf("a transfer to %s has failed, and it has not caught up since: check its disk", id)
	case time.Since(last.at) < transferRetryDelay:
		return fmt.Errorf("a transfer to %s has just failed: try again in %v", id, transferRetryDelay)
	}
	return nil
}

var errNoElection = errors.New("the node does not start an election")

// TimeoutNow implements raft.Transport. A node whose disk hangs does not answer this request, and
// raft 1.7.3 takes no writes until the call returns, even after the transfer has timed out.
// If only an answer was lost, the repeat costs one more election.
func (t raftTransport) TimeoutNow(id raft.ServerID, target raft.ServerAddress, args *raft.TimeoutNowRequest, resp *raft.TimeoutNowResponse) error {
	limit := time.After(t.electionTimeout())
	var err error
	for range poolTries {
		var answer raft.TimeoutNowResponse
		done := make(chan error, 1)
		go func() { done <- t.NetworkTransport.TimeoutNow(id, target, args, &answer) }() // ends with the transport's timeout
		select {
		case err = <-done:
		case <-limit:
			return errNoElection
		}
		if err == nil {
			*resp = answer
			break
		}
	}
	return err
}

// electionTimeout returns Raft's current election timeout, which is also that of a transfer.
func (n *Node) electionTimeout() time.Duration {
	r := n.running.Load()
	if r == nil { // Raft's goroutines start first.
		return n.cfg.ElectionTimeout
	}
	return r.ReloadableConfig().ElectionTimeout
}
