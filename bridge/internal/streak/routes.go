package streak

import (
	"slices"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	reportWithin = 15 * time.Minute
	// showUnreportedFor begins with the last call. It leaves an alert the time to fire.
	showUnreportedFor = 2 * reportWithin
)

// The type "routes" holds the latest calls of this node.
type routes struct {
	mu         sync.Mutex // guards all fields
	failing    map[string]*failedCalls
	unreported []sentPhone // the first different phones since the last report
	lastSent   int64
	lastReport int64
}

type failedCalls struct {
	phones  distinct
	inARow  int
	queries int   // without an answer, since the row began or a query was answered
	last    int64 // time of the last call or query in that row
}

type sentPhone struct {
	hash Hash
	at   int64
}

// Called counts a call that has taken the given time. One phone stands for all of its messages, so
// that a lost answer is one failure.
func (c *Counts) Called(route string, phones []string, answer *provider.Answer, took time.Duration) {
	r, now := &c.routes, c.node.Now().UnixMilli()
	r.mu.Lock()
	defer r.mu.Unlock()
	if answer.Kind == store.OutcomeRetry || answer.Kind == store.OutcomeUncertain {
		r.addFailure(route, c.Hash(phones[0]), answer, now)
		return
	}
	if calls := r.failing[route]; calls != nil {
		calls.inARow, calls.queries = 0, 0
	}
	overtaken := r.lastReport >= now-took.Milliseconds() // A report can come before the answer.
	if answer.Kind != store.OutcomeAccepted || route == configs.RouteDryRun || overtaken {
		return
	}
	r.lastSent = now
	for _, phone := range phones {
		r.addUnreported(c.Hash(phone), now)
	}
}

func (r *routes) addFailure(route string, phone Hash, answer *provider.Answer, at int64) {
	calls := r.failing[route]
	if calls == nil {
		calls = new(failedCalls)
		r.failing[route] = calls
	}
	calls.phones.add(phone, at)
	// Other retries are about the cloud account, which has its own alert, or about one message.
	if answer.Outage || answer.Throttled || answer.Kind == store.OutcomeUncertain {
		calls.inARow, calls.last = min(calls.inARow+1, maxRefusals), at
	}
}

// Queried lets the status queries without an answer prolong a row of failed calls. The messages of an
// uncertain call wait for such an answer, so a quiet site may make no further call.
func (c *Counts) Queried(route string, answered bool) {
	r := &c.routes
	r.mu.Lock()
	defer r.mu.Unlock()
	switch calls := r.failing[route]; {
	case calls == nil || calls.inARow == 0:
	case answered:
		calls.queries = 0
	default:
		calls.queries, calls.last = calls.queries+1, c.node.Now().UnixMilli()
	}
}

func (r *routes) addUnreported(phone Hash, at int64) {
	if len(r.unreported) < maxDistinct && !slices.ContainsFunc(r.unreported, func(p sentPhone) bool { return p.hash == phone }) {
		r.unreported = append(r.unreported, sentPhone{phone, at})
	}
}

// StoppedCalling ends the rows of failed calls, because this node will not see the next leader's successes.
func (c *Counts) StoppedCalling() {
	c.routes.mu.Lock()
	defer c.routes.mu.Unlock()
	for _, calls := range c.routes.failing {
		calls.inARow, calls.queries = 0, 0
	}
}

// reported counts a report that has matched a message, on whichever node it arrived.
func (c *Counts) reported(route string) {
	if route == configs.RouteDryRun {
		return
	}
	r, now := &c.routes, c.node.Now().UnixMilli()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.unreported, r.lastReport = r.unreported[:0], now
}

func (c *Counts) routeMetrics() (list []prometheus.Metric) {
	r, now := &c.routes, c.node.Now().UnixMilli()
	r.mu.Lock()
	defer r.mu.Unlock()
	for route, calls := range r.failing {
		if phones, shown := calls.phones.count(now); shown {
			list = append(list, gauge(c.failedPhones, phones, route))
		}
		if calls.inARow > 0 && !olderThan(showRowFor, calls.last, now) {
			list = append(list, gauge(c.failedCalls, float64(min(calls.inARow+calls.queries, maxRefusals)), route))
		}
	}
	overdue := 0.0
	for _, p := range r.unreported {
		if olderThan(reportWithin, p.at, now) && !olderThan(showUnreportedFor, r.lastSent, now) {
			overdue++
		}
	}
	return append(list, gauge(c.unreported, overdue))
}
