package membercheck

import (
	"context"
	"errors"
	"maps"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/provider/aliyun"
	"smppbridge/bridge/state"
	"smppbridge/cmd/internal/wording/accounterror"
	"smppbridge/configs"
)

const (
	failsFor    = 2 * time.Second // a shorter failure moves nothing
	inUseFor    = time.Hour       // how long a route counts as used after an accepted call
	reachTries  = 6               // so that an API that loses some calls counts as reached
	reachEvery  = time.Second / 4 // the API allows 10 lists per second
	reachWithin = 6 * time.Second // for all tries; longer than another member has for its own

	// Only a leader can disprove its refusal, so the fault ends after this time.
	refusalLasts = 24 * time.Hour
)

var errRouteWorks = errors.New("the route works again")

// A sendWatch follows the real sends during one term as leader.
type sendWatch struct {
	*Monitor
	looked  time.Time            // the previous look at the routes
	tried   map[string]time.Time // the last attempt to hand over, by route
	refused []string             // the routes on which this leader was refused like a member that hands over
}

// watchSends runs a sendWatch until ctx ends.
func (m *Monitor) watchSends(ctx context.Context) {
	w := &sendWatch{Monitor: m, tried: map[string]time.Time{}}
	m.askAll(ctx, m.otherVoters(), Request{})                    // for the Search
	_ = state.Every(ctx, lookEvery, nil, func() { w.look(ctx) }) // It returns only the error of ctx.
}

// look hands over if messages are stuck for a cause that another member may not have.
func (w *sendWatch) look(ctx context.Context) {
	previous := w.looked
	w.looked = time.Now()
	routes := w.Routes()
	for _, r := range routes {
		if refusal, _ := accounterror.Of(r.Calls.Code); refusal.Cause.DependsOnMachine {
			w.refused = with(w.refused, r.Name)
		}
		if works := !r.Calls.AcceptedAt.IsZero() && r.Calls.FirstFailure.IsZero(); works {
			w.noteAccepted(r.Name)
		}
	}
	for _, r := range routes {
		fault := w.suspect(r, previous)
		if fault == unknown || time.Since(w.tried[r.Name]) < yieldEvery {
			continue
		}
		w.yieldRoute(ctx, r, fault)
		w.tried[r.Name] = time.Now()
		return
	}
}

func (w *sendWatch) noteAccepted(route string) {
	w.setSendFault(route, unknown)
	s := w.currentSearch()
	next, changed := s.sentBy(w.Cluster.ID())
	if !changed || s.Route != route {
		return
	}
	// After a repair for all members, a success says nothing against the earlier leaders.
	late := len(s.validAt(w.Cluster.Now()).Failed) < len(s.Failed)
	if late || slices.Contains(w.refused, route) {
		next.Cleared = slices.Concat(s.Cleared, s.Failed)
	}
	w.revise(next)
}

// suspect returns the fault of this node that could explain a route's stuck messages, or unknown.
func (m *Monitor) suspect(r operator.RouteStatus, previousLook time.Time) result {
	c := r.Calls
	refusal, _ := accounterror.Of(c.Code)
	switch {
	case !c.Stuck || !m.canTry(r.Name):
		return unknown
	case c.Outage && time.Since(c.FirstFailure) >= failsFor:
		return apiUnreachable
	// Only a send can repeat a refusal. An old one may be over for all members.
	case c.Outage || !refusal.Cause.DependsOnMachine || c.LastFailure.Before(previousLook):
		return unknown
	}
	// During a search, the retries are already far apart.
	searching := len(m.currentSearch().validAt(m.Cluster.Now()).Failed) > 0
	if searching || c.LastFailure.Sub(c.FirstFailure) >= failsFor {
		return sendsRefused
	}
	return unknown
}

// canTry reports whether members can try their keys on a route.
func (m *Monitor) canTry(route string) bool {
	return slices.ContainsFunc(m.probes(), named([]string{route}))
}

