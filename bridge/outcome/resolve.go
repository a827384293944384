package outcome

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	maxResolved  = 64 // maximum number of messages per run of resolveOnce
	findParallel = 8  // maximum number of concurrent queries
)

// resolve queries the provider about uncertain attempts while this node is the leader. A
// message is resent only after two successful queries have found no record of the attempt.
func (o *Outcomes) resolve(ctx context.Context) error {
	changed, stop := o.node.Store.Watch(store.WatchResolve)
	defer stop()
	timer := time.NewTicker(state.IdleScanInterval)
	defer timer.Stop()
	batches := make(refusedBatches)
	for {
		batches.forgetDone(o.node.Steady())
		more, err := o.resolveOnce(ctx, batches)
		if err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "cannot resolve uncertain attempts", "err", err)
		}
		if more && err == nil {
			continue
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		case <-changed:
		}
	}
}

// findings are the results of queries. They are committed together.
type findings struct {
	// The policy must be loaded after the messages are read. Otherwise it could be older than
	// the policy under which the messages were accepted.
	policy *policy.Policy

	mu      sync.Mutex
	found   []store.FoundItem
	reports []store.DeliveryReport
	ending  []store.CloseItem
	noOutID int // how many of these endings have a row without an OutId as their cause
}

func (o *Outcomes) resolveOnce(ctx context.Context, batches refusedBatches) (more bool, err error) {
	items, err := o.node.Store.Due(store.ActionResolve, o.node.Clock().UnixMilli(), maxResolved)
	if err != nil || len(items) == 0 {
		return false, err
	}
	pol, ok := o.policy.LoadLatest()
	if !ok {
		return false, nil
	}
	f := findings{policy: pol}
	g, gctx := errgroup.WithContext(ctx)
	g.SetLimit(findParallel)
	begun := make(map[*refusedBatch]bool)
	for i := range items {
		switch b := o.refusedBatchOf(&items[i], pol, batches); {
		case b == nil:
			g.Go(func() error { return o.resolveOne(gctx, &items[i], &f) })
		case !begun[b]:
			begun[b] = true
			g.Go(func() error { return o.resolveBatch(gctx, b, &f) })
		}
	}
	if err := g.Wait(); err != nil {
		return false, err
	}
	if err := o.commitFindings(ctx, &f); err != nil {
		return false, err
	}
	o.metrics.unresolved.Add(float64(len(f.ending)))
	o.metrics.noOutID.Add(float64(f.noOutID))
	return len(items) == maxResolved, nil
}

// resolveOne queries one message and decides its next step.
func (o *Outcomes) resolveOne(ctx context.Context, it *store.DueItem, f *findings) error {
	a, err := o.node.Store.Attempt(it.Status.Attempt)
	if err != nil {
		return fmt.Errorf("attempt %d of message %s: %w", it.Status.Attempt, it.Number, err)
	}
	if it.Status.Held {
		return o.decideHeld(ctx, it, &a, f)
	}
	q := query{DueItem: it, began: o.node.Steady()}
	if o.askUncertain(ctx, f.policy, &q, &a); ctx.Err() != nil {
		return ctx.Err()
	}
	o.takeStep(&q, &a, o.factsOf(ctx, &q, &a), f)
	return nil
}

// A query holds a message with an uncertain outcome, and the provider's answer about that
// message.
type query struct {
	*store.DueItem
	began time.Time // on the monotonic clock
	found provider.Found
	err   error
}

// listing classifies the provider's answer.
func (q *query) listing() listing {
	switch {
	case q.found.Known && q.found.Final:
		return listedFinal
	case q.found.Known:
		return listed
	case errors.Is(q.err, provider.ErrCannotAsk):
		return cannotAsk
	case q.err != nil:
		return queryFailed
	}
	return notListed
}

// factsOf returns what a query has shown about the attempt a.
func (o *Outcomes) factsOf(ctx context.Context, q *query, a *store.Attempt) facts {
	k := facts{listing: q.listing(), callAge: o.node.Age(store.FromMillis(a.Begun))}
	k.age = k.callAge
	k.accepted = k.listing == listed && a.BizID != ""
	if k.listing == queryFailed {
		k.age = o.waited(a.Begun)
		if !errors.Is(q.err, errUnresponsive) {
			o.node.Log.InfoContext(ctx, "cannot query an uncertain attempt", "message_id", q.Number.String(), "err", q.err)
		}
	}
	return k
}

