package outcome

import (
	"context"
	"fmt"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

const (
	pollEvery = time.Second

	// pollParallel and pollPage suit a query_qps of up to baseQPS, and grow with a higher one. Queries
	// share their connections with sends, and a gateway may allow only a few dozen.
	baseQPS      = 200
	pollParallel = 32  // maximum number of concurrent polls, including slow ones
	pollPage     = 256 // messages per page (see dueScan)

	minPollPlaces = 8 // concurrent polls at a low rate, not counting the slow ones
)

// scaled adapts pollParallel or pollPage to a query_qps.
func scaled(n, qps int) int { return n * max(qps, baseQPS) / baseQPS }

// A stage holds the messages that have reached one age. The early stages are indexes of askEarlyAfter.
type stage int

const (
	after10s stage = iota
	after30s
	after60s
	overdue // the regular poll is due
)

// dueBetween returns the stage's part of the store's list. That list is sorted by the next regular
// poll, so the young messages are those that are due soon.
func (s stage) dueBetween(now time.Time) (from store.DueCursor, until int64) {
	if s == overdue {
		return store.DueCursor{}, now.UnixMilli()
	}
	_, older := (s + 1).dueBetween(now)
	return store.DueCursor{At: older + 1}, now.Add(NextPoll(askEarlyAfter[s])).UnixMilli()
}

// A lane holds either the urgent messages or the others.
type lane struct {
	urgent bool
	order  []stage // the first stage gets the budget first
	scans  [overdue + 1]dueScan
	queues map[string]*pollQueue // by route
}

func (l *lane) queueOf(route string) *pollQueue {
	if l.queues[route] == nil {
		l.queues[route] = &pollQueue{}
	}
	return l.queues[route]
}

// A poller queries the provider about messages that have no delivery report. When a message
// reaches the age reportWithin, the poller gives up and sets the final state "unknown".
type poller struct {
	outcomes       *Outcomes
	pools          map[int]*queryPool    // by size, so all routes up to baseQPS share one
	places         map[int]chan struct{} // see placesFor
	urgent, others lane
	urgentAt       time.Time // when askUrgent last returned
	askedEarly     earlyQueries
}

func newPoller(o *Outcomes) *poller {
	return &poller{
		outcomes: o,
		pools:    make(map[int]*queryPool),
		places:   make(map[int]chan struct{}),
		// If reports are slow, repeated early queries must not displace the polls that would find them.
		urgent:     lane{urgent: true, order: []stage{after10s, overdue, after30s, after60s}, queues: make(map[string]*pollQueue)},
		others:     lane{order: []stage{overdue, after60s, after30s, after10s}, queues: make(map[string]*pollQueue)},
		askedEarly: earlyQueries{latest: make(map[store.Number]earlyQuery)},
	}
}

// poll runs a poller while this node is the leader.
func (o *Outcomes) poll(ctx context.Context) error {
	p := newPoller(o)
	defer p.wait()
	return state.Every(ctx, pollEvery, nil, func() { p.pollOnce(ctx) })
}

// wait returns when all queries have ended.
func (p *poller) wait() {
	for _, l := range []*lane{&p.urgent, &p.others} {
		for _, queue := range l.queues {
			queue.running.Wait()
		}
	}
	for _, pool := range p.pools {
		pool.wait()
	}
}

// pollOnce spends the query budget of each route. Urgent messages go first, with up to half of it.
// The other messages follow, and what they leave goes to the remaining urgent ones.
func (p *poller) pollOnce(ctx context.Context) {
	o := p.outcomes
	p.askedEarly.forgetOverdue(o.node.Clock())
	if p.isIdle() {
		return
	}
	remaining := p.askUrgent(ctx)
	var allowed []*pollGroup
	for _, g := range append(p.collect(ctx, &p.others), remaining...) {
		if p.hasRoom(&p.others, g) && o.queries.take(g.route, g.qps()) {
			allowed = append(allowed, g)
		}
	}
	for _, g := range allowed {
		// With a slow provider, this loop takes many seconds.
		if o.node.Steady().Sub(p.urgentAt) >= pollEvery {
			p.askUrgent(ctx)
		}
		p.start(ctx, &p.others, g)
	}
}

// isIdle reports whether all stages are empty, which saves their scans.
func (p *poller) isIdle() bool {
	_, until := after10s.dueBetween(p.outcomes.node.Clock())
	first, exists, err := p.outcomes.node.Store.NextDue(store.ActionReport, -1)
	return err == nil && (!exists || first > until)
}

// askUrgent starts the queries that fit the urgent messages' share of the budget. It returns the
// remaining groups, overdue ones first.
func (p *poller) askUrgent(ctx context.Context) []*pollGroup {
	var allowed, regular, early []*pollGroup
	for _, g := range p.collect(ctx, &p.urgent) {
		isEarly := g.messages[0].early
		switch {
		case !p.hasRoom(&p.urgent, g):
		case p.outcomes.queries.takeUrgent(g.route, g.qps(), isEarly):
			allowed = append(allowed, g)
		case isEarly:
			early = append(early, g)
		default:
			regular = append(regular, g)
		}
	}
	for _, g := range allowed {
		p.start(ctx, &p.urgent, g)
	}
	p.urgentAt = p.outcomes.node.Steady()
	return slices.Concat(regular, early)
}

// hasRoom reports whether a lane can take a group. A queue that holds a second's budget takes no more.
func (p *poller) hasRoom(l *lane, g *pollGroup) bool {
	rate := p.outcomes.queries.rate(g.route, g.qps())
	return l.queueOf(g.route).accepts(g.queryKey, rate)
}

// start waits for a free place, and starts the query of a group. If the route may use only a part of
// its pool, the lane's queue does that. If the route does not answer, the group is left to a later round.
func (p *poller) start(ctx context.Context, l *lane, g *pollGroup) {
	job := queryJob{places: p.placesFor(g), ask: func(ctx context.Context, f *findings) error { return p.askGroup(ctx, g, f) }}
	for i := range g.messages {
		job.subjects = append(job.subjects, g.messages[i].Number)
	}
	size := scaled(pollParallel, g.qps())
	if p.pools[size] == nil {
		p.pools[size] = newQueryPool(p.outcomes, size*jobsPerPlace, size)
		p.pools[size].streamGap = p.outcomes.streamGap
	}
	pool := p.pools[size]
	start := func() {
		if p.outcomes.queries.responsive(g.route) {
			pool.start(ctx, job)
		}
	}
	if cap(job.places) < size {
		l.queueOf(g.route).add(queuedPoll{g.queryKey, start})
		return
	}
	start()
}

// placesFor returns the places for a group's query. Their number follows the route's current rate, so
// that a low rate leaves a gateway's connections to the sends. Routes with the same number share them.
func (p *poller) placesFor(g *pollGroup) chan struct{} {
	rate := p.outcomes.queries.rate(g.route, g.qps())
	size := max(minPollPlaces, pollParallel*rate/baseQPS)
	if p.places[size] == nil {
		p.places[size] = make(chan struct{}, size)
	}
	return p.places[size]
}

// A pollRound holds the messages that one call of collect has found.
type pollRound struct {
	findings // the messages that end without a query
	order    []*pollGroup
	groups   map[queryKey]*pollGroup

	earlyRoutes map[string]bool // the routes whose messages are queried early
	attempt     *store.Attempt  // the latest one read, because the members of a batch follow each other
}

// collect returns the next queries of a lane, and ends its messages that have waited too long.
func (p *poller) collect(ctx context.Context, l *lane) []*pollGroup {
	o := p.outcomes
	pol, ok := o.policy.LoadLatest()
	if !ok {
		return nil
	}
	r := &pollRound{findings: findings{policy: pol}, groups: make(map[queryKey]*pollGroup), earlyRoutes: make(map[string]bool)}
	search := dueSearch{store: o.node.Store, page: pollPage}
	for name, route := range pol.Routes {
		search.page = max(search.page, scaled(pollPage, route.QueryQPS))
		if o.sources.needsAsking(route) {
			r.earlyRoutes[name] = true
		}
	}
	now := o.node.Clock()
	for _, s := range l.order {
		early := s != overdue
		if early && len(r.earlyRoutes) == 0 {
			continue
		}
		search.from, search.until = s.dueBetween(now)
		search.visit = func(it *store.DueItem) (bool, error) {
			if isUrgent(pol, &it.Message) != l.urgent {
				return false, nil
			}
			return p.addIfDue(r, it, early)
		}
		p.logError(ctx, l.scans[s].read(&search))
	}
	p.logError(ctx, o.commitFindings(ctx, &r.findings))
	return r.order
}

// addIfDue adds a message to the round if it needs a query, and reports whether it does.
func (p *poller) addIfDue(r *pollRound, it *store.DueItem, early bool) (bool, error) {
	o := p.outcomes
	if r.attempt == nil || r.attempt.ID != it.Status.Attempt {
		a, err := o.node.Store.Attempt(it.Status.Attempt)
		if err != nil {
			return false, fmt.Errorf("attempt %d of message %s: %w", it.Status.Attempt, it.Number, err)
		}
		r.attempt = &a
	}
	u := unreported{DueItem: it, attempt: r.attempt, early: early, age: o.node.Age(store.FromMillis(r.attempt.Begun))}
	isDue := !early || r.earlyRoutes[u.attempt.Route] && p.askedEarly.isDue(&u)
	if isDue {
		u.waited = o.waited(u.attempt.Begun)
		p.addToGroup(r, &u)
	}
	return isDue, nil
}

func (p *poller) logError(ctx context.Context, err error) {
	if err != nil && ctx.Err() == nil {
		p.outcomes.node.Log.WarnContext(ctx, "cannot poll for missing delivery reports", "err", err)
	}
}
