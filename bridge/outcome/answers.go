package outcome

import (
	"context"
	"maps"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

const (
	answersKept = 10 * time.Minute // several times the usual interval between two queries
	askWithin   = 2 * time.Second  // time limit of AskNow
	askParallel = 64
)

// queryAnswers holds what the provider has answered about uncertain messages. A new leader starts
// without it, which only delays a resend by one query.
type queryAnswers struct {
	mu     sync.Mutex
	all    map[store.Number]queryAnswer // guarded by mu
	pruned time.Time                    // guarded by mu
}

type queryAnswer struct {
	attempt     store.AttemptID
	first, last time.Time // when the first and the latest answered query began
	listed      bool      // whether any query found the call
	mayBeListed bool      // whether any query found a fitting row without an OutId
}

// recall records an answered query, and adds the earlier queries about the same attempt to k.
func (q *queryAnswers) recall(it *store.DueItem, k *facts, now time.Time) {
	if k.accepted || k.listing != listed && k.listing != notListed {
		return
	}
	q.mu.Lock()
	defer q.mu.Unlock()
	if now.Sub(q.pruned) > answersKept {
		maps.DeleteFunc(q.all, func(_ store.Number, a queryAnswer) bool { return now.Sub(a.last) > answersKept })
		q.pruned = now
	}
	a, ok := q.all[it.Number]
	if !ok || a.attempt != it.Status.Attempt {
		a = queryAnswer{attempt: it.Status.Attempt, first: now}
	}
	a.last = now
	a.listed = a.listed || k.listing == listed
	a.mayBeListed = a.mayBeListed || k.mayBeListed
	q.all[it.Number] = a
	k.listedBefore, k.mayBeListed, k.missingFor = a.listed, a.mayBeListed, a.last.Sub(a.first)
}

// Executed reports whether a delivery report or a query has shown that the provider executed an
// API call. n is one message of the call. Only the leader knows of all queries.
func (o *Outcomes) Executed(id store.AttemptID, n store.Number) bool {
	o.answers.mu.Lock()
	a := o.answers.all[n]
	o.answers.mu.Unlock()
	if a.attempt == id && a.listed {
		return true
	}
	_, s, err := o.node.Store.Lookup(n)
	return err == nil && s.Attempt == id && s.Booked
}

// AskNow queries the provider once about messages without a delivery report. It commits the final
// results that arrive within two seconds, and returns the messages that got one.
func (o *Outcomes) AskNow(ctx context.Context, pol *policy.Policy, numbers []store.Number) (map[store.Number]bool, error) {
	asking, cancel := context.WithTimeout(ctx, askWithin)
	defer cancel()
	f, ended := findings{policy: pol}, make(map[store.Number]bool)
	var mu sync.Mutex // guards f and ended
	var g errgroup.Group
	g.SetLimit(askParallel)
	for _, n := range numbers {
		g.Go(func() error {
			m, status, err := o.node.Store.Lookup(n)
			if err != nil || asking.Err() != nil {
				return err
			}
			a, err := o.node.Store.Attempt(status.Attempt)
			if err != nil {
				return err
			}
			if found, err := o.ask(asking, pol, &a, &m); err == nil && found.Final {
				mu.Lock()
				defer mu.Unlock()
				f.reports, ended[n] = append(f.reports, reportFound(&store.DueItem{Number: n, Message: m, Status: status}, &a, found)), true
			}
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return nil, err
	}
	return ended, o.commitFindings(ctx, &f)
}
