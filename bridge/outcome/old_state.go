package outcome

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// These constants limit the check that detects an old copy of the state file; see stateCheck.
const (
	checkWait    = 3 * time.Second // maximum time that messages wait for the check
	checkSample  = 16              // number of messages to query; at least one per queue
	checkQueues  = 64
	checkDepth   = 1024 // maximum number of messages read to choose the sample
	checkRounds  = 10   // maximum number of rounds if queries fail
	checkRetryIn = 5 * time.Second
)

// A stateCheck detects whether this process was started on an old copy of the state, such as a
// restored volume. The waiting messages of such a copy may have been sent already, so the
// leader asks the SMS API about a sample of them.
//
// Each API call carries a sequential ID, the OutId. The leader first skips the next range of
// these IDs (store.Skip), so this process never uses them. If the API nevertheless reports an
// SMS with a skipped ID, an earlier process sent it after the copy was made. All waiting
// messages are then put on hold (store.Hold) until each has been queried.
//
// The check covers only messages accepted before the process started. So if a running node
// becomes the leader, new messages are not delayed.
type stateCheck struct {
	started int64                     // start time of the process in Unix ms, or just after the latest time in the store if that is later
	skipped atomic.Bool               // whether this process has committed store.Skip
	done    atomic.Bool               // the check has ended
	holding atomic.Bool               // whether store.Hold is being committed
	until   atomic.Pointer[time.Time] // time on the Node.Steady clock at which messages stop waiting for the check; nil if they do not wait
}

// UncheckedBefore returns a time in Unix ms. Messages accepted before that time must not be
// sent or given a final state yet. They wait while the leader checks whether the state is an
// old copy. The result is 0 if no message must wait.
func (o *Outcomes) UncheckedBefore() int64 {
	if until := o.check.until.Load(); o.check.holding.Load() || until != nil && o.node.Steady().Before(*until) {
		return o.check.started
	}
	return 0
}

// PrepareLead starts to check whether the state is an old copy. Lead completes the check. The
// leader calls PrepareLead before it sends any message.
func (o *Outcomes) PrepareLead(ctx context.Context) error {
	c, skip := &o.check, &store.Skip{}
	if o.node.Store.LastNumber() == 0 || o.node.Store.ClusterVersion() < store.Since(skip) {
		c.done.Store(true)
	}
	if c.done.Load() {
		return nil
	}
	if !c.skipped.Load() {
		if _, err := o.node.Commit(ctx, skip); err != nil {
			return ctx.Err() // Commit fails only when ctx has ended
		}
		c.skipped.Store(true)
	}
	until := o.node.Steady().Add(checkWait)
	c.until.Store(&until)
	return nil
}

// checkState repeats the check until the API answers, at most checkRounds times. Messages are
// delayed only during the first try.
func (o *Outcomes) checkState(ctx context.Context) error {
	for round := 1; !o.check.done.Load(); round++ {
		err := o.checkOnce(ctx)
		if ctx.Err() != nil {
			break
		}
		if o.check.until.Swap(nil) != nil {
			state.Signal(o.policy.Changed) // wakes the dispatcher
		}
		if err != nil && round == 1 {
			o.node.Log.WarnContext(ctx, "cannot check whether the state is a restored copy: waiting messages are sent", "err", err)
		}
		if err == nil || round == checkRounds {
			o.check.done.Store(true)
		} else if !state.Sleep(ctx, checkRetryIn) {
			break
		}
	}
	return nil
}

// checkOnce queries all routes in parallel, so that an unresponsive route does not block the
// others.
func (o *Outcomes) checkOnce(ctx context.Context) error {
	sample, err := o.sampleWaiting()
	if err != nil || len(sample) == 0 {
		return err
	}
	pol := o.policy.Load()
	var routes errgroup.Group
	var once sync.Once
	for _, route := range slices.Sorted(maps.Keys(pol.Routes)) {
		routes.Go(func() error {
			return o.askSample(ctx, pol, route, sample, func(id store.AttemptID) {
				once.Do(func() { o.holdOld(ctx, id) })
			})
		})
	}
	return routes.Wait()
}

