package cluster

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/hashicorp/raft"
)

// maxLag is how many log entries a node may be behind when it becomes a voter or the leader.
const maxLag = 1000

// handOver transfers leadership to the given voter. An empty id selects the most up-to-date
// voter. On success, handOver returns when this node is no longer the leader. If the transfer
// fails, this node stays the leader. Callers may repeat the call at once: see failedTransfers.
//
// Before the transfer, handOver checks that the successor responds and is up to date. Raft
// accepts no proposals during a transfer, so a dead or lagging successor would block the
// cluster for a long time.
func (n *Node) handOver(ctx context.Context, id string) error {
	r := n.lead.current()
	if r == nil {
		return nil
	}
	within, cancel := n.termContext(ctx, r)
	defer cancel()
	next, err := n.successors(within, id)
	if err != nil && within.Err() != nil && ctx.Err() == nil {
		return ErrNotLeader // leadership was lost meanwhile
	}
	if err != nil {
		return err
	}
	var failed transferError
	for _, s := range next {
		tried, err := n.transferTo(ctx, r, s)
		if err == nil || ctx.Err() != nil || errors.Is(err, raft.ErrNotLeader) || errors.Is(err, raft.ErrRaftShutdown) {
			return err
		}
		failed.error = errors.Join(failed.error, err)
		failed.tried = failed.tried || tried
	}
	return failed
}

// A transferError means that voters seem able to lead, but the transfers to them have failed.
type transferError struct {
	error
	tried bool // false if all the failures are earlier ones
}

// handOverOrRefuse is like handOver, but a failed transfer is a refusal. It is for callers that can
// choose another voter or go on leading. A node that stops or leaves must keep trying instead.
func (n *Node) handOverOrRefuse(ctx context.Context, r *leaderTerm, id string) error {
	err := n.handOver(ctx, id)
	failed, ok := errors.AsType[transferError](err)
	if !ok {
		return err
	}
	if failed.tried {
		select {
		case <-r.ended:
			return nil
		case <-ctx.Done():
		case <-time.After(n.cfg.lateElectionWait):
		}
	}
	return refused("no voter can take over: %w", err)
}

// transferTo makes at most one attempt to hand the term r over to s.
func (n *Node) transferTo(ctx context.Context, r *leaderTerm, s raft.Server) (tried bool, err error) {
	for {
		if n.lead.current() != r { // A later term has its own record of transfers.
			return false, raft.ErrNotLeader
		}
		if err := r.failed.check(s.ID, n.peers.get(string(s.ID)).status.applied); err != nil {
			return false, err
		}
		err = n.await(ctx, n.beginTransfer(r, s))
		if !errors.Is(err, raft.ErrLeadershipTransferInProgress) { // Raft reports a failure before that transfer ends.
			break
		}
		if !pause(ctx, retryPause) {
			return false, err
		}
	}
	if err != nil {
		r.failed.note(s.ID, n.lastCommand())
		return true, fmt.Errorf("hand over to %s: %w", s.ID, err)
	}
	select {
	case <-r.ended:
		n.log.Info("leadership handed over", "node", n.cfg.NodeID, "to", string(s.ID))
		return true, nil
	case <-ctx.Done():
		return true, ctx.Err()
	}
}

// lastCommand returns the applied index of a store that has this node's whole log.
func (n *Node) lastCommand() uint64 {
	var last raft.Log
	if n.cache.GetLog(n.raft.LastIndex(), &last) == nil {
		if index, err := n.reachable(last); err == nil {
			return index
		}
	}
	applied, _ := n.store.Applied() // A leader's log loses only applied entries.
	return applied
}

// yield transfers leadership for one of the leader's periodic tasks. It does not use the task's
// context, which is cancelled when leadership ends. That cancellation would make a successful
// transfer look like a failure.
//
// The wait for the transfer does end when the node stops. Otherwise yield could block forever,
// because hashicorp/raft 1.7.3 never completes a transfer after a shutdown.
func (n *Node) yield(r *leaderTerm) error { return n.yieldTo(r, "") }

// yieldTo is like yield, but hands over to the given voter.
func (n *Node) yieldTo(r *leaderTerm, id string) error {
	ctx, cancel := context.WithCancel(context.Background())
	defer cancel()
	go func() {
		select {
		case <-n.queue.stopping:
			cancel()
		case <-ctx.Done():
		}
	}()
	if n.lead.current() != r {
		return ErrNotLeader
	}
	return n.handOverOrRefuse(ctx, r, id)
}

// successors returns the voters that can lead, the most up-to-date voter first. If id is not
// empty, it considers only that node.
func (n *Node) successors(ctx context.Context, id string) ([]raft.Server, error) {
	others, _ := n.otherVoters()
	if id != "" {
		if s, ok := n.server(id); !ok || s.Suffrage != raft.Voter {
			return nil, refused("%s is not a voter in this cluster", id)
		}
		others = slices.DeleteFunc(others, func(s raft.Server) bool { return string(s.ID) != id })
	}
	if len(others) == 0 {
		return nil, refused("there is no other voter")
	}
	asked := n.askSuccessors(ctx, others)
	view := n.compareWithVoters()
	own, _ := n.store.Applied()
	var fit []raft.Server
	var errs []error
	// The sort below uses this copy of the applied indexes, because n.peers can change at any
	// time.
	applied := make(map[raft.ServerID]uint64)
	for i, s := range others {
		switch p, objection := asked[i], n.reach.objection(string(s.ID)); {
		case p.heard.IsZero():
			errs = append(errs, fmt.Errorf("%s does not answer", s.ID))
		case p.status.applied+maxLag < own:
			errs = append(errs, fmt.Errorf("%s is %d entries behind", s.ID, own-p.status.applied))
		case p.status.full:
			errs = append(errs, fmt.Errorf("the disk of %s is nearly full", s.ID))
		case !n.clockAgrees(p, view):
			errs = append(errs, fmt.Errorf("the clock of %s is off", s.ID))
		case objection != "":
			errs = append(errs, errors.New(objection))
		default:
			fit = append(fit, s)
			applied[s.ID] = p.status.applied
		}
	}
	if len(fit) == 0 {
		return nil, refused("no voter can take over: %w", errors.Join(errs...))
	}
	slices.SortStableFunc(fit, func(a, b raft.Server) int { return cmp.Compare(applied[b.ID], applied[a.ID]) })
	return fit, nil
}

// successorDelay is how long askSuccessors waits for further answers after the first answer.
const successorDelay = 200 * time.Millisecond

// askSuccessors asks each voter for its status. The result has a zero value for each voter that
// does not answer.
func (n *Node) askSuccessors(ctx context.Context, voters []raft.Server) []peerState {
	ctx, cancel := context.WithTimeout(ctx, successorTimeout)
	defer cancel()
	asked := make([]peerState, len(voters))
	var wg sync.WaitGroup
	for i, s := range voters {
		wg.Go(func() {
			if asked[i] = n.awaitStatus(ctx, string(s.ID)); !asked[i].heard.IsZero() {
				time.AfterFunc(successorDelay, cancel)
			}
		})
	}
	wg.Wait()
	return asked
}

// awaitStatus asks a member for its status until the member answers. Retries are needed because
// a node that has just restarted may not be connected yet. awaitStatus returns the zero value
// if ctx ends first.
func (n *Node) awaitStatus(ctx context.Context, id string) peerState {
	for {
		if p, err := n.queryStatus(ctx, id); err == nil {
			n.peers.done(id, &p)
			return p
		}
		if !pause(ctx, retryPause) {
			return peerState{}
		}
	}
}
