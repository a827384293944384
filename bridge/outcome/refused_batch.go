package outcome

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// The API can refuse a batch because of one member (one message of the batch). It does not name
// that member, and it may have sent the others. The leader therefore queries the API for each
// member. If a member is missing from the query results, either it was not sent or the results
// are delayed. Two patterns show that it was not sent:
//
//   - All other members were sent. So the missing member caused the refusal.
//   - No member appears in the results or has a delivery report, but another call from about
//     the same time does appear (see reference_call.go). So the API refused the whole batch. If
//     the account has no credit, there is no successful call to compare with. In that case, a
//     single-message call that failed with the same error serves as the evidence.
//
// The pattern is checked again after a short wait, the safety margin. If the pattern is
// unchanged, each missing member is sent again in its own call. The member that caused the
// refusal then gets its own error. If no pattern matches, the members are retried only after
// the resend_after time of their class.
const (
	// FirstBatchQuery is the delay between the refusal of a batch and the first query about it.
	FirstBatchQuery = 2 * time.Second

	batchMargin   = 4 * time.Second // minimum safety margin
	batchParallel = 32              // maximum number of concurrent queries per batch
	maxBatches    = 4096            // maximum number of tracked batches (others wait for resend_after)
)

// A batchPattern explains why members of a refused batch are missing from the query results.
type batchPattern uint8

const (
	patternNone batchPattern = iota
	patternOneRefused
	patternAllRefused
)

// A refusedBatch is the leader's in-memory state of a refused batch. After a leader change, the
// check of the batch starts again.
type refusedBatch struct {
	attempt  store.Attempt
	answered time.Time // latest possible time of the API's answer, on the store's clock
	forgetAt time.Time // when the batch stops being tracked, on the monotonic clock
	// reference is another API call from about the same time, or 0. Its appearance in the query
	// results shows that the results are up to date.
	reference store.AttemptID
	pattern   batchPattern
	confirmAt time.Time   // end of the safety margin, on the monotonic clock
	released  atomic.Bool // whether the missing members were scheduled for a retry
}

// refusedBatches holds the batches that are being resolved. Only one queryJob at a time changes a batch.
type refusedBatches struct {
	mu        sync.Mutex
	byAttempt map[store.AttemptID]*refusedBatch // guarded by mu
}

func newRefusedBatches() *refusedBatches {
	return &refusedBatches{byAttempt: make(map[store.AttemptID]*refusedBatch)}
}

// forgetDone removes the finished batches. A batch is finished when its retries are scheduled
// or its resend_after time has passed.
func (all *refusedBatches) forgetDone(now time.Time) {
	all.mu.Lock()
	defer all.mu.Unlock()
	maps.DeleteFunc(all.byAttempt, func(_ store.AttemptID, b *refusedBatch) bool {
		return b.released.Load() || !now.Before(b.forgetAt)
	})
}

// refusedBatchOf returns the refused batch that contained the given message. The result is nil
// if the message must be resolved individually.
func (o *Outcomes) refusedBatchOf(it *store.DueItem, pol *policy.Policy, all *refusedBatches) *refusedBatch {
	class := pol.ClassOf(it.Message)
	if !it.Status.Alone || it.Status.Held || !class.ResendsRefusedBatch() {
		return nil
	}
	all.mu.Lock()
	defer all.mu.Unlock()
	if b := all.byAttempt[it.Status.Attempt]; b != nil || len(all.byAttempt) >= maxBatches {
		return b
	}
	// Status.Alone keeps a message out of batches. So if the message's last API call was a
	// batch, the flag was set afterwards. That happens only when the API refuses the batch.
	a, err := o.node.Store.Attempt(it.Status.Attempt)
	if err != nil || len(a.Members) == 1 { // resolveOne repeats the lookup and reports the error
		return nil
	}
	left := class.ResendAfter.Std() - o.node.Age(store.FromMillis(a.Begun))
	if left <= 0 {
		return nil
	}
	b := &refusedBatch{attempt: a, answered: store.FromMillis(it.Status.ChangedAt), forgetAt: o.node.Steady().Add(left)}
	all.byAttempt[a.ID] = b
	return b
}

