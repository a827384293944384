package quality

import (
	"context"
	"slices"
	"strconv"
	"time"

	"smppbridge/bridge/journal"
)

const (
	period      = 10 * time.Minute
	periodCount = 36              // number of periods that are kept
	reportWait  = 3 * time.Minute // wait for delivery reports after the end of a period
	maxRead     = 100_000         // limit on the messages read per period (see meter.read)
	maxScopes   = 500             // maximum number of scopes (pairs of template and carrier) per account
)

// A Counter returns message statistics. *journal.Journal implements it.
type Counter interface {
	Count(context.Context, journal.CountQuery) (journal.Counts, error)
}

// A meter caches the delivery statistics of recent periods. It reads each period only once from
// the journal (the message history).
type meter struct {
	journal  Counter // nil if the journal is disabled
	accounts []string
	end      time.Time                    // end of the newest period that was read
	results  map[Scope]map[string]*series // indexed by scope and then by route name
}

// advance reads the finished periods that are not cached yet. The account names must be sorted.
func (m *meter) advance(ctx context.Context, accounts []string, now time.Time) error {
	end := now.Add(-reportWait).Truncate(time.Minute)
	oldest := end.Add(-periodCount * period)
	if !slices.Equal(accounts, m.accounts) || m.end.Before(oldest) || m.end.After(end) {
		m.accounts, m.end, m.results = accounts, oldest, map[Scope]map[string]*series{}
	}
	for len(accounts) > 0 && m.journal != nil && !m.end.Add(period).After(end) {
		groups, err := m.read(ctx, journal.Filter{Since: m.end, Before: m.end.Add(period)})
		if err != nil {
			return err
		}
		m.addPeriod(groups)
	}
	return nil
}

// read counts the messages of a period with two queries. The first query is cheap and returns
// only the total of each minute. The second query groups the messages by account, template,
// carrier, route and delivery time. That query is expensive, so it skips the oldest minutes
// until at most maxRead messages remain. The last minute is never skipped.
func (m *meter) read(ctx context.Context, f journal.Filter) ([]journal.Group, error) {
	minutes, err := m.journal.Count(ctx, journal.CountQuery{Filter: f, By: []string{"minute"}})
	if err != nil || minutes.Total.Accepted == 0 {
		return nil, err
	}
	for rest, total := minutes.Groups, minutes.Total.Accepted; total > maxRead && len(rest) > 1; rest = rest[1:] {
		total -= rest[0].Accepted
		if f.Since, err = time.Parse("2006-01-02 15:04 -07", rest[1].Key["minute"]+" +08"); err != nil {
			return nil, err
		}
	}
	if f.FirstTries = true; len(m.accounts) == 1 {
		f.Account = m.accounts[0]
	}
	counts, err := m.journal.Count(ctx, journal.CountQuery{Filter: f, By: []string{"account", "template", "carrier", "route", "within"}})
	return counts.Groups, err
}

// addPeriod drops the oldest period and adds a new one. The argument is the result of
// meter.read for the new period.
func (m *meter) addPeriod(groups []journal.Group) {
	m.end = m.end.Add(period)
	scopes := m.dropOldest()
	for _, g := range groups {
		scope, route := Scope{g.Key["account"], g.Key["template"], g.Key["carrier"]}, g.Key["route"]
		if _, wanted := slices.BinarySearch(m.accounts, scope.Account); !wanted || route == "" {
			continue
		}
		if m.results[scope] == nil {
			if scopes[scope.Account]++; scopes[scope.Account] > maxScopes {
				continue
			}
			m.results[scope] = map[string]*series{}
		}
		if m.results[scope][route] == nil {
			m.results[scope][route] = new(series)
		}
		m.results[scope][route][0].add(g)
	}
}

// dropOldest discards the oldest period and deletes the scopes that become empty. It returns
// the number of scopes that each account still has.
func (m *meter) dropOldest() map[string]int {
	scopes := map[string]int{}
	for scope, routes := range m.results {
		for route, s := range routes {
			copy(s[1:], s[:])
			if s[0] = (tally{}); *s == (series{}) {
				delete(routes, route)
			}
		}
		if len(routes) == 0 {
			delete(m.results, scope)
		} else {
			scopes[scope.Account]++
		}
	}
	return scopes
}

func (t *tally) add(g journal.Group) {
	t.delivered += g.Delivered
	t.failed += g.Failed
	t.unreported += g.Accepted - g.Delivered - g.Failed - g.Cancelled
	t.seconds += g.Seconds
	within, err := strconv.Atoi(g.Key["within"])
	for i, limit := range journal.TimeLimits {
		if err == nil && within <= limit {
			t.inTime[i] += g.Delivered
		}
	}
}
