package membercheck

import (
	"context"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/cluster"
)

const (
	firstTryWithin = 2 * time.Second // how long a new leader waits for the first try of its keys
	yieldWithin    = 15 * time.Second
	yieldEvery     = 10 * time.Second
)

// BeforeLeading must run before a new leader sends. An unfit node hands over at once, because
// another cloud account's key would fail messages for good.
func (m *Monitor) BeforeLeading(ctx context.Context) {
	if len(m.otherVoters()) == 0 {
		return
	}
	trying, cancel := context.WithTimeout(ctx, firstTryWithin)
	defer cancel()
	m.tryRoutes(trying, func(p probe) bool {
		_, known := m.verdictOf(p)
		return !known
	})
	m.yield(ctx)
}

// Lead hands over if the leader becomes unfit or cannot send, or if another member becomes fit. It
// runs until ctx ends.
func (m *Monitor) Lead(ctx context.Context) error {
	var watching sync.WaitGroup
	defer watching.Wait()
	watching.Go(func() { m.watchSends(ctx) })
	var last time.Time
	return state.Every(ctx, lookEvery, nil, func() {
		if len(m.faultyRoutes()) > 0 && time.Since(last) >= yieldEvery {
			m.yield(ctx)
			last = time.Now()
		}
	})
}

// yield hands the leadership to a fit voter, if this node is unfit.
//
// Old results never decide. The other voter tries its key now, and this node tries again after
// that. So a provider that begins or ceases to refuse all keys causes no handover.
func (m *Monitor) yield(ctx context.Context) {
	routes := m.faultyRoutes()
	if len(routes) == 0 {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, yieldWithin)
	defer cancel()
	for _, member := range m.fitVoters(ctx, routes) {
		results := m.tryRoutes(ctx, named(routes))
		if !slices.ContainsFunc(faults, func(fault result) bool { return results[fault] > 0 }) {
			return
		}
		m.Log.WarnContext(ctx, "handing over leadership because this node's AccessKey cannot send", "node", member)
		if err := m.Cluster.Transfer(ctx, member); err == nil || ctx.Err() != nil {
			return
		}
	}
}

// fitVoters returns the other voters whose keys work on the routes now.
func (m *Monitor) fitVoters(ctx context.Context, routes []string) (ids []string) {
	voters := m.otherVoters()
	for i, report := range m.askAll(ctx, voters, Request{Try: routes}) {
		if report != nil && report.Fit {
			ids = append(ids, voters[i].ID)
		}
	}
	return ids
}

func (m *Monitor) otherVoters() []cluster.Member {
	return slices.DeleteFunc(m.others(), func(member cluster.Member) bool { return !member.Voter })
}
