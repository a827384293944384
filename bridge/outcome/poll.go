package outcome

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// These constants control the polling of sent messages that have no delivery report.
const (
	minPollBackoff = time.Minute
	maxPollBackoff = time.Hour
	pollAgeDivisor = 8              // backoff after a failed query = message age / pollAgeDivisor
	maxGroupSize   = 100            // maximum number of messages per query
	queryWindow    = time.Second    // burst size of a route's queries = rate limit * queryWindow
	queryDay       = 24 * time.Hour // period that one query covers, a calendar day in UTC+8
)

// pollAfter lists when to query the provider about a message without a delivery report. Each
// age is measured from the attempt, which is the API call that sent the message. Most delivery
// reports arrive within a minute. If the provider is not configured to push reports, polling is
// the only way to learn the result.
var pollAfter = [...]struct {
	age   time.Duration
	label string // metric label
}{
	{2 * time.Minute, "2m"}, {10 * time.Minute, "10m"}, {time.Hour, "1h"}, {6 * time.Hour, "6h"}, {24 * time.Hour, "24h"},
	{48 * time.Hour, "48h"}, {reportWithin, "72h"}, // at this age, the message gets the final state "unknown"
}

// NextPoll returns how long to wait until the next query about an attempt of this age.
func NextPoll(age time.Duration) time.Duration {
	for _, after := range pollAfter {
		if after.age > age {
			return after.age - age
		}
	}
	return 0
}

// retryPoll returns how long to wait after a query that failed.
func retryPoll(age time.Duration) time.Duration {
	return min(max(age/pollAgeDivisor, minPollBackoff), maxPollBackoff)
}

// The type unreported describes a sent message that has no delivery report.
type unreported struct {
	*store.DueItem
	attempt *store.Attempt
	early   bool // its first regular poll is not due yet
	age     time.Duration
	waited  time.Duration // the age, without the time during which the cluster was down
}

// Messages with the same queryKey share one query.
type queryKey struct {
	route, phone string
	day          int64
	single       store.Number // a message that cannot share a query, or 0
}

// A pollGroup holds the messages of one query.
type pollGroup struct {
	queryKey
	policy   *policy.Policy
	messages []unreported
	// canSlowDown is true if the route's rate could still be lowered when the query was planned.
	canSlowDown bool
}

func (g *pollGroup) qps() int { return queryQPS(g.policy, g.route) }

// addToGroup adds a message to its query group. A message that has waited too long gets the
// final state "unknown" instead.
func (p *poller) addToGroup(r *pollRound, u *unreported) {
	if _, busy := p.outcomes.asking.Load(u.Number); busy {
		return
	}
	if u.waited >= reportWithin {
		p.endUnknown(&r.findings, u)
		return
	}
	a := u.attempt
	key := queryKey{route: a.Route, phone: u.Message.Phone, day: (a.Begun + policy.ChinaOffsetMillis) / queryDay.Milliseconds()}
	if a.Route == configs.RouteDryRun || p.outcomes.querierOf(a.Route) != nil || p.outcomes.callTime(a).IsZero() {
		// This message needs its own query. Either its send date is unknown, or its provider
		// cannot list all SMS of a day.
		key.single = u.Number
	}
	g := r.groups[key]
	if g == nil {
		g = &pollGroup{queryKey: key, policy: r.policy}
		g.canSlowDown = p.outcomes.queries.rate(g.route, g.qps()) > minSlowedQPS
		r.groups[key] = g
		r.order = append(r.order, g)
	}
	if len(g.messages) < maxGroupSize {
		g.messages = append(g.messages, *u)
	}
}

// endUnknown gives a message the final state "unknown".
func (p *poller) endUnknown(f *findings, u *unreported) {
	p.outcomes.metrics.unreported(reportWithin)
	f.ending = append(f.ending, store.CloseItem{
		Number: u.Number, Revision: u.Status.Revision, Ending: store.EndUnknown, Err: errcode.Uncertain})
}

