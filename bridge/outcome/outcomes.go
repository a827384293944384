package outcome

import (
	"context"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// reportWithin is the maximum time that a sent message waits for a delivery report. After that,
// the message gets the final state UNKNOWN.
const reportWithin = 72 * time.Hour

// FirstRetry is the shortest backoff before a message is sent again.
const FirstRetry = time.Second

// Options holds the dependencies and settings of Outcomes.
type Options struct {
	Node   *state.Node
	Policy *policy.Current
	Sender provider.Sender
	// ByBizID is optional. It finds the calls that Sender lists without their OutIds.
	ByBizID provider.BizIDFinder
	// QuerierOf is optional. It returns the Querier that looks up the status of a route's
	// messages. For a route without a Querier, Sender does the lookups.
	QuerierOf func(route string) provider.Querier
	// Retention is how long messages are kept after they reach a final state.
	Retention time.Duration
	// Expire drops the receipts that have waited too long for their client. The leader calls
	// Expire before it purges old messages.
	Expire     func(ctx context.Context) error
	Registerer prometheus.Registerer // nil = metrics are not registered
	// StreamGap is optional; see cluster.Node.StreamGap.
	StreamGap func() time.Duration
}

// Outcomes determines the results of API calls and gives their messages a final state.
type Outcomes struct {
	node    *state.Node
	policy  *policy.Current
	sender  provider.Sender
	byBizID provider.BizIDFinder // may be nil
	queries *queryBudget
	asking  sync.Map // the subjects of the running queryJobs
	metrics *outcomeMetrics

	streamGap  func() time.Duration // may be nil
	querierOf  func(route string) provider.Querier
	attempts   attemptFinder
	reaper     reaper
	routes     routeNames
	references referenceCalls
	check      stateCheck
	refusals   accountRefusals
	answers    queryAnswers
	sources    reportSources
	stamps     ownStamps
}

// NewOutcomes returns a new Outcomes. On every node, it handles delivery reports and late
// responses from providers. The leader also runs Outcomes.Lead.
func NewOutcomes(o Options) *Outcomes {
	if o.QuerierOf == nil {
		o.QuerierOf = func(string) provider.Querier { return nil }
	}
	return &Outcomes{
		node: o.Node, policy: o.Policy, sender: o.Sender, byBizID: o.ByBizID, querierOf: o.QuerierOf,
		queries: newQueries(o.Node.Steady), metrics: newOutcomeMetrics(o.Registerer),
		streamGap:  o.StreamGap,
		attempts:   attemptFinder{node: o.Node},
		reaper:     reaper{node: o.Node, retention: o.Retention, expire: o.Expire},
		routes:     routeNames{node: o.Node, policy: o.Policy},
		check:      stateCheck{started: max(o.Node.Now().UnixMilli(), o.Node.Store.Clock()+1)},
		answers:    queryAnswers{all: make(map[store.Number]queryAnswer)},
		sources:    reportSources{node: o.Node},
		stamps:     ownStamps{node: o.Node},
		references: referenceCalls{routes: make(map[string]referenceCall)},
	}
}

// Lead runs the leader's tasks until ctx ends:
//
//   - It asks the provider about API calls with an unknown outcome.
//   - It polls for missing delivery reports.
//   - It matches early delivery reports to their messages.
//   - It expires and purges messages.
//   - It records which provider account each route uses.
//   - It finishes the check of the stored state that PrepareLead began.
func (o *Outcomes) Lead(ctx context.Context) error {
	o.stamps.begin()
	g, ctx := errgroup.WithContext(ctx)
	for _, work := range []func(context.Context) error{
		o.resolve, o.poll, o.reaper.reap, o.adoptEarly, o.routes.recordRoutes, o.checkState, o.stamps.watch,
	} {
		g.Go(func() error { return work(ctx) })
	}
	return g.Wait()
}
