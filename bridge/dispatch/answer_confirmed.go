package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// confirmWithin is how long a report or query can confirm a call for the circuit breaker.
const confirmWithin = 2 * time.Minute

// An unansweredCall got no usable answer, but the provider may have executed it.
type unansweredCall struct {
	attempt   store.AttemptID
	call      *call
	at        time.Time
	confirmed bool
}

// isConfirmed reports whether u now counts as a success of its route. The caller must hold s.mu.
func (s *routeStates) isConfirmed(u *unansweredCall, results *outcome.Outcomes) bool {
	if u.call.resumed {
		// The route works, but slowly, so a backup route is better. noteResumed handles an open circuit.
		return s.get(u.call.route).circuit.closed() && !s.hasBackup(u.call, "")
	}
	return results.Executed(u.attempt, u.call.members[0].Number)
}

// noteUnanswered keeps the latest unanswered calls of a route. Older calls, and calls from before
// a refusal or a failure to connect, say nothing about the route's present health.
func (s *routeStates) noteUnanswered(c *call, id store.AttemptID, a *provider.Answer) {
	if !c.failed(a) && !isRefusal(a) {
		return
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.states[c.route.Name]
	if a.Kind != store.OutcomeUncertain || isRefusal(a) {
		x.unanswered = nil
		return
	}
	x.unanswered = append(x.unanswered, unansweredCall{attempt: id, call: c, at: s.node.Steady()})
	x.unanswered = x.unanswered[max(0, len(x.unanswered)-circuitFailures):]
}

// learnConfirmed counts each unanswered call that a report, query or late response has confirmed as
// a success of its route. One such call ends the open period, and two close the circuit.
func (s *routeStates) learnConfirmed(results *outcome.Outcomes) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for name, x := range s.states {
		if len(x.unanswered) == 0 || x.circuit.offline {
			continue
		}
		now, total, fresh := s.node.Steady(), 0, false
		x.unanswered = slices.DeleteFunc(x.unanswered, func(u unansweredCall) bool { return now.Sub(u.at) > confirmWithin })
		for i := range x.unanswered {
			u := &x.unanswered[i]
			if !u.confirmed && s.isConfirmed(u, results) {
				u.confirmed, fresh = true, true
			}
			if u.confirmed {
				total++
			}
		}
		switch {
		case !fresh:
			continue
		case x.circuit.closed():
			x.circuit.success(x.circuit.generation, now)
		case total >= circuitSuccesses:
			x.circuit.close(now)
			s.logCircuit(name, x)
		default:
			x.circuit.until = now
		}
		x.outages = nil
		x.atLostProbe = nil
		x.caution.noteAnswer(now)
	}
}
