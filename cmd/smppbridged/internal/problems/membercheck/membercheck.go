// Package membercheck finds mistakes in one member's setup that would otherwise stay hidden. Only the
// leader sends, so a wrong AccessKey on a follower has no effect until that member leads.
//
// Each member tries its own keys, and compares a few settings with the other members. The results
// are metrics, which package problems turns into sentences. A leader whose key cannot send hands
// over to a member whose key can. So does a leader whose real sends fail, if the cause can be its
// machine. cluster/README.md has the rules.
//
//	membercheck.go  the Monitor, and its answer to other members
//	keys.go         tries this node's AccessKeys
//	handover.go     moves the leadership away from an unfit node
//	sends.go        moves it away from a node whose sends fail
//	search.go       keeps it from circling meanwhile
//	compare.go      compares the settings of the members
package membercheck

import (
	"context"
	"log/slog"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/state"
	"smppbridge/cluster"
	"smppbridge/configs"
)

const (
	lookEvery    = time.Second // how often a node looks for a changed key or policy
	compareEvery = 5 * time.Second
	silentAfter  = 5 * time.Second // a member that has not answered for this long is not asked
)

// Options holds the parts of a node that a Monitor uses.
type Options struct {
	Config         *configs.Node
	CallbackSecret string
	Credentials    map[string]aliyun.Credentials
	API            *aliyun.Client
	Cluster        *cluster.Node
	Policy         func() *configs.Policy        // returns nil until the node uses a policy
	MayLead        func() bool                   // false if the node would give the leadership away again
	Routes         func() []operator.RouteStatus // empty unless the node sends
	// Hold calls f while no API call is in flight.
	Hold func(ctx context.Context, f func() error) error
	// Ask sends a request to a member.
	Ask        func(ctx context.Context, member string, req Request) (*Report, error)
	Log        *slog.Logger
	Registerer prometheus.Registerer
}

// A Request asks a member for its Report.
type Request struct {
	HashKey string   // random key for the hash of the callback secret
	Try     []string // routes on which the member must try its key now
}

// A Report is a member's answer to a Request.
type Report struct {
	Settings map[string]string // see Monitor.settings
	// Fit is true if the member may lead, knows no fault of its keys, and has just used them on each
	// route in Request.Try.
	Fit    bool
	Search Search `json:",omitzero"`
}

// A Monitor judges one node.
type Monitor struct {
	Options
	unfit, differs *prometheus.GaugeVec

	mu         sync.Mutex
	verdicts   map[string]verdict // guarded by mu; by the route's name
	sendFaults map[string]result  // guarded by mu; what real sends have shown, by the route's name
	refusedAt  time.Time          // guarded by mu; the last fault sendsRefused
	search     Search             // guarded by mu

	gaveSecondTurn time.Time // used only by Lead
}

// New returns a Monitor and registers its metrics.
func New(o Options) *Monitor {
	m := &Monitor{Options: o, verdicts: map[string]verdict{}, sendFaults: map[string]result{}}
	m.unfit = promauto.With(o.Registerer).NewGaugeVec(prometheus.GaugeOpts{
		Name: "smppbridge_member_unfit", Help: "1 if this node or one of its AccessKeys cannot send, by reason.",
	}, []string{"reason"})
	m.differs = promauto.With(o.Registerer).NewGaugeVec(prometheus.GaugeOpts{
		Name: "smppbridge_member_differs", Help: "1 if a setting of this node differs from the other members.",
	}, []string{"setting"})
	m.publishFaults()
	m.publishDifferences(nil)
	return m
}

// Run tries the keys and compares the settings until ctx ends.
func (m *Monitor) Run(ctx context.Context) {
	// Every returns only the error of ctx.
	var loops sync.WaitGroup
	loops.Go(func() { _ = state.Every(ctx, lookEvery, nil, func() { m.tryRoutes(ctx, m.isDue) }) })
	loops.Go(func() { _ = state.Every(ctx, compareEvery, nil, func() { m.compare(ctx) }) })
	loops.Wait()
}

// Answer returns this node's report.
func (m *Monitor) Answer(ctx context.Context, req Request) *Report {
	r := &Report{Settings: m.settings(req.HashKey)}
	if len(req.Try) > 0 && m.MayLead() && len(m.faultyRoutes()) == 0 {
		r.Fit = m.tryRoutes(ctx, named(req.Try))[works] == len(req.Try)
	}
	r.Search = m.currentSearch()
	return r
}

// others returns the other members that have answered recently.
func (m *Monitor) others() (list []cluster.Member) {
	for _, member := range m.Cluster.Members() {
		answers := member.Heard >= 0 && member.Heard < silentAfter
		if answers && member.ID != m.Cluster.ID() {
			list = append(list, member)
		}
	}
	return list
}

// askAll returns the members' reports in the same order. A member without an answer has nil.
// This node adopts the newest Search in them.
func (m *Monitor) askAll(ctx context.Context, members []cluster.Member, req Request) []*Report {
	reports := make([]*Report, len(members))
	var asking sync.WaitGroup
	for i, member := range members {
		asking.Go(func() { reports[i], _ = m.Ask(ctx, member.ID, req) }) // No answer proves nothing.
	}
	asking.Wait()
	for _, report := range reports {
		if report != nil {
			m.adopt(report.Search)
		}
	}
	return reports
}
