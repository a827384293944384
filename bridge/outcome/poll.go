package outcome

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

// These constants control the polling of sent messages that have no delivery report.
const (
	pollEvery      = time.Second
	pollPage       = 256 // messages per page (see pollOnce)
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

// A poller queries the provider about messages that have no delivery report. When a message
// reaches the age reportWithin, the poller gives up and sets the final state "unknown".
type poller struct {
	outcomes *Outcomes
	pool     *queryPool
	cursor   store.DueCursor // where the next pollOnce starts its second page

	earlyCursor store.DueCursor // where the next askEarly starts
	askedEarly  map[store.Number]earlyQuery
}

func newPoller(o *Outcomes) *poller {
	return &poller{outcomes: o, pool: newQueryPool(o), askedEarly: make(map[store.Number]earlyQuery)}
}

// poll runs a poller while this node is the leader.
func (o *Outcomes) poll(ctx context.Context) error {
	p := newPoller(o)
	defer p.pool.wait()
	return state.Every(ctx, pollEvery, nil, func() {
		if err := errors.Join(p.pollOnce(ctx), p.askEarly(ctx)); err != nil && ctx.Err() == nil {
			o.node.Log.WarnContext(ctx, "cannot poll for missing delivery reports", "err", err)
		}
	})
}

// The type unreported describes a sent message that has no delivery report.
type unreported struct {
	store.DueItem
	attempt store.Attempt
	age     time.Duration
	waited  time.Duration // the age, without the time during which the cluster was down
}

// Messages with the same queryKey share one query.
type queryKey struct {
	route, phone string
	day          int64
	single       store.Number // a message that cannot share a query, or 0
}

// A pollRound holds the messages of one call of pollOnce.
type pollRound struct {
	findings            // the messages that end without a query
	order    []queryKey // keys of the groups, longest-waiting first
	groups   map[queryKey][]unreported
	early    bool // the round of askEarly
}

// pollOnce polls two pages of due messages. The first page always holds the oldest messages.
// Those messages can get stuck if their route has reached its query limit. The second page
// keeps them from blocking other routes: it moves forward in each round, and cycles through the
// remaining messages.
func (p *poller) pollOnce(ctx context.Context) error {
	pol, ok := p.outcomes.policy.LoadLatest()
	if !ok {
		return nil
	}
	now := p.outcomes.node.Clock().UnixMilli()
	r := &pollRound{findings: findings{policy: pol}, groups: make(map[queryKey][]unreported)}
	items, end, err := p.outcomes.node.Store.DueOf(store.ActionReport, "", store.DueCursor{}, now, pollPage)
	if err != nil || len(items) == 0 {
		return err
	}
	if len(items) == pollPage {
		if p.cursor.At < end.At || p.cursor.At == end.At && p.cursor.Number < end.Number {
			p.cursor = end
		}
		more, place, err := p.outcomes.node.Store.DueOf(store.ActionReport, "", p.cursor, now, pollPage)
		if err != nil {
			return err
		}
		if p.cursor = place; len(more) < pollPage {
			p.cursor = store.DueCursor{}
		}
		items = append(items, more...)
	}
	for i := range items {
		u, err := p.describe(&items[i])
		if err != nil {
			return err
		}
		p.addToGroup(r, &u)
	}
	return p.askGroups(ctx, r)
}

func (p *poller) describe(it *store.DueItem) (unreported, error) {
	a, err := p.outcomes.node.Store.Attempt(it.Status.Attempt)
	if err != nil {
		return unreported{}, fmt.Errorf("attempt %d of message %s: %w", it.Status.Attempt, it.Number, err)
	}
	return unreported{*it, a, p.outcomes.node.Age(store.FromMillis(a.Begun)), p.outcomes.waited(a.Begun)}, nil
}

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
	a := &u.attempt
	key := queryKey{route: a.Route, phone: u.Message.Phone, day: (a.Begun + policy.ChinaOffsetMillis) / queryDay.Milliseconds()}
	if a.Route == configs.RouteDryRun || p.outcomes.querierOf(a.Route) != nil || p.outcomes.callTime(a).IsZero() {
		// This message needs its own query. Either its send date is unknown, or its provider
		// cannot list all SMS of a day.
		key.single = u.Number
	}
	if len(r.groups[key]) == 0 {
		r.order = append(r.order, key)
	}
	if len(r.groups[key]) < maxGroupSize {
		r.groups[key] = append(r.groups[key], *u)
	}
}

