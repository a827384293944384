package dispatch

import (
	"iter"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
)

// A group identifies messages that have the same choice of routes.
type group struct {
	policy.RouteChoice
	refused  bool // whether the provider refused the previous attempt to send these messages
	held     bool // whether they wait for the caution of a route
	move     move
	abroad   bool
	assigned *policy.Route // route chosen by a percentage split of the traffic, or nil
}

func (p *plannedMessage) group() group {
	return group{RouteChoice: p.routes, refused: p.refused, held: p.held, move: p.move, abroad: p.abroad(), assigned: p.assigned}
}

// phone returns the recipient's phone number in a form that is unique across countries.
func (p *plannedMessage) phone() string { return p.template.DistinctNumber(p.Message.Phone) }

func (p *plannedMessage) abroad() bool { return !provider.IsMainlandMobile(p.phone()) }

// These ranks say how well a route suits a message. A lower rank is better.
const (
	rankClosed = iota
	rankExempt // the message may bypass the route's tripped circuit breaker (see exemption)
	rankFailed // the message has just failed on the route, or has left it
	rankUnusable
)

// A failedRule says how to rank the routes on which a message has just failed.
type failedRule bool

const (
	avoidFailed failedRule = true
	allowFailed failedRule = false // unless they have given up the message
)

// rank returns how well a route suits a message. The caller must hold s.mu.
func (s *routeStates) rank(r *policy.Route, w group, rule failedRule) int {
	x, hasFailed := s.get(r), listed(w.move.failed, r)
	switch {
	case x.paused || !x.circuit.closed() && !x.circuit.exempt.covers(w):
		return rankUnusable
	case listed(w.move.excluded, r) && s.hasBetterRoute(w, r):
		return rankUnusable
	case hasFailed && rule == avoidFailed || listed(w.move.rejectedBy, r):
		return rankFailed
	case hasFailed && w.move.givenUp && x.unaccepted.givesUp(s.node.Steady()):
		return rankFailed
	case !x.circuit.closed():
		return rankExempt
	}
	return rankClosed
}

// healthy yields the best routes for a message, even if they have no free capacity. Routes are
// compared by rank, and then by their configured priority. If w.assigned has the best rank,
// healthy yields only that route. The caller must hold s.mu.
func (s *routeStates) healthy(w group, rule failedRule) iter.Seq2[*policy.Route, *routeState] {
	best, priority := rankUnusable, 0
	for r := range w.All() {
		if rank := s.rank(r, w, rule); rank < best || rank == best && priorityOf(r) < priority {
			best, priority = rank, priorityOf(r)
		}
	}
	return func(yield func(*policy.Route, *routeState) bool) {
		if r := w.assigned; r != nil && best != rankUnusable && s.rank(r, w, rule) == best {
			yield(r, s.get(r))
			return
		}
		for r := range w.All() {
			if best != rankUnusable && priorityOf(r) == priority && s.rank(r, w, rule) == best && !yield(r, s.get(r)) {
				return
			}
		}
	}
}

// paced reports whether a message must wait before it uses route x. The wait slows down the
// retries of messages that the provider has refused. Other messages are not affected. The
// caller must hold s.mu.
func (s *routeStates) paced(x *routeState, refused bool) bool {
	return refused && s.node.Steady().Before(x.refusedUntil)
}

// anyWorks reports whether one of the routes takes the group's messages as soon as it has free capacity.
func (s *routeStates) anyWorks(routes iter.Seq[*policy.Route], w group) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	for r := range routes {
		if s.rank(r, w, allowFailed) != rankUnusable {
			return true
		}
	}
	return false
}

// hasRoom reports whether a message of a group could be sent now.
func (s *routeStates) hasRoom(w group, now time.Time) bool {
	if w.MustWait(now) {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	rule := allowFailed
	if w.held { // A caution sends no message back to a failed route.
		rule = avoidFailed
	}
	for r, x := range s.healthy(w, rule) {
		stillHeld := w.held && s.cautionIsFull(w, r)
		if x.room(r, now) > 0 && !s.paced(x, w.refused) && !stillHeld {
			return true
		}
	}
	return false
}

// accountHasRoom reports whether any message of an ESME account could be sent now. A route with
// a half-open circuit breaker qualifies if it allows a trial request.
func (s *routeStates) accountHasRoom(a *policy.Account, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return slices.ContainsFunc(a.AllowedRoutes, func(r *policy.Route) bool {
		x := s.get(r)
		return (x.circuit.closed() || x.circuit.wantsProbe() || x.circuit.exempt != exemptNone) && !x.paused && x.room(r, now) > 0
	})
}

// choose returns a route that has free capacity for a message, or nil if there is none now.
// It sets p.held if the message waits for a caution.
func (s *routeStates) choose(p *plannedMessage, now time.Time) *policy.Route {
	if p.routes.MustWait(now) {
		return nil
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if p.preferred != nil && s.canUsePreferred(p, now) {
		return p.preferred
	}
	if best := s.withMostCredit(p, avoidFailed, now); best != nil {
		return best
	}
	for r := range s.healthy(p.group(), avoidFailed) {
		if s.holdsBack(p, r, now) {
			p.held = true
			return nil
		}
	}
	if p.move.failed == "" {
		return nil
	}
	// The first try avoided the routes on which this message failed. If the other routes are
	// all busy, allow the failed routes too, unless they have given up the message.
	return s.withMostCredit(p, allowFailed, now)
}

// takes reports whether the healthy route r can start a call with p now. The caller must hold s.mu.
func (s *routeStates) takes(p *plannedMessage, r *policy.Route, x *routeState, now time.Time) bool {
	return x.room(r, now) > 0 && !s.paced(x, p.refused) && !s.waitsForParts(p, r) && !s.holdsBack(p, r, now)
}

// withMostCredit chooses a route by smooth weighted round-robin. Each route has a counter,
// called its credit. Every route with free capacity first adds its weight to its credit. The
// route with the highest credit wins. The winner's credit then drops by the sum of the added
// weights. The caller must hold s.mu.
func (s *routeStates) withMostCredit(p *plannedMessage, rule failedRule, now time.Time) *policy.Route {
	var best *policy.Route
	var bestState *routeState
	total := 0
	for r, x := range s.healthy(p.group(), rule) {
		if !s.takes(p, r, x, now) {
			continue
		}
		x.credit += r.Weight
		total += r.Weight
		if best == nil || x.credit > bestState.credit {
			best, bestState = r, x
		}
	}
	if best != nil {
		bestState.credit -= total
	}
	return best
}
