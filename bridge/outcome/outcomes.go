package outcome

import (
	"context"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
)

// reportWithin is the maximum time that a sent message waits for a delivery report. After that,
// the message ends as unknown.
const reportWithin = 72 * time.Hour

// FirstRetry is the shortest backoff before a message is sent again.
const FirstRetry = time.Second

// errCodeUncertain is the receipt error code that means "the message may or may not have been
// sent".
const errCodeUncertain = "099"

// Options holds the dependencies and settings of Outcomes.
type Options struct {
	Node   *state.Node
	Policy *policy.Current
	Sender provider.Sender
	// QuerierOf is optional. It returns the Querier that looks up the status of a route's
	// messages. If it returns nil, Sender is used for these queries.
	QuerierOf func(route string) provider.Querier
	// Retention is how long messages are kept after they reach a final state.
	Retention time.Duration
	// Expire drops receipts that were not fetched in time. The leader calls it before each purge.
	Expire     func(ctx context.Context) error
	Registerer prometheus.Registerer // nil = metrics are not registered
}

// Outcomes determines the results of API calls and gives their messages a final state.
type Outcomes struct {
	node    *state.Node
	policy  *policy.Current
	sender  provider.Sender
	queries *queryBudget
	metrics *outcomeMetrics

	querierOf  func(route string) provider.Querier
	attempts   attemptFinder
	reaper     reaper
	routes     routeNames
	references referenceCalls
	check      stateCheck
	refusals   accountRefusals
}

// NewOutcomes returns a new Outcomes. Every node uses it to handle delivery reports, and
// provider responses that arrive after their timeout. The leader also runs Lead.
func NewOutcomes(o Options) *Outcomes {
	if o.QuerierOf == nil {
		o.QuerierOf = func(string) provider.Querier { return nil }
	}
	return &Outcomes{
		node: o.Node, policy: o.Policy, sender: o.Sender, querierOf: o.QuerierOf,
		queries: newQueries(o.Node.Steady), metrics: newOutcomeMetrics(o.Registerer),
		attempts:   attemptFinder{node: o.Node},
		reaper:     reaper{node: o.Node, retention: o.Retention, expire: o.Expire},
		routes:     routeNames{node: o.Node, policy: o.Policy},
		check:      stateCheck{started: max(o.Node.Now().UnixMilli(), o.Node.Store.Clock()+1)},
		references: referenceCalls{routes: make(map[string]referenceCall)},
	}
}

// Lead runs the leader's tasks until ctx ends:
//
//   - It queries calls whose outcome is unknown.
//   - It polls for missing delivery reports, and matches reports that arrived early.
//   - It expires and purges messages.
//   - It records which provider account each route uses.
//   - It finishes the check that PrepareLead began.
func (o *Outcomes) Lead(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, work := range []func(context.Context) error{
		o.resolve, o.poll, o.reaper.reap, o.adoptEarly, o.routes.recordRoutes, o.checkState,
	} {
		g.Go(func() error { return work(ctx) })
	}
	return g.Wait()
}