// endUnknown gives a message the final state "unknown".
func (p *poller) endUnknown(f *findings, u *unreported) {
	p.outcomes.metrics.unreported(reportWithin)
	f.ending = append(f.ending, store.CloseItem{
		Number: u.Number, Revision: u.Status.Revision, Ending: store.EndUnknown, Err: errCodeUncertain})
}

// askGroups starts one query per group, urgent messages first, within the query rate limit of each
// route. It skips routes that do not answer. Skipped groups are tried again in a later round.
func (p *poller) askGroups(ctx context.Context, r *pollRound) error {
	var urgent, others []queryKey
	for _, key := range r.order {
		if slices.ContainsFunc(r.groups[key], func(u unreported) bool { return isUrgent(r.policy, &u.Message) }) {
			urgent = append(urgent, key)
		} else {
			others = append(others, key)
		}
	}
	for _, key := range append(urgent, others...) {
		if !p.outcomes.queries.responsive(key.route) || !p.outcomes.queries.take(key.route, queryQPS(r.policy, key.route)) {
			continue
		}
		job := queryJob{route: key.route, ask: func(ctx context.Context, f *findings) error { return p.askGroup(ctx, r, key, f) }}
		for _, u := range r.groups[key] {
			job.subjects = append(job.subjects, u.Number)
			if r.early {
				p.askedEarly[u.Number] = earlyQuery{u.age, u.DueAt}
			}
		}
		p.pool.start(ctx, job)
	}
	return p.outcomes.commitFindings(ctx, &r.findings)
}

// askGroup makes one query and decides the next step for each message of the group.
func (p *poller) askGroup(ctx context.Context, r *pollRound, key queryKey, f *findings) error {
	var group []unreported
	for _, u := range r.groups[key] {
		stale, err := p.outcomes.isStale(&u.DueItem)
		if err != nil {
			return err
		}
		if !stale {
			group = append(group, u)
		}
	}
	if len(group) == 0 {
		return nil
	}
	began := p.outcomes.node.Steady()
	found, err := p.find(ctx, r.policy, key, group)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	p.outcomes.queries.noteResult(key.route, err, p.outcomes.node.Steady().Sub(began))
	if err != nil && !errors.Is(err, provider.ErrCannotAsk) {
		p.outcomes.node.Log.InfoContext(ctx, "cannot query messages without a report", "route", key.route, "count", len(group), "err", err)
	}
	for i := range group {
		p.decide(f, r.early, &group[i], found[group[i].attempt.OutID], err)
	}
	return nil
}

// find queries the provider about the attempts of a group. The results are keyed by OutId, the
// id that the bridge gives to each attempt. An attempt that the provider does not know maps to
// the zero value.
func (p *poller) find(ctx context.Context, pol *policy.Policy, key queryKey, group []unreported) (map[string]provider.Found, error) {
	first, last := group[0].attempt.Begun, group[0].attempt.Begun
	if len(group) == 1 {
		a := &group[0].attempt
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
		if a := &group[i].attempt; !found[a.OutID].Known {
			found[a.OutID], err = p.outcomes.findAmong(ctx, pol, a, key.phone, sent)
		}
	}
	return found, err
}

// decide records the next step for a message after a query. The provider has already accepted
// the message, so it is never resent, even if the query found nothing.
func (p *poller) decide(f *findings, early bool, u *unreported, found provider.Found, err error) {
	item := store.FoundItem{Number: u.Number, Revision: u.Status.Revision}
	wait := NextPoll(u.age)
	if err == nil && found.Final {
		p.outcomes.sources.noteAnswer(u.attempt.Route)
	}
	switch {
	case early && err == nil && found.Final:
		p.outcomes.metrics.polled(pollEnded)
		f.reports = append(f.reports, reportFound(&u.DueItem, &u.attempt, found))
		return
	case early:
		return
	case errors.Is(err, provider.ErrCannotAsk): // the route cannot be queried, so wait for a delivery report
		wait = reportWithin - u.waited
	case err != nil:
		p.outcomes.metrics.polled(pollFailed)
		wait = min(NextPoll(u.waited), retryPoll(u.waited))
	case found.Final:
		p.outcomes.metrics.polled(pollEnded)
		p.outcomes.metrics.unreported(u.age)
		f.reports = append(f.reports, reportFound(&u.DueItem, &u.attempt, found))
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
