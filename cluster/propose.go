package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// Propose adds cmd to the Raft log and returns its result after the leader has applied it. This
// node's store may show the change later (see Sync).
//
// If the error wraps store.ErrNotProposed, cmd never entered the log. After any other error the
// outcome is unknown. This happens, for example, if ctx ends or the leader changes during
// replication. After any error it is safe to propose the command again with the same token,
// because the store uses the token to detect duplicates.
//
// Propose waits up to Config.EnqueueTimeout for a leader. Commands that only a leader may issue
// are not forwarded, so they fail at once on a follower.
func (n *Node) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	if err := n.allowed(cmd); err != nil {
		n.queue.refused.Add(1)
		return nil, notProposed(err)
	}
	how := traitsOf(cmd)
	if err := n.queue.room(how.accept); err != nil { // check early to avoid needless encoding
		n.queue.refused.Add(1)
		return nil, notProposed(err)
	}
	encoded := store.Encode(0, cmd)
	if len(encoded) > maxCommandBytes {
		n.queue.refused.Add(1)
		return nil, notProposed(fmt.Errorf("%w: %d bytes", ErrTooLarge, len(encoded)))
	}
	until := time.Now().Add(n.cfg.EnqueueTimeout)
	for {
		seen := n.viewLeader()
		res, err := n.proposeOnce(ctx, seen, encoded, how)
		if errors.Is(err, store.ErrNotProposed) && errors.Is(err, ErrNotLeader) && !how.own && n.awaitLeader(ctx, seen, until) {
			continue
		}
		if errors.Is(err, store.ErrNotProposed) {
			n.queue.refused.Add(1)
		}
		return res, err
	}
}

// traits holds the facts about a command that decide how it is proposed and answered.
type traits struct {
	own         bool // a follower must not forward it to the leader
	accept      bool // it adds new messages, so it is refused first under load
	allAccepted bool // it is a Finish command, and the provider has accepted all of its calls
}

func traitsOf(cmd store.Command) traits {
	t := traits{own: leaderOnly(cmd)}
	switch cmd := cmd.(type) {
	case *store.Accept:
		t.accept = true
	case *store.Finish:
		isNotAccepted := func(o store.Outcome) bool { return o.Kind != store.OutcomeAccepted }
		t.allAccepted = !slices.ContainsFunc(cmd.Outcomes, isNotAccepted)
	}
	return t
}

func (n *Node) proposeOnce(ctx context.Context, seen leaderView, encoded []byte, how traits) (store.Result, error) {
	switch {
	case n.ending.Load():
		return nil, notProposed(ErrShutdown)
	case seen.own != nil:
		return n.proposeHere(ctx, seen.own, encoded, how)
	case how.own || seen.leader == "" || seen.leader == n.cfg.NodeID:
		return nil, notProposed(n.queue.notLeading())
	}
	return n.forward(ctx, seen.leader, encoded)
}

// allowed returns an error if cmd needs a higher cluster version. It also refuses new messages
// (store.Accept) when the disk is nearly full.
func (n *Node) allowed(cmd store.Command) error {
	if _, accept := cmd.(*store.Accept); accept && n.diskLow() {
		return ErrDiskFull
	}
	if since, now := store.Since(cmd), n.store.ClusterVersion(); since > now {
		return fmt.Errorf("%w: the command needs version %d, but the cluster is at version %d", ErrVersion, since, now)
	}
	return nil
}

// proposeHere proposes an encoded command on this node, in the term r, and waits for the outcome.
func (n *Node) proposeHere(ctx context.Context, r *leaderTerm, encoded []byte, how traits) (store.Result, error) {
	p, err := n.queue.propose(ctx, r, encoded, how)
	if err != nil {
		return nil, notProposed(err)
	}
	select {
	case <-p.done:
		return p.result, p.err
	case <-ctx.Done():
		err = ctx.Err()
	case <-n.fault.Done(): // after a fatal error, Raft may never answer
		err = n.fault.Get()
	case <-r.abandoned:
		err = ErrNotLeader
	}
	if n.queue.withdraw(p) {
		return nil, notProposed(err)
	}
	n.queue.unknown.Add(1)
	return nil, fmt.Errorf("propose: outcome unknown: %w", err)
}

func notProposed(err error) error {
	return fmt.Errorf("propose: %w: %w", store.ErrNotProposed, err)
}

// outcome waits for f and returns its result. Raft assigns an index when it appends a command
// to the log. So if Raft refuses a command and the index is 0, the command is certainly not in
// the log.
func outcome(f raft.Future) (store.Result, error) {
	err := f.Error()
	if err == nil {
		return response(f)
	}
	if i, ok := f.(raft.IndexFuture); ok && i.Index() == 0 {
		switch {
		case errors.Is(err, raft.ErrNotLeader), errors.Is(err, raft.ErrLeadershipTransferInProgress):
			return nil, notProposed(fmt.Errorf("%w: %w", ErrNotLeader, err))
		case errors.Is(err, raft.ErrRaftShutdown):
			return nil, notProposed(fmt.Errorf("%w: %w", ErrShutdown, err))
		case errors.Is(err, raft.ErrEnqueueTimeout):
			return nil, notProposed(fmt.Errorf("%w: %w", ErrBacklog, err))
		}
	}
	return nil, fmt.Errorf("propose: outcome unknown: %w", err)
}

func response(f raft.Future) (store.Result, error) {
	a, ok := f.(raft.ApplyFuture)
	if !ok {
		return nil, nil
	}
	switch r := a.Response().(type) {
	case store.Result:
		return r, nil
	case error:
		return nil, fmt.Errorf("propose: outcome unknown: %w", r)
	case nil:
		return nil, nil // a Raft barrier has no result
	default:
		return nil, fmt.Errorf("propose: outcome unknown: answer of type %T", r)
	}
}