// askGroup makes one query and decides the next step for each message of the group.
func (p *poller) askGroup(ctx context.Context, g *pollGroup, f *findings) error {
	var group []unreported
	for _, u := range g.messages {
		stale, err := p.outcomes.isStale(u.DueItem)
		if err != nil {
			return err
		}
		askedMeanwhile := u.early && !p.askedEarly.isDue(&u)
		if !stale && !askedMeanwhile {
			group = append(group, u)
		}
	}
	if len(group) == 0 {
		return nil
	}
	began := p.outcomes.node.Steady()
	found, err := p.find(ctx, g.policy, g.queryKey, group)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	p.outcomes.queries.noteResult(g.route, err, p.outcomes.node.Steady().Sub(began))
	if err != nil && g.canSlowDown && p.blamesRate(g, err) {
		return nil // The route's rate was too high, so the messages stay due without a backoff.
	}
	if err != nil && !errors.Is(err, provider.ErrCannotAsk) {
		p.outcomes.node.Log.InfoContext(ctx, "cannot query messages without a report", "route", g.route, "count", len(group), "err", err)
	}
	for i := range group {
		p.decide(f, &group[i], found[group[i].attempt.OutID], err)
	}
	return nil
}

// blamesRate reports whether a query has probably failed because of a rate limit. A gateway may
// throttle with any error, so each failure counts while failures have lowered the route's rate.
func (p *poller) blamesRate(g *pollGroup, err error) bool {
	if errors.Is(err, provider.ErrCannotAsk) {
		return false
	}
	var rejection interface{ Throttled() bool }
	throttled := errors.As(err, &rejection) && rejection.Throttled()
	slowed := p.outcomes.queries.rate(g.route, g.qps()) < g.qps()
	return throttled || slowed
}

// find queries the provider about the attempts of a group. The results are keyed by OutId, the
// id that the bridge gives to each attempt. An attempt that the provider does not know maps to
// the zero value.
func (p *poller) find(ctx context.Context, pol *policy.Policy, key queryKey, group []unreported) (map[string]provider.Found, error) {
	first, last := group[0].attempt.Begun, group[0].attempt.Begun
	if len(group) == 1 {
		a := group[0].attempt
		if q := p.outcomes.querierOf(a.Route); q != nil {
			found, err := q.Query(ctx, newQuery(pol, a, &group[0].Message, p.outcomes.callTime(a)))
			return map[string]provider.Found{a.OutID: found}, err
		}
		found, err := p.outcomes.findAttempt(ctx, pol, a, key.phone)
		return map[string]provider.Found{a.OutID: found}, err
	}
	for i := range group {
		first, last = min(first, group[i].attempt.Begun), max(last, group[i].attempt.Begun)
	}
	sent, err := p.outcomes.sender.Sent(ctx, key.route, key.phone, store.FromMillis(first), store.FromMillis(last))
	found := make(map[string]provider.Found, len(group))
	for i := range sent {
		if sent[i].OutID != "" {
			found[sent[i].OutID] = sent[i].Found
		}
	}
	for i := 0; i < len(group) && err == nil; i++ {
		if a := group[i].attempt; !found[a.OutID].Known {
			found[a.OutID], err = p.outcomes.findAmong(ctx, pol, a, key.phone, sent)
		}
	}
	return found, err
}

// decide records the next step for a message after a query. The provider has already accepted
// the message, so it is never resent, even if the query found nothing.
func (p *poller) decide(f *findings, u *unreported, found provider.Found, err error) {
	item := store.FoundItem{Number: u.Number, Revision: u.Status.Revision}
	wait := NextPoll(u.age)
	if err == nil && found.Final {
		p.outcomes.sources.noteAnswer(u.attempt.Route)
	}
	if u.early {
		p.askedEarly.note(u)
	}
	switch {
	case u.early && err == nil && found.Final:
		p.outcomes.metrics.polled(pollEnded)
		f.reports = append(f.reports, reportFound(u.DueItem, u.attempt, found))
		return
	case u.early: // Any other answer proves nothing so soon, and leaves the regular polls as they are.
		return
	case errors.Is(err, provider.ErrCannotAsk): // the route cannot be queried, so wait for a delivery report
		wait = reportWithin - u.waited
	case err != nil:
		p.outcomes.metrics.polled(pollFailed)
		wait = min(NextPoll(u.waited), retryPoll(u.waited))
	case found.Final:
		p.outcomes.metrics.polled(pollEnded)
		p.outcomes.metrics.unreported(u.age)
		f.reports = append(f.reports, reportFound(u.DueItem, u.attempt, found))
		return
	case u.age >= reportWithin:
		p.endUnknown(f, u)
		return
	case found.Known:
		p.outcomes.metrics.polled(pollWaiting)
		p.outcomes.metrics.unreported(u.age)
	default:
		p.outcomes.metrics.polled(pollUnknown)
		p.outcomes.metrics.unreported(u.age)
	}
	item.DueAt = p.outcomes.node.Now().Add(wait).UnixMilli()
	f.found = append(f.found, item)
}
