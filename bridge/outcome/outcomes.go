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

// reportWithin is how long after its call a message waits for a delivery report. Then it ends as unknown.
const reportWithin = 72 * time.Hour

// FirstRetry is the shortest pause before a message is sent again.
const FirstRetry = time.Second

// errCodeUncertain is the err of a receipt if it is not known whether the message was sent.
const errCodeUncertain = "099"

// Options are the parts that Outcomes are made of.
type Options struct {
	Node   *state.Node
	Policy *policy.Current
	Sender provider.Sender
	// Retention is how long final messages are kept.
	Retention time.Duration
	// Expire drops receipts that were not fetched in time. The leader calls it before each purge.
	Expire     func(ctx context.Context) error
	Registerer prometheus.Registerer // nil = none
}

// Outcomes finds out what became of calls of the SMS API, and ends their messages.
type Outcomes struct {
	node    *state.Node
	policy  *policy.Current
	sender  provider.Sender
	queries *queryBudget
	metrics *outcomeMetrics

	attempts   attemptFinder
	reaper     reaper
	routes     routeNames
	references referenceCalls
	check      stateCheck
	refusals   accountRefusals
}

// NewOutcomes makes Outcomes. Every node takes reports and late answers; the leader runs Lead as well.
func NewOutcomes(o Options) *Outcomes {
	return &Outcomes{
		node: o.Node, policy: o.Policy, sender: o.Sender,
		queries: newQueries(o.Node.Steady), metrics: newOutcomeMetrics(o.Registerer),
		attempts:   attemptFinder{node: o.Node},
		reaper:     reaper{node: o.Node, retention: o.Retention, expire: o.Expire},
		routes:     routeNames{node: o.Node, policy: o.Policy},
		check:      stateCheck{started: max(o.Node.Now().UnixMilli(), o.Node.Store.Clock()+1)},
		references: referenceCalls{routes: make(map[string]referenceCall)},
	}
}

// Lead does the leader's part of the work until ctx ends: it resolves uncertain calls, asks for missing reports,
// matches early reports, ends messages that have waited for too long, purges old ones, and records what the routes'
// names stand for. It also finishes the check that PrepareLead began.
func (o *Outcomes) Lead(ctx context.Context) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, work := range []func(context.Context) error{
		o.resolve, o.poll, o.reaper.reap, o.adoptEarly, o.routes.recordRoutes, o.checkState,
	} {
		g.Go(func() error { return work(ctx) })
	}
	return g.Wait()
}
