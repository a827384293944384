package outcome

import (
	"errors"
	"math"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
)

const (
	// Slow status queries on one route delay the queries on other routes. So after
	// maxUnanswered unanswered queries in a row, a route gets no queries for skipPeriod.
	// skipPeriod is shorter than queryRetry, so the pause ends before a failed query is
	// retried.
	maxUnanswered = findParallel
	skipPeriod    = queryRetry / 2

	// A failed query counts as unanswered if it took at least slowQuery. Faster failures are
	// not counted, because they do not delay other queries.
	slowQuery = time.Second

	// probeQPS is the rate of polls after a skipPeriod, until the route answers again.
	probeQPS = 1

	// A provider may allow fewer queries than query_qps. After maxFailures failed queries in a row, the
	// route's rate is halved for slowPeriod, at most once per queryWindow and not below minSlowedQPS.
	maxFailures  = 8
	slowPeriod   = time.Minute
	minSlowedQPS = 20

	urgentShare = 0.5 // the part of a route's rate for which urgent messages have priority
)

// errUnresponsive means that a query was skipped because the route has not answered recently.
var errUnresponsive = errors.New("the route does not answer queries")

// A queryBudget limits the status queries per second on each route. Queries about API calls
// with an unknown outcome are always allowed, but count against the limit. Polls for missing
// delivery reports can use only the remaining capacity, except for the early queries of urgent
// messages. A queryBudget also tracks unresponsive routes.
type queryBudget struct {
	steady func() time.Time

	mu      sync.Mutex
	buckets map[string]*queryBucket // by route name, guarded by mu
}

type queryBucket struct {
	qps        int // the route's query_qps
	left       float64
	urgentLeft float64   // what remains of urgentShare
	at         time.Time // time of the last refill

	failures  int       // number of failed queries in a row
	failedAt  time.Time // when the latest one failed
	slowedQPS int       // the lowered rate
	slowedAt  time.Time // when the rate was last lowered

	unanswered int       // number of unanswered queries in a row
	skipUntil  time.Time // the route is skipped until this time
}

func newQueries(steady func() time.Time) *queryBudget {
	return &queryBudget{steady: steady, buckets: make(map[string]*queryBucket)}
}

// take removes one query from a route's budget. It reports false if the budget is empty.
func (q *queryBudget) take(route string, qps int) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := q.fill(route, qps)
	if b.left < 1 {
		return false
	}
	b.left--
	return true
}

// spend removes one query from a route's budget, even if the budget becomes negative.
func (q *queryBudget) spend(route string, qps int) {
	q.mu.Lock()
	defer q.mu.Unlock()
	q.fill(route, qps).spend()
}

// takeUrgent is like take, but also needs room in urgentShare. An early query may overdraw the
// budget, so that no other queries delay it.
func (q *queryBudget) takeUrgent(route string, qps int, early bool) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := q.fill(route, qps)
	affordable := early || b.left >= 1
	if b.urgentLeft < 1 || !affordable {
		return false
	}
	b.urgentLeft--
	b.spend()
	return true
}

// rate returns the queries per second that a route may make now.
func (q *queryBudget) rate(route string, qps int) int {
	q.mu.Lock()
	defer q.mu.Unlock()
	return q.fill(route, qps).rate(q.steady())
}

// responsive reports whether a route may be queried. It returns false while the route is
// skipped because of unanswered queries.
func (q *queryBudget) responsive(route string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := q.buckets[route]
	return b == nil || !q.steady().Before(b.skipUntil)
}

// hangs reports whether the latest maxUnanswered queries of a route got no answer.
func (q *queryBudget) hangs(route string) bool {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := q.buckets[route]
	return b != nil && b.unanswered >= maxUnanswered
}

// noteResult records the result and duration of a query. The caller must have called q.take or
// q.spend.
func (q *queryBudget) noteResult(route string, err error, took time.Duration) {
	q.mu.Lock()
	defer q.mu.Unlock()
	b := q.buckets[route]
	failed := err != nil && !errors.Is(err, provider.ErrCannotAsk)
	if failed {
		b.noteFailure(q.steady())
	} else {
		b.failures = 0
	}
	if !failed || took < slowQuery {
		b.unanswered, b.skipUntil = 0, time.Time{}
		return
	}
	if b.unanswered++; b.unanswered >= maxUnanswered {
		b.skipUntil = q.steady().Add(skipPeriod)
	}
}

// fill refills and returns a route's token bucket. The bucket holds at most the tokens of one
// queryWindow. The caller must hold q.mu.
func (q *queryBudget) fill(route string, qps int) *queryBucket {
	now := q.steady()
	b := q.buckets[route]
	if b == nil {
		b = &queryBucket{at: now.Add(-time.Hour)} // It starts full.
		q.buckets[route] = b
	}
	b.qps = qps
	rate := float64(b.rate(now))
	b.left = refilled(b.left, rate, now.Sub(b.at))
	b.urgentLeft = refilled(b.urgentLeft, rate*urgentShare, now.Sub(b.at))
	b.at = now
	return b
}

func refilled(tokens, rate float64, elapsed time.Duration) float64 {
	capacity := math.Ceil(rate * queryWindow.Seconds())
	return min(tokens+rate*elapsed.Seconds(), capacity)
}

func (b *queryBucket) spend() {
	b.left = max(b.left-1, -float64(b.rate(b.at))) // limit the deficit, so that one second of refill clears it
}

func (b *queryBucket) rate(now time.Time) int {
	switch {
	case b.unanswered >= maxUnanswered:
		return probeQPS
	case now.Before(b.slowedAt.Add(slowPeriod)):
		return min(b.slowedQPS, b.qps)
	}
	return b.qps
}

func (b *queryBucket) noteFailure(now time.Time) {
	if now.Sub(b.failedAt) >= slowPeriod {
		b.failures = 0 // Failures that are so far apart say nothing about the rate.
	}
	b.failedAt = now
	b.failures++
	justSlowed := now.Before(b.slowedAt.Add(queryWindow))
	if b.failures >= maxFailures && !justSlowed {
		b.slowedQPS = max(b.rate(now)/2, minSlowedQPS)
		b.slowedAt = now
	}
}

// queryQPS returns how many queries per second a route may make. If the route was removed from
// the policy, the result is defaultQueryQPS.
func queryQPS(p *policy.Policy, route string) int {
	if r := p.Routes[route]; r != nil && r.QueryQPS > 0 {
		return r.QueryQPS
	}
	return defaultQueryQPS
}

// defaultQueryQPS is the lowest default of a route's query_qps.
const defaultQueryQPS = 20