// resolveBatch queries all uncertain members of a batch and decides their next step.
func (o *Outcomes) resolveBatch(ctx context.Context, b *refusedBatch, f *findings) error {
	asked := o.node.Steady()
	queries, count, err := o.askMembers(ctx, f.policy, &b.attempt)
	if err != nil {
		return err
	}
	if p := count.pattern(len(b.attempt.Members)); p != b.pattern {
		o.beginMargin(ctx, f.policy, b, p)
	}
	b.released.Store(b.pattern != patternNone && !asked.Before(b.confirmAt))
	wait := max(0, min(b.confirmAt.Sub(o.node.Steady()), b.forgetAt.Sub(o.node.Steady())))
	for i := range queries {
		q := &queries[i]
		k := o.factsOf(ctx, q, &b.attempt)
		if b.pattern != patternNone && k.listing == notListed {
			k.batchRefused = f.policy.ClassOf(q.Message).ResendsRefusedBatch()
			k.batchSure, k.batchWait = b.released.Load(), wait
		}
		o.takeStep(q, &b.attempt, k, f)
	}
	return ctx.Err()
}

// beginMargin records a new pattern and the end of its safety margin.
func (o *Outcomes) beginMargin(ctx context.Context, pol *policy.Policy, b *refusedBatch, p batchPattern) {
	listed, ok := store.FromMillis(b.attempt.Begun), true // start of an API call that appears in the query results
	if p == patternAllRefused {
		listed, ok = o.listedReference(ctx, pol, b)
	}
	if !ok && b.reference == 0 && o.refusals.confirmed(&b.attempt) {
		b.pattern, b.confirmAt = p, o.node.Steady().Add(accountMargin)
		return
	}
	if !ok {
		b.pattern = patternNone
		return
	}
	// The batch may be newer than the listed call, and would then appear later in the query
	// results. The margin is extended by the difference.
	behind := max(0, b.answered.Sub(listed))
	b.pattern, b.confirmAt = p, o.node.Steady().Add(behind+max(batchMargin, o.node.Age(listed)/2))
}

// askMembers queries the API for the uncertain members of a batch. The returned count also
// includes the members that needed no query.
func (o *Outcomes) askMembers(ctx context.Context, pol *policy.Policy, a *store.Attempt) (queries []query, count memberCount, err error) {
	for _, member := range a.Members {
		m, st, err := o.node.Store.Lookup(member.Number)
		switch {
		case errors.Is(err, store.ErrNotFound): // the message has ended and was purged
			count.addKnown(store.EndUnknown)
		case err != nil:
			return nil, count, fmt.Errorf("member of attempt %d: %w", a.ID, err)
		case st.Attempt != a.ID || st.State == store.StateRetry: // an earlier round has scheduled a retry
			count.missing++
		case st.State == store.StateUncertain && !st.Held:
			it := &store.DueItem{Number: member.Number, Message: m, Status: st}
			queries = append(queries, query{DueItem: it, began: o.node.Steady()})
		default:
			count.addKnown(st.Ending)
		}
	}
	var g errgroup.Group
	g.SetLimit(batchParallel)
	for i := range queries {
		q := &queries[i]
		g.Go(func() error {
			o.askUncertain(ctx, pol, q, a)
			return ctx.Err()
		})
	}
	err = g.Wait()
	for _, q := range queries {
		switch {
		case q.err != nil:
		case q.found.Known:
			count.addKnown(q.found.Ending)
		case q.found.MayBeListed(): // it may have been sent, so the batch may not be refused whole
			count.addKnown(store.EndUnknown)
		default:
			count.missing++
		}
	}
	return queries, count, err
}

// A memberCount counts the members of a refused batch. Members whose query failed are not counted.
type memberCount struct {
	known   int // members with a query result, a delivery report or a final state
	sent    int // known members that definitely did not cause the refusal
	missing int // members that a successful query did not find
}

// addKnown counts a known member. The argument is its final state, or 0 while delivery is
// pending. A rejected member does not count as sent, because it may have caused the refusal.
func (c *memberCount) addKnown(e store.Ending) {
	c.known++
	if e == 0 || e == store.EndDelivered || e == store.EndUndeliverable {
		c.sent++
	}
}

func (c *memberCount) pattern(members int) batchPattern {
	switch {
	case c.sent == members-1:
		return patternOneRefused
	// It is enough that most members are missing. Otherwise a few failed queries would delay
	// the whole batch.
	case c.known == 0 && c.missing > members/2:
		return patternAllRefused
	}
	return patternNone
}
