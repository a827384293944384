package cluster

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/hashicorp/raft"
)

// subjectTerm is the request type that queries a node's current term.
const subjectTerm = "term"

// verifyLeader confirms that this node was the leader at the time of the call, and returns the
// Raft term. It asks the other voters for their current terms. If a majority still has this
// node's term, no other node can have won a later election.
//
// Raft's own VerifyLeader is not suitable. That method counts non-voters as well as voters, and
// it can hang when Raft is stopped.
func (n *Node) verifyLeader(ctx context.Context) (term uint64, err error) {
	if term = n.leadingTerm(); term == 0 {
		return 0, ErrNotLeader
	}
	var others []string
	voters, agree := 0, 0
	for _, s := range n.servers() {
		switch {
		case s.Suffrage != raft.Voter:
			continue
		case string(s.ID) == n.cfg.NodeID:
			agree++
		default:
			others = append(others, string(s.ID))
		}
		voters++
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	answers := make(chan error, len(others))
	// The goroutines need a copy of the term. A return statement can overwrite the named result
	// while they are running.
	asked := term
	for _, id := range others {
		if !n.mesh.Go(func() { answers <- n.askTerm(ctx, id, asked) }) {
			return 0, ErrShutdown
		}
	}
	for range others {
		if agree > voters/2 {
			break
		}
		select {
		case aerr := <-answers:
			if err = errors.Join(err, aerr); aerr == nil {
				agree++
			}
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	if agree <= voters/2 {
		return 0, fmt.Errorf("%w: %d of %d voters answer: %w", ErrNotLeader, agree, voters, err)
	}
	return term, nil
}

// leadingTerm returns the current term if this node is the leader, and 0 otherwise. The term
// and the role cannot be read atomically. So leadingTerm reads the term twice, and retries if
// the two values differ.
func (n *Node) leadingTerm() uint64 {
	for {
		term := n.raft.CurrentTerm()
		leads := n.raft.State() == raft.Leader
		if term != n.raft.CurrentTerm() {
			continue
		}
		if !leads {
			return 0
		}
		return term
	}
}

func (n *Node) askTerm(ctx context.Context, id string, term uint64) error {
	got, err := n.askNumber(ctx, id, subjectTerm)
	if err != nil {
		return err
	}
	if got != term {
		return fmt.Errorf("node %s is in term %d, not %d", id, got, term)
	}
	return nil
}

func (n *Node) answerTerm(context.Context, string, []byte) ([]byte, error) {
	return binary.BigEndian.AppendUint64(nil, n.raft.CurrentTerm()), nil
}
