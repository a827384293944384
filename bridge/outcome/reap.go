package outcome

import (
	"context"
	"fmt"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// How often old messages are looked for, and how many are handled at a time.
const (
	reapEvery  = time.Second
	reapMost   = 500
	purgeEvery = 10 * time.Second
	purgeMost  = 1000 // messages of one command: a longer one would hold up accepting
	purgeRound = 100  // commands of one purge
)

// reap handles what has waited for too long, while this node leads. Calls without a recorded outcome become uncertain,
// long messages without all their parts expire, and old final messages are purged.
func (o *Outcomes) reap(ctx context.Context) error {
	o.node.Uptime() // the measurement begins with the leadership
	purged := o.node.Steady()
	return state.Every(ctx, reapEvery, nil, func() {
		if err := o.reapOnce(ctx); err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "end what has waited too long", "err", err)
		}
		if now := o.node.Steady(); now.Sub(purged) >= purgeEvery {
			purged = now
			o.purgeAll(ctx)
		}
	})
}

// purgeAll deletes what is too old, one command after another: receipts that were not fetched in time, and messages
// that have been final for the retention.
func (o *Outcomes) purgeAll(ctx context.Context) {
	if err := o.node.SaveUptime(ctx); err != nil && ctx.Err() == nil {
		o.node.Log.WarnContext(ctx, "record the uptime", "err", err)
	}
	if err := o.expire(ctx); err != nil && ctx.Err() == nil {
		o.node.Log.WarnContext(ctx, "drop old receipts", "err", err)
	}
	for range purgeRound {
		more, err := o.purge(ctx)
		if err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "purge old messages", "err", err)
		}
		if !more {
			return
		}
	}
}

func (o *Outcomes) reapOnce(ctx context.Context) error {
	if err := o.markLostCalls(ctx); err != nil {
		return err
	}
	return o.closeDue(ctx, store.ActionParts, store.EndExpired, policy.ErrCodeExpired)
}

// markLostCalls makes attempts uncertain whose outcome was never recorded, so that they are resolved.
func (o *Outcomes) markLostCalls(ctx context.Context) error {
	now := o.node.Clock()
	items, err := o.node.Store.Due(store.ActionCall, now.UnixMilli(), reapMost)
	if err != nil || len(items) == 0 {
		return err
	}
	cmd := &store.Finish{}
	for i := range items {
		cmd.Outcomes = append(cmd.Outcomes, store.Outcome{
			Attempt: items[i].Status.Attempt, Kind: store.OutcomeUncertain, DueAt: now.UnixMilli()})
	}
	if _, err := o.node.Cluster.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("%d calls without outcome: %w", len(items), err)
	}
	return nil
}

// closeDue ends the messages for which action a is due.
func (o *Outcomes) closeDue(ctx context.Context, a store.Action, end store.Ending, errCode string) error {
	items, err := o.node.Store.Due(a, o.node.Clock().UnixMilli(), reapMost)
	if err != nil || len(items) == 0 {
		return err
	}
	cmd := &store.Close{}
	for i := range items {
		cmd.Items = append(cmd.Items, store.CloseItem{
			Number: items[i].Number, Revision: items[i].Status.Revision, Ending: end, Err: errCode})
	}
	if _, err := o.node.Cluster.Propose(ctx, cmd); err != nil {
		return fmt.Errorf("end %d messages: %w", len(items), err)
	}
	return nil
}

// purge deletes messages that have been final for longer than the retention.
func (o *Outcomes) purge(ctx context.Context) (more bool, err error) {
	before := o.node.Now().Add(-o.retention).UnixMilli()
	res, err := o.node.Cluster.Propose(ctx, &store.Purge{Before: before, Limit: purgeMost})
	if err != nil {
		return false, err
	}
	p, ok := res.(*store.PurgeResult)
	return ok && p.More, nil
}
