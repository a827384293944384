package dispatch

import (
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// riskEvery is the time between two risky calls while the API has answered nothing.
const riskEvery = 2 * time.Second

// A caution limits the risky calls of a route until the route has answered a call of this leader.
// A risky call has one message, which cannot be resent. The circuit alone does not protect such
// messages: a new leader begins with closed circuits, also in the middle of an outage.
type caution struct {
	since    time.Time // when this leader first saw the route
	answered bool      // whether a call was answered, or confirmed later
	running  int       // risky calls in flight
	next     time.Time // earliest time for the next risky call, unless the API answers queries

	// Only the planner changes these fields, so that no message overtakes another within a round.
	active  bool
	allowed int // risky calls that this round may still plan
}

// startCaution sets the number of risky calls for a round. The caller must hold s.mu.
func (s *routeStates) startCaution(r *policy.Route, x *routeState, now time.Time) {
	k := &x.caution
	if k.active = s.monitor != nil && !k.answered; !k.active {
		return
	}
	// Queries can work while sending fails. So never risk more than it takes to open the circuit.
	k.allowed = circuitFailures - x.circuit.failures - k.running
	switch {
	case hasQueries(r) && s.monitor.Answers(r.Name, k.since):
	case now.Before(k.next):
		k.allowed = 0
	default:
		k.allowed = min(k.allowed, 1)
	}
}

// full reports whether this round may plan no further risky call.
func (k *caution) full() bool { return k.active && k.allowed <= 0 }

// begin counts a planned call.
func (k *caution) begin(c *call) {
	if c.risky {
		k.allowed--
		k.running++
		k.next = c.planned.Add(riskEvery)
	}
}

// end counts a call as ended. If its message is not uncertain, the next one need not wait.
func (k *caution) end(c *call, uncertain bool) {
	if !c.risky {
		return
	}
	k.running--
	if isLatest := k.next.Equal(c.planned.Add(riskEvery)); isLatest && !uncertain {
		k.next = time.Time{}
	}
}

// learn notes the answer to any call of the route.
func (k *caution) learn(c *call, a *provider.Answer) {
	uncertain := a.Kind == store.OutcomeUncertain
	k.end(c, uncertain)
	// Our own client and a proxy refuse too, but without a RequestId or a code of the provider.
	// An unknown code is uncertain like an internal error, but may concern only its message.
	refusedByAPI := a.Said != "" || a.RequestID != "" && !uncertain
	if a.Kind == store.OutcomeAccepted || refusedByAPI && !a.Outage {
		k.answered = true
	}
}

// cautionWantsPing reports whether an answered query would end the wait after a failed call. The
// caller must hold s.mu.
func (s *routeStates) cautionWantsPing(r *policy.Route, x *routeState, now time.Time) bool {
	k := &x.caution
	return k.active && now.Before(k.next) && x.circuit.closed() && s.monitor.Down(r.Name, k.since)
}

// risks reports whether a call with p would be a risky call of route r.
func (s *routeStates) risks(p *plannedMessage, r *policy.Route, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(r).caution.active && !s.canBeResent(p, r, now)
}

// holdsBack reports whether p must wait for the caution of route r. The caller must hold s.mu.
func (s *routeStates) holdsBack(p *plannedMessage, r *policy.Route, x *routeState, now time.Time) bool {
	return x.caution.full() && !s.canBeResent(p, r, now)
}