// yieldRoute hands the leadership to a voter that may be able to send on a route.
func (m *Monitor) yieldRoute(ctx context.Context, r operator.RouteStatus, fault result) {
	working, allTriable := m.routesInUse()
	fit := m.fitVoters(ctx, append(working, r.Name))
	search := m.currentSearch().validAt(m.Cluster.Now())
	successors := search.successors(fit)
	if next, changed := search.refusedToo(m.Cluster.ID()); changed && fault == sendsRefused && len(successors) == 0 {
		m.revise(next)
	}
	if len(fit) == 0 {
		return
	}
	if fault == apiUnreachable {
		// This node tries after the others. So the end of an outage causes no handover.
		if m.reaches(ctx, r.Name) {
			return
		}
		m.setSendFault(r.Name, fault)
	}
	if !allTriable {
		return
	}
	// A member that has just reached the API may have a second turn. But the load of a leader can
	// be the cause, so this must be rare.
	secondTurn := len(successors) == 0 && fault == apiUnreachable && time.Since(m.gaveSecondTurn) >= searchLasts
	if secondTurn {
		successors = fit
	}
	for _, member := range successors {
		err := m.Hold(ctx, func() error { return m.passOn(ctx, member, r, fault) })
		if err == nil && secondTurn {
			m.gaveSecondTurn = time.Now()
		}
		if err == nil || ctx.Err() != nil || errors.Is(err, errRouteWorks) {
			return
		}
		m.Log.WarnContext(ctx, "leadership not handed over", "node", member, "err", err)
	}
}

// routesInUse returns the routes that work for this leader, and that members can try. allTriable is
// false if other routes work too. Nothing shows that another member could use those.
func (m *Monitor) routesInUse() (working []string, allTriable bool) {
	allTriable = true
	for _, r := range m.Routes() {
		switch {
		case r.Name == configs.RouteDryRun || r.Calls.Stuck || time.Since(r.Calls.AcceptedAt) >= inUseFor:
		case !m.canTry(r.Name):
			allTriable = false
		case r.Calls.FirstFailure.IsZero():
			working = append(working, r.Name)
		}
	}
	return working, allTriable
}

// reaches reports whether the API of a route answers this node, even with an error. The tries
// overlap, because a lost one can use up the time of all.
func (m *Monitor) reaches(ctx context.Context, route string) bool {
	trying, cancel := context.WithTimeout(ctx, reachWithin)
	defer cancel()
	var answered atomic.Bool
	var tries sync.WaitGroup
	for range reachTries {
		tries.Go(func() {
			if _, err := m.API.Signatures(trying, route); err == nil || aliyun.AnsweredCode(err) != "" {
				answered.Store(true)
				cancel()
			}
		})
		if !state.Sleep(trying, reachEvery) {
			break
		}
	}
	tries.Wait()
	return answered.Load() || ctx.Err() != nil // The end of the term proves nothing.
}

// passOn transfers the leadership, unless one of the last calls in flight was accepted.
func (m *Monitor) passOn(ctx context.Context, member string, r operator.RouteStatus, fault result) error {
	stillStuck := func(now operator.RouteStatus) bool { return now.Name == r.Name && now.Calls.Stuck }
	if !slices.ContainsFunc(m.Routes(), stillStuck) {
		return errRouteWorks
	}
	m.Log.WarnContext(ctx, "handing over leadership because this node cannot send", "node", member, "route", r.Name, "code", r.Calls.Code)
	// The successor must find the Search when it begins to lead.
	now := m.Cluster.Now()
	before := m.currentSearch().validAt(now)
	m.setSendFault(r.Name, fault)
	m.revise(before.passedOn(m.Cluster.ID(), member, r.Name, now))

	ctx, cancel := context.WithTimeout(ctx, yieldWithin)
	defer cancel()
	// The end of the term cancels ctx, so a successful transfer can return an error.
	if err := m.Cluster.Transfer(ctx, member); err != nil && m.Cluster.IsLeader() {
		m.revise(before)
		return err
	}
	<-ctx.Done() // No call may start before the dispatcher knows that the term has ended.
	return nil
}

// setSendFault records what real sends have shown about this node. The result unknown ends a fault.
func (m *Monitor) setSendFault(route string, fault result) {
	defer m.publishFaults()
	m.mu.Lock()
	defer m.mu.Unlock()
	if fault == unknown {
		delete(m.sendFaults, route)
		return
	}
	m.sendFaults[route] = fault
	if fault == sendsRefused {
		m.refusedAt = time.Now()
	}
	if v, known := m.verdicts[route]; known {
		v.next = time.Now() // A try can end this fault, or find its cause; see record.
		m.verdicts[route] = v
	}
}

// forgetRefusals ends the fault sendsRefused on all routes. The caller must hold m.mu.
func (m *Monitor) forgetRefusals() {
	maps.DeleteFunc(m.sendFaults, func(_ string, fault result) bool { return fault == sendsRefused })
}
