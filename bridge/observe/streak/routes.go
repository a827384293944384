package streak

import (
	"sync"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// The type "routes" holds the latest calls of this node.
type routes struct {
	mu      sync.Mutex // guards failing
	failing map[string]*failedCalls
}

type failedCalls struct {
	phones  distinct
	inARow  int
	queries int   // without an answer, since the row began or a query was answered
	last    int64 // time of the last call or query in that row
}

// Called counts a call. One phone stands for all of its messages, so that a lost answer is one failure.
func (c *Counts) Called(route, phone string, answer *provider.Answer) {
	r, now := &c.routes, c.node.Now().UnixMilli()
	r.mu.Lock()
	defer r.mu.Unlock()
	if answer.Kind == store.OutcomeRetry || answer.Kind == store.OutcomeUncertain {
		r.addFailure(route, c.Hash(phone), answer, now)
		return
	}
	if calls := r.failing[route]; calls != nil {
		calls.inARow, calls.queries = 0, 0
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

// StoppedCalling ends the rows of failed calls, because this node will not see the next leader's successes.
func (c *Counts) StoppedCalling() {
	c.reports.stopCalling()
	c.routes.mu.Lock()
	defer c.routes.mu.Unlock()
	for _, calls := range c.routes.failing {
		calls.inARow, calls.queries = 0, 0
	}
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
	return list
}
