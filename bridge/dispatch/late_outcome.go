package dispatch

import (
	"context"
	"fmt"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// errCodeNotCalled is the receipt error code for a message whose API call was planned but never
// made.
const errCodeNotCalled = "098"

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
		// Commit an empty command to settle the question. Once this command is committed, the
		// earlier Begin either is committed too or never will be.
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
			outcomes = append(outcomes, store.Outcome{Attempt: a.ID, Kind: store.OutcomeRetry, Err: errCodeNotCalled})
		}
	}
	if err := finishLate(ctx, node, outcomes); err != nil {
		return err
	}
	node.Log.InfoContext(ctx, "attempts withdrawn; their calls were not made", "count", len(outcomes))
	return nil
}

// recordLater commits outcomes as soon as this node reaches a leader again.
func (r *recorder) recordLater(outcomes []store.Outcome) {
	retryInBackground(r.node, func(ctx context.Context) error { return finishLate(ctx, r.node, outcomes) })
}

// finishLate proposes outcomes once, without retries. The store ignores an outcome for a
// message that is already final or has a newer attempt. A due time in the past is moved to now.
// The leader reads the queue in order of due time and rarely goes back, so it would be slow to
// find such a message.
func finishLate(ctx context.Context, node *state.Node, outcomes []store.Outcome) error {
	cmd := &store.Finish{Detailed: node.Detailed()}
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

// retryInBackground calls step in a goroutine until it succeeds or the node stops. The number
// of these goroutines stays bounded: if commits keep failing, the node loses leadership and
// starts no more API calls.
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