// askSample queries a route about the sample messages that may use the route. It calls the
// function "found" for each message that was sent with a skipped OutId. A failed query does not
// stop the other queries, because the failure may affect only one phone number.
func (o *Outcomes) askSample(ctx context.Context, pol *policy.Policy, route string, sample []store.DueItem, found func(store.AttemptID)) error {
	var g errgroup.Group
	g.SetLimit(checkSample)
	for i := range sample {
		m, since := sample[i].Message, o.searchTime(sample[i].Status.AcceptedAt)
		acct := pol.Accounts[m.Account]
		if acct == nil || !acct.MayUseRoute(route) || ctx.Err() != nil {
			continue
		}
		if m.TemplateCode == "" {
			_, _ = acct.MatchJoined(&m) // This fills in the template. The error is ignored, because a message that matches no template cannot have been sent.
		}
		g.Go(func() error {
			o.queries.spend(route, queryQPS(pol, route))
			sent, err := o.sender.Sent(ctx, route, m.Phone, since, time.Time{})
			if err != nil && !errors.Is(err, provider.ErrCannotAsk) {
				return fmt.Errorf("route %s: %w", route, err)
			}
			for j := range sent {
				switch id, err := store.SkippedAttempt(o.node.Store, sent[j].OutID); {
				case err != nil:
					return err
				case id != 0 && carries(&sent[j], &m):
					found(id)
				}
			}
			return nil
		})
	}
	return g.Wait()
}

// holdOld puts all waiting messages on hold, after an SMS with the skipped ID id has proved
// that the state is an old copy. If this node loses leadership before the commit, the next
// leader's check finds the same SMS.
func (o *Outcomes) holdOld(ctx context.Context, id store.AttemptID) {
	o.check.holding.Store(true)
	defer o.check.holding.Store(false)
	o.node.Log.ErrorContext(ctx, "the state is an old copy: the API knows a later call; waiting messages are looked up "+
		"before they are sent, and messages accepted after the copy are lost", "attempt", uint64(id))
	_, _ = o.node.Commit(ctx, &store.Hold{Attempt: id}) // fails only when ctx has ended
}

// sampleWaiting chooses due messages that were accepted before this process started. It takes
// the same number from each queue. Each account has one queue per priority level. One more
// queue holds the messages whose outcome is unknown.
func (o *Outcomes) sampleWaiting() (sample []store.DueItem, err error) {
	type queue struct {
		action  store.Action
		account string
	}
	queues := []queue{{action: store.ActionResolve}}
	for _, a := range []store.Action{store.ActionUrgent, store.ActionPrefer, store.ActionSend} {
		for _, due := range o.node.Store.DueAccounts(a) {
			queues = append(queues, queue{a, due.Account})
		}
	}
	queues = spread(queues, checkQueues)
	until := o.node.Clock().Add(time.Minute).UnixMilli() // Messages whose API call was interrupted by the leader change become due a little later. The extra minute includes them.
	for _, q := range queues {
		items, _, err := o.node.Store.DueOf(q.action, q.account, store.DueCursor{}, until, checkDepth/len(queues))
		if err != nil {
			return nil, err
		}
		items = slices.DeleteFunc(items, func(it store.DueItem) bool { return it.Status.Held || it.Status.AcceptedAt >= o.check.started })
		sample = append(sample, spread(items, max(1, checkSample/len(queues)))...)
	}
	return sample, nil
}

// spread chooses a sample of n elements from a queue. Half of them come from the front, because
// an earlier process would have sent those messages first. The others are evenly spaced over
// the rest, because the front messages may have been held back, for example by a pause.
func spread[T any](list []T, n int) []T {
	if len(list) <= n {
		return list
	}
	front := (n + 1) / 2
	chosen, rest := slices.Clone(list[:front]), list[front:]
	for i := 1; i <= n-front; i++ {
		chosen = append(chosen, rest[i*len(rest)/(n-front)-1])
	}
	return chosen
}