// takeStep completes the facts from the policy and from earlier queries, and adds the decided step
// to f.
func (o *Outcomes) takeStep(q *query, a *store.Attempt, k facts, f *findings) {
	class := f.policy.ClassOf(q.Message)
	k.resends = class.OnUncertain == "resend"
	k.resendAfter = class.ResendAfter.Std()
	k.unknownAfter = unknownAfter(f.policy, q.DueItem)
	k.repeatRefused = q.Status.Earlier != 0 && q.Status.Earlier == q.Status.Attempt
	k.mayBeListed = q.found.WithoutOutID != nil
	o.answers.recall(q.DueItem, &k, q.began)
	if k.listing == notListed {
		// A search can take long, and the provider may have listed the call meanwhile.
		k.age -= o.node.Steady().Sub(q.began)
	}

	next, wait := decide(k)

	f.mu.Lock()
	defer f.mu.Unlock()
	switch next {
	case takeResult:
		f.reports = append(f.reports, reportFound(q.DueItem, a, q.found))
	case endUnknown:
		if k.mayBeListed {
			f.noOutID++
		}
		f.ending = append(f.ending, store.CloseItem{
			Number: q.Number, Revision: q.Status.Revision, Ending: store.EndUnknown, Err: errCodeUncertain})
	case askAgain, awaitReport, resend:
		f.found = append(f.found, store.FoundItem{
			Number: q.Number, Revision: q.Status.Revision, Sent: next == awaitReport, Retry: next == resend,
			DueAt: o.node.Now().Add(wait).UnixMilli()})
	}
}

// ask queries the provider about one attempt. It fails immediately if the attempt's route is
// unresponsive. It also fails if the route has switched to another provider or provider
// account.
func (o *Outcomes) ask(ctx context.Context, pol *policy.Policy, a *store.Attempt, m *store.Message) (found provider.Found, err error) {
	if err := o.routes.checkRoute(pol, a.Route, a.Begun); err != nil {
		return provider.Found{}, err
	}
	if !o.queries.responsive(a.Route) {
		return provider.Found{}, errUnresponsive
	}
	o.queries.spend(a.Route, queryQPS(pol, a.Route))
	began := o.node.Steady()
	if q := o.querierOf(a.Route); q != nil {
		found, err = requireKnown(q.Query(ctx, o.withOtherCalls(newQuery(pol, a, m, o.callTime(a)), pol, a, m.Phone)))
	} else {
		found, err = o.findAttempt(ctx, pol, a, m.Phone)
	}
	if ctx.Err() == nil {
		o.queries.noteResult(a.Route, err, o.node.Steady().Sub(began))
	}
	if o.routes.policyChanged(pol) {
		return provider.Found{}, errNotRecorded
	}
	if err != nil {
		return provider.Found{}, err
	}
	return found, nil
}

// secondWayMargin gives the leader time to resend a one-time code through another provider
// (option second_way). The margin must cover the timeout of the first API call, which is at
// most one minute.
const secondWayMargin = 2 * time.Minute

// unknownAfter returns the age at which an uncertain message gets the final state "unknown".
// This is normally the resend_after setting of the message's class. A one-time code gets more
// time if the option second_way may still resend it. A final state would prevent that resend.
func unknownAfter(p *policy.Policy, it *store.DueItem) time.Duration {
	class, a := p.ClassOf(it.Message), p.Accounts[it.Message.Account]
	isCode := class.Urgent || it.Message.Class == configs.ClassOTP
	if isCode && a != nil && a.SecondWay > 0 && it.Status.Partner == 0 && !it.Status.NoSecond {
		return max(class.ResendAfter.Std(), a.SecondWay.Std()+secondWayMargin)
	}
	return class.ResendAfter.Std()
}

func (o *Outcomes) commitFindings(ctx context.Context, f *findings) error {
	if len(f.reports) > 0 {
		if err := o.CommitReports(ctx, &store.Report{Reports: f.reports}); err != nil {
			return err
		}
		// Wait until the local store has applied the delivery reports. Otherwise resolveOnce
		// would query the same messages again.
		if err := o.node.CatchUp(ctx); err != nil {
			return err
		}
	}
	if len(f.found) > 0 {
		if _, err := o.node.Cluster.Propose(ctx, &store.Found{Items: f.found}); err != nil {
			return fmt.Errorf("record %d queries: %w", len(f.found), err)
		}
	}
	if len(f.ending) > 0 {
		if _, err := o.node.Cluster.Propose(ctx, &store.Close{Items: f.ending}); err != nil {
			return fmt.Errorf("end %d messages as unknown: %w", len(f.ending), err)
		}
	}
	return nil
}
