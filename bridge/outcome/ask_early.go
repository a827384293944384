package outcome

import (
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

const (
	// spaceReports is a namespace in the store's registry. It maps a route to ReportsAsked, or to
	// ReportsPushed and a time. A push can reach any node, so the leader's memory would not do.
	spaceReports = "reports"
	renewPushed  = time.Hour       // age at which the next push renews the record
	trustPushed  = 2 * renewPushed // age at which the record no longer promises pushes
)

// askEarlyAfter lists the ages at which a message is queried before its first regular poll, if
// its route gets no pushed reports.
var askEarlyAfter = [...]time.Duration{10 * time.Second, 30 * time.Second, time.Minute}

// reportSources remembers how the reports of each route arrive.
type reportSources struct {
	node    *state.Node
	writing sync.Map // the routes whose record is being written
}

// ReportSources returns ReportsPushed or ReportsAsked for each route that has had a result.
func (o *Outcomes) ReportSources() map[string]string {
	sources := map[string]string{}
	for route := range o.policy.Load().Routes {
		if r, ok := o.node.Store.Record(spaceReports, route); ok {
			sources[route], _, _ = strings.Cut(string(r.Value), " ")
		}
	}
	return sources
}

func (s *reportSources) pushedWithin(route string, d time.Duration) bool {
	r, ok := s.node.Store.Record(spaceReports, route)
	return ok && string(r.Value) != operator.ReportsAsked && s.node.Clock().Sub(store.FromMillis(r.At)) < d
}

func (s *reportSources) notePush(route string) {
	if !s.pushedWithin(route, renewPushed) {
		// The store keeps the time of an unchanged record, so the value must change.
		s.write(route, operator.ReportsPushed+" "+s.node.Clock().UTC().Format(time.RFC3339))
	}
}

// noteAnswer records that a query found a result. One lost report among pushed ones changes nothing.
func (s *reportSources) noteAnswer(route string) {
	r, _ := s.node.Store.Record(spaceReports, route)
	if route != configs.RouteDryRun && string(r.Value) != operator.ReportsAsked && !s.pushedWithin(route, trustPushed) {
		s.write(route, operator.ReportsAsked)
	}
}

// write commits a record in the background, because a provider waits for the answer to its push.
func (s *reportSources) write(route, value string) {
	if _, busy := s.writing.LoadOrStore(route, true); busy {
		return
	}
	s.node.Go(func(ctx context.Context) {
		defer s.writing.Delete(route)
		// After an error, the next report tries again.
		if _, err := s.node.PutRecord(ctx, store.PutItem{Space: spaceReports, Key: route, Value: []byte(value)}); err == nil {
			_ = s.node.CatchUp(ctx)
		}
	})
}

// needsAsking reports whether a route's messages are queried early.
func (s *reportSources) needsAsking(r *policy.Route) bool {
	return r != nil && r.Kind != configs.KindSMPP && r.Name != configs.RouteDryRun && !s.pushedWithin(r.Name, trustPushed)
}

// An earlyQuery is the latest early query about a message.
type earlyQuery struct {
	age   time.Duration // the message's age at that query
	dueAt int64         // the time of its first regular poll
}

// earlyQueries remembers the early queries, which the store does not record. A new leader repeats
// at most one for each message.
type earlyQueries struct {
	mu     sync.Mutex
	latest map[store.Number]earlyQuery // guarded by mu
}

func (e *earlyQueries) note(u *unreported) {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.latest[u.Number] = earlyQuery{u.age, u.DueAt}
}

// isDue reports whether a message has reached an age of askEarlyAfter since its last query.
func (e *earlyQueries) isDue(u *unreported) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	askedAt := e.latest[u.Number].age
	for _, after := range askEarlyAfter {
		if askedAt < after && after <= u.age {
			return u.age < pollAfter[0].age
		}
	}
	return false
}

// forgetOverdue drops the messages whose regular polls have begun.
func (e *earlyQueries) forgetOverdue(now time.Time) {
	e.mu.Lock()
	defer e.mu.Unlock()
	maps.DeleteFunc(e.latest, func(_ store.Number, q earlyQuery) bool { return q.dueAt < now.UnixMilli() })
}
