package outcome

import (
	"errors"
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
)

// errUnresponsive means that a query was skipped because the route has not answered recently.
var errUnresponsive = errors.New("the route does not answer queries")

// A queryBudget limits the status queries per second on each route. Queries about API calls
// with an unknown outcome are always allowed, but count against the limit. Polls for missing
// delivery reports can use only the remaining capacity. A queryBudget also tracks unresponsive
// routes.
type queryBudget struct {
	steady func() time.Time

	mu      sync.Mutex
	buckets map[string]*queryBucket // by route name, guarded by mu
}

type queryBucket struct {
	left float64
	at   time.Time // time of the last refill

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
	b := q.fill(route, qps)
	b.left = max(b.left-1, -float64(qps)) // limit the deficit, so that one second of refill clears it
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
	if err == nil || errors.Is(err, provider.ErrCannotAsk) || took < slowQuery {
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
		b = &queryBucket{left: float64(qps) * queryWindow.Seconds(), at: now}
		q.buckets[route] = b
	}
	b.left = min(b.left+float64(qps)*now.Sub(b.at).Seconds(), float64(qps)*queryWindow.Seconds())
	b.at = now
	return b
}

// queryQPS returns how many queries per second a route may make. If the route was removed from
// the policy, the result is defaultQueryQPS.
func queryQPS(p *policy.Policy, route string) int {
	if r := p.Routes[route]; r != nil && r.QueryQPS > 0 {
		return r.QueryQPS
	}
	return defaultQueryQPS
}

// defaultQueryQPS is the default of a route's query_qps.
const defaultQueryQPS = 20
