package outcome

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// These constants set the reaper's intervals and batch sizes.
const (
	reapEvery  = time.Second
	maxReaped  = 500
	purgeEvery = 10 * time.Second
	maxPurged  = 1000 // messages per Purge command (more would delay submits)
	purgeRound = 100  // maximum number of Purge commands per run of purgeAll
)

// A reaper handles timeouts and deletes old messages.
type reaper struct {
	node      *state.Node
	retention time.Duration                   // see Options
	expire    func(ctx context.Context) error // see Options
}

// reap runs while this node is the leader. It finds API calls whose outcome is overdue, and
// marks them as uncertain (possibly sent). It expires long messages with missing parts. It also
// deletes finished messages after their retention period.
func (rp *reaper) reap(ctx context.Context) error {
	// Calling Uptime starts the measurement of the uptime, which purgeAll saves later.
	rp.node.Uptime()
	purged := rp.node.Steady()
	return state.Every(ctx, reapEvery, nil, func() {
		if err := rp.reapOnce(ctx); err != nil && ctx.Err() == nil {
			rp.node.Log.WarnContext(ctx, "cannot process timed-out calls and incomplete messages", "err", err)
		}
		if now := rp.node.Steady(); now.Sub(purged) >= purgeEvery {
			purged = now
			rp.purgeAll(ctx)
		}
	})
}

// purgeAll deletes expired receipts, and finished messages whose retention period is over.
func (rp *reaper) purgeAll(ctx context.Context) {
	if err := rp.node.SaveUptime(ctx); err != nil && ctx.Err() == nil {
		rp.node.Log.WarnContext(ctx, "cannot record the uptime", "err", err)
	}
	if err := rp.expire(ctx); err != nil && ctx.Err() == nil {
		rp.node.Log.WarnContext(ctx, "cannot drop old receipts", "err", err)
	}
	for range purgeRound {
		more, err := rp.purge(ctx)
		if err != nil && ctx.Err() == nil {
			rp.node.Log.WarnContext(ctx, "cannot purge old messages", "err", err)
		}
		if !more {
			return
		}
	}
}

func (rp *reaper) reapOnce(ctx context.Context) error {
	if err := rp.markLostCalls(ctx); err != nil {
		return err
	}
	return rp.closeDue(ctx, store.ActionParts, store.EndExpired, policy.ErrCodeExpired)
}

// markLostCalls finds API calls whose outcome is overdue, and marks them as uncertain. The
// leader then asks the provider whether the SMS were sent.
func (rp *reaper) markLostCalls(ctx context.Context) error {
	now := rp.node.Clock()
	items, err := rp.node.Store.Due(store.ActionCall, now.UnixMilli(), maxReaped)
	if err != nil || len(items) == 0 {
		return err
	}
	cmd := &store.Finish{}
	for i := range items {
		cmd.Outcomes = append(cmd.Outcomes, store.Outcome{
			Attempt: items[i].Status.Attempt, Kind: store.OutcomeUncertain, DueAt: now.UnixMilli()})
	}
	if _, err := rp.node.Cluster.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("%d calls without outcome: %w", len(items), err)
	}
	return nil
}

// closeDue sets a final state on up to maxReaped messages. It selects the messages for which
// the given action is due.
func (rp *reaper) closeDue(ctx context.Context, a store.Action, end store.Ending, errCode string) error {
	items, err := rp.node.Store.Due(a, rp.node.Clock().UnixMilli(), maxReaped)
	if err != nil || len(items) == 0 {
		return err
	}
	cmd := &store.Close{}
	for i := range items {
		cmd.Items = append(cmd.Items, store.CloseItem{
			Number: items[i].Number, Revision: items[i].Status.Revision, Ending: end, Err: errCode})
	}
	if _, err := rp.node.Cluster.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("end %d messages: %w", len(items), err)
	}
	return nil
}

// purge deletes finished messages whose retention period is over.
func (rp *reaper) purge(ctx context.Context) (more bool, err error) {
	before := rp.node.Now().Add(-rp.retention).UnixMilli()
	res, err := rp.node.Cluster.Propose(ctx, &store.Purge{Before: before, Limit: maxPurged})
	if err != nil {
		return false, err
	}
	p, ok := res.(*store.PurgeResult)
	return ok && p.More, nil
}
