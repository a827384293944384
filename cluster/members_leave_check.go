package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// subjectLeave is the request type that asks for permission to leave the cluster. An empty
// answer means yes. Any other answer is the reason for the refusal.
const subjectLeave = "leave"

// CheckLeave returns nil if Leave would succeed now. The check changes nothing, so a node can
// run it before closing the SMPP sessions. The error wraps ErrRefused if the cluster cannot
// work without this node.
func (n *Node) CheckLeave(ctx context.Context) error {
	judge := n.LeaderID()
	if judge == "" {
		return fmt.Errorf("leave: %w", errNoLeader)
	}
	reason, err := n.Ask(ctx, judge, subjectLeave, nil)
	if err != nil {
		return fmt.Errorf("leave: %w", err)
	}
	if len(reason) > 0 {
		return fmt.Errorf("leave: %w", refused("%s", reason))
	}
	return nil
}

// answerLeave is the Handler of subjectLeave.
func (n *Node) answerLeave(ctx context.Context, from string, _ []byte) ([]byte, error) {
	err := n.checkRemainingVoters(ctx, from)
	if err == nil && from == n.cfg.NodeID && n.IsLeader() {
		_, err = n.successors(ctx, "")
	}
	if errors.Is(err, ErrRefused) && ctx.Err() == nil {
		return []byte(strings.TrimPrefix(err.Error(), ErrRefused.Error()+": ")), nil
	}
	return nil, err
}

// checkRemainingVoters checks that the given node can be removed. To commit the removal, Raft
// needs a majority of the remaining voters. The method contacts these voters, because their
// cached status could miss a recent failure.
func (n *Node) checkRemainingVoters(ctx context.Context, id string) error {
	probe, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	var voters []string
	for _, s := range n.servers() {
		if s.Suffrage == raft.Voter && string(s.ID) != id {
			voters = append(voters, string(s.ID))
		}
	}
	if len(voters) == 0 {
		return refused("%s is the last voter: without it there is no cluster", id)
	}
	silent := make([]string, len(voters))
	var answers atomic.Int32
	var wg sync.WaitGroup
	for i, voter := range voters {
		wg.Go(func() {
			if voter != n.cfg.NodeID && n.awaitStatus(probe, voter).heard.IsZero() {
				silent[i] = voter
			} else if int(answers.Add(1)) > len(voters)/2 {
				cancel() // a majority has answered, so stop waiting
			}
		})
	}
	wg.Wait()
	if ctx.Err() != nil {
		return ctx.Err()
	}
	silent = slices.DeleteFunc(silent, func(voter string) bool { return voter == "" })
	if alive := len(voters) - len(silent); alive <= len(voters)/2 {
		return refused("of the %d voters that would be left only %d answer: start or remove %s first",
			len(voters), alive, strings.Join(silent, ", "))
	}
	return nil
}
