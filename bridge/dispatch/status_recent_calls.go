package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A callHistory collects the RecentCalls of a route.
type callHistory struct {
	operator.RecentCalls
	acceptedMainland bool // whether the last accepted call went to the mainland

	// waysOut has the other routes of each kind of message that has failed under the policy.
	waysOut [][]*policy.Route
	policy  *policy.Policy
}

// noteCall adds a call to its route's history. The caller must hold s.mu.
func (s *routeStates) noteCall(h *callHistory, c *call, a *provider.Answer, now time.Time) {
	p := &c.members[0]
	if a.Kind == store.OutcomeAccepted {
		*h = callHistory{RecentCalls: operator.RecentCalls{AcceptedAt: now}, acceptedMainland: !p.abroad()}
		return
	}
	if !a.Outage && !h.refusesRoute(c, a) {
		return
	}
	if h.FirstFailure.IsZero() {
		h.FirstFailure = now
	}
	h.LastFailure, h.Code, h.Outage = now, a.Code, a.Outage
	if pol := s.current.Load(); pol != h.policy {
		h.policy, h.waysOut = pol, nil
	}
	var others []*policy.Route
	if a.Account || a.Outage || c.mayMove { // Other failures move no message; see routesToAvoid.
		affected := s.affectedRoutes(c, a)
		others = slices.DeleteFunc(slices.Collect(p.routes.All()), func(r *policy.Route) bool { return slices.Contains(affected, r.Name) })
	}
	if !slices.ContainsFunc(h.waysOut, func(known []*policy.Route) bool { return slices.Equal(known, others) }) {
		h.waysOut = append(h.waysOut, others)
	}
}

// refusesRoute reports whether an answer is a refusal that may concern all messages of the route.
func (h *callHistory) refusesRoute(c *call, a *provider.Answer) bool {
	p := &c.members[0]
	overLimit := a.Throttled || a.LimitEnding != 0
	othersPassed := p.refused && !h.AcceptedAt.IsZero() && h.FirstFailure.IsZero()
	// Batches and messages abroad need permissions of their own.
	ownPermission := len(c.members) > 1 || p.abroad() && h.acceptedMainland
	return a.Kind == store.OutcomeRetry && !overLimit && !othersPassed && !ownPermission
}

// recentCalls returns the RecentCalls of route r. The caller must hold s.mu.
func (s *routeStates) recentCalls(r *policy.Route, pol *policy.Policy, paused bool) operator.RecentCalls {
	x := s.get(r)
	calls := x.history.RecentCalls
	calls.Stuck = !calls.FirstFailure.IsZero() && !paused && !x.paused && s.stuck(r, pol)
	return calls
}

// stuck reports whether some messages of the failing route r have no working route. The caller must
// hold s.mu.
func (s *routeStates) stuck(r *policy.Route, pol *policy.Policy) bool {
	noneWorks := func(routes []*policy.Route) bool {
		return !slices.ContainsFunc(routes, func(other *policy.Route) bool {
			x := s.states[other.Name]
			return x != nil && x.usable() && x.history.FirstFailure.IsZero()
		})
	}
	if h := &s.get(r).history; h.policy == pol && slices.ContainsFunc(h.waysOut, noneWorks) {
		return true
	}
	// Behind an open circuit, messages wait without a call.
	for _, lane := range Lanes {
		for _, due := range s.node.Store.DueAccounts(lane) {
			if a := pol.Accounts[due.Account]; a != nil && slices.Contains(a.AllowedRoutes, r) && noneWorks(a.AllowedRoutes) {
				return true
			}
		}
	}
	return false
}
