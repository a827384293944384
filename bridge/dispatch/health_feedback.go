package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// learn uses the answer to an API call to update the route's circuit breaker and sending rate.
func (s *routeStates) learn(c *call, a *provider.Answer) {
	s.mu.Lock()
	defer s.mu.Unlock()
	x, now := s.states[c.route.Name], s.node.Steady()
	if x.standing.mainland == 0 {
		x.refusedSince = now
	}
	defer x.standing.learn(c, a, &x.circuit) // after the circuit has changed
	defer x.suspects.learn(c, a, &x.circuit)
	x.caution.learn(c, a, now)
	s.countForProbes(x, c, a)
	s.noteCall(&x.history, c, a, now)
	s.learnBatchDenial(&x.batchDenial, c, a, now)
	if a.Kind == store.OutcomeAccepted {
		delete(x.singly, c.key.template)
	}
	if a.Kind == store.OutcomeRetry && !a.Throttled { // A route that is down must not delay the failover.
		x.parts.refund(c)
	}
	if a.Throttled {
		x.parts.overload.noteThrottled(&c.members[0], now)
	}
	// Throttling lowers the rate, unless the same message was already throttled on its previous
	// attempt. Once the route gives up its messages, a low rate would only delay their move.
	throttlesNewMessage := a.Throttled && !c.repeats(a)
	if throttlesNewMessage && !x.unaccepted.givesUp(now) {
		x.rate.halve(c.route.QPS, now)
	}
	switch {
	case isRefusal(a):
		s.learnRefusal(x, c, a, now)
	case x.circuit.suspendedSince(c.generation):
		x.learnWhileSuspended(c, a)
	case c.generation != x.circuit.generation:
	case c.failed(a):
		s.learnOutage(x, c, a, now)
	case showsRouteWorks(a):
		s.learnSuccess(x, c, a, now)
	case a.Kind == store.OutcomeRetry:
		x.circuit.skip(c)
	case c.probe && x.circuit.noResult(c.generation, now):
		s.logCircuit(c.route.Name, x)
	}
}

// showsRouteWorks reports whether an answer that is no failure counts as a success for the circuit.
func showsRouteWorks(a *provider.Answer) bool {
	return a.Throttled || a.Kind == store.OutcomeAccepted || a.Kind == store.OutcomeRejected
}

// learnWhileSuspended counts a call that was in flight when its circuit was suspended. The whole
// link is silent, so a failure counts even if its phone has failed before.
func (x *routeState) learnWhileSuspended(c *call, a *provider.Answer) {
	switch {
	case c.failed(a):
		x.circuit.failures++
	case showsRouteWorks(a):
		x.outages, x.refusals = nil, nil
		x.circuit.failures = 0
	}
}

// learnSuccess handles an answer that shows that the route works. The caller must hold s.mu.
func (s *routeStates) learnSuccess(x *routeState, c *call, a *provider.Answer, now time.Time) {
	x.outages, x.refusals = nil, nil
	if c.probe && a.Kind == store.OutcomeAccepted {
		x.circuit.openFor = 0 // Otherwise a partial outage would lead to ever longer periods.
	}
	switch {
	// The circuit opened because the provider refused messages. An accepted message shows that
	// the route works again.
	case x.circuit.exempt == exemptUnrefused && a.Kind == store.OutcomeAccepted:
		x.circuit.close(now)
		s.logCircuit(c.route.Name, x)
	case (c.probe || x.circuit.closed()) && x.circuit.success(c.generation, now):
		s.logCircuit(c.route.Name, x)
	}
}

// learnOutage handles an API call that got no usable answer. A failure to connect always counts
// against the route's circuit breaker. A failure after the request was sent counts only once
// per phone number, because one bad message could be the cause, unless the message has a backup
// route. The caller must hold s.mu.
func (s *routeStates) learnOutage(x *routeState, c *call, a *provider.Answer, now time.Time) {
	p, written := &c.members[0], a.Kind != store.OutcomeRetry || a.Internal
	knownPhone := x.suspects.explain(c, a)
	// Batches with different first phones can share the phone that makes them fail.
	repeatsBatch := len(c.members) > 1 && knownPhone
	newPhone := a.Outage && !repeatsBatch && x.outages.add(p.phone())
	counts := newPhone || !written || c.lost
	closed := x.circuit.closed()
	switch {
	case c.probe && a.Internal:
		x.circuit.restSuspects(now, knownPhone)
	case (c.probe || closed && counts) && x.circuit.failure(c.generation, now, a.Code):
		s.logCircuit(c.route.Name, x)
		if a.Internal {
			x.circuit.restSuspects(now, knownPhone)
		}
	}
	switch exempt := &x.circuit.exempt; {
	case x.circuit.closed():
	case !written, *exempt == exemptMainland && !p.abroad():
		*exempt = exemptNone
	case closed && c.lost && !x.outages.full(): // That is too little evidence to stop the messages without a backup route.
		*exempt = exemptUnrefused
	case closed, *exempt == exemptUnrefused && x.outages.full():
		*exempt = exemptMainland
		if slices.ContainsFunc(x.outages, provider.IsMainlandMobile) {
			*exempt = exemptNone
		}
	}
}

// logCircuit logs the new state of a route's circuit breaker. The caller must hold s.mu.
func (s *routeStates) logCircuit(route string, x *routeState) {
	switch x.circuit.state {
	case circuitOpen:
		s.node.Log.Warn("circuit open", "route", route, "code", x.circuit.code, "open_for", x.circuit.until.Sub(x.circuit.since))
	case circuitHalfOpen:
		s.node.Log.Info("circuit half-open", "route", route)
	case circuitClosed:
		s.node.Log.Info("circuit closed", "route", route)
	}
}
