package dispatch

import (
	"context"
	"fmt"

	"smppbridge/bridge/state"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// withdraw undoes a Begin command that may or may not have been committed. A Begin records API
// calls (attempts) before they are made. This node made none of these calls, but other nodes
// cannot know that. So if the Begin was committed, withdraw records its attempts as not
// executed. The messages can then safely be retried.
//
// withdraw first tries synchronously for a short time, even if ctx has ended, because the
// process may exit soon. If that fails, it retries in the background, even after the node has
// lost leadership.
func (l *leadership) withdraw(ctx context.Context, watch *store.BeginWatch) {
	node := l.node
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), state.ShutdownGrace)
	defer cancel()
	step := func(ctx context.Context) error { return recordNotCalled(ctx, node, watch) }
	if step(ctx) != nil {
		retryInBackground(node, step)
	}
}

// recordNotCalled finds the attempts that the watched Begin command created. It records them as
// not executed.
func recordNotCalled(ctx context.Context, node *state.Node, watch *store.BeginWatch) error {
	if watch.Result() == nil {
		// It is unknown whether the Begin command was committed, so commit an empty command
		// after it. From then on, an uncommitted Begin command can never be committed.
		if _, err := node.Commit(ctx, &store.Finish{}); err != nil {
			return fmt.Errorf("wait for the result of a Begin: %w", err)
		}
		if err := node.CatchUp(ctx); err != nil {
			return err
		}
	}
	watch.Stop()
	begun := watch.Result()
	if begun == nil {
		return nil
	}
	var outcomes []store.Outcome
	for _, a := range begun.Attempts {
		if a.ID != 0 {
			outcomes = append(outcomes, store.Outcome{Attempt: a.ID, Kind: store.OutcomeRetry, Err: errcode.NotCalled})
		}
	}
	if err := finishLate(ctx, node, outcomes); err != nil {
		return err
	}
	node.Log.InfoContext(ctx, "attempts withdrawn; their calls were not made", "count", len(outcomes))
	return nil
}

// recordLater commits the outcomes of API calls as soon as this node can reach a leader.
func (r *recorder) recordLater(outcomes []store.Outcome) {
	retryInBackground(r.node, func(ctx context.Context) error { return finishLate(ctx, r.node, outcomes) })
}

// finishLate tries once to commit the outcomes of API calls. The store ignores an outcome if
// the message is already final or has a newer attempt. finishLate replaces each past due time
// with the current time. Otherwise the retry would be delayed, because the leader rarely
// rereads the earlier part of the send queue.
func finishLate(ctx context.Context, node *state.Node, outcomes []store.Outcome) error {
	cmd := &store.Finish{}
	now := node.Clock().UnixMilli()
	for _, o := range outcomes {
		o.DueAt = max(o.DueAt, now)
		cmd.Outcomes = append(cmd.Outcomes, o)
	}
	if _, err := node.Cluster.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("record %d outcomes: %w", len(outcomes), err)
	}
	return nil
}

// retryInBackground starts a goroutine that retries step until step succeeds or the node stops.
// These goroutines cannot accumulate without limit. If commits keep failing, the node loses
// leadership and starts no more API calls.
func retryInBackground(node *state.Node, step func(context.Context) error) {
	node.Go(func(ctx context.Context) {
		for err := step(ctx); err != nil; err = step(ctx) {
			if !state.Sleep(ctx, state.MaxProposePause) {
				node.Log.Error("outcomes not recorded; their attempts stay uncertain", "err", err)
				return
			}
		}
	})
}
