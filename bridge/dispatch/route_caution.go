package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// trustFor is how long an answered call shows that its route works.
const trustFor = time.Second

// A caution limits the risky calls of a route that has not just answered. A call is risky if its
// message cannot be resent. The circuit alone does not protect such messages: a whole burst is in
// flight before its first call fails.
//
// An answered query does not lift the caution. A held message may take a route of the same priority,
// but a lower one only when the circuit opens.
type caution struct {
	answeredAt time.Time // when a call was last answered or confirmed
	answers    uint64    // the number of such events
	running    int       // risky calls in flight
	oldRunning int       // those of them that began before the last answer
	newFailed  int       // failed calls that began after the last answer

	// Only the planner changes these fields, so that no message overtakes another within a round.
	active  bool
	allowed int // risky calls that this round may still plan
	old     int // the calls that lower "allowed", but began before the last answer
}

// startRound allows as many risky calls as it takes to open the circuit.
func (k *caution) startRound(breaker *circuit, now time.Time) {
	k.active = now.Sub(k.answeredAt) > trustFor
	k.allowed = circuitFailures - breaker.failures - k.running
	k.old = max(0, breaker.failures-k.newFailed) + k.oldRunning
}

// cautionIsFull reports whether this round may plan no further risky call of a group on route r. The
// caller must hold s.mu.
//
// If only some calls hang, they hold back those that would succeed, so their timeouts come in a row
// and open the circuit. That saves the messages that have a backup route, but only delays the others.
// For these, the calls from before the last answer do not count.
func (s *routeStates) cautionIsFull(w group, r *policy.Route) bool {
	k := &s.get(r).caution
	if !k.active || k.allowed > 0 {
		return false
	}
	return k.allowed+k.old <= 0 || s.groupHasBackup(w, r, "")
}

// begin counts a planned call.
func (k *caution) begin(c *call) {
	c.answersBefore = k.answers
	if c.risky {
		k.allowed--
		k.running++
	}
}

// end counts a call as ended.
func (k *caution) end(c *call) {
	if !c.risky {
		return
	}
	k.running--
	if c.answersBefore != k.answers {
		k.oldRunning--
	}
}

// noteAnswer records that the route works.
func (k *caution) noteAnswer(now time.Time) {
	k.answeredAt = now
	k.answers++
	k.oldRunning = k.running
	k.newFailed = 0
}

// learn notes the answer to any call of the route.
func (k *caution) learn(c *call, a *provider.Answer, now time.Time) {
	k.end(c)
	if c.failed(a) && c.answersBefore == k.answers {
		k.newFailed++
	}
	// Our own client and a proxy refuse too, but without a RequestId or a code of the provider.
	// An unknown code is uncertain like an internal error, but may concern only its message.
	refusedByAPI := a.Said != "" || a.RequestID != "" && a.Kind != store.OutcomeUncertain
	if a.Kind == store.OutcomeAccepted || refusedByAPI && !c.failed(a) {
		k.noteAnswer(now)
	}
}

// isOnlyWorkingRoute reports whether the call's route has answered within giveUpAfter, and its messages have no backup.
// Slow calls end in waves, which can be further apart than trustFor.
func (s *routeStates) isOnlyWorkingRoute(c *call) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	hasJustAnswered := s.node.Steady().Sub(s.get(c.route).caution.answeredAt) <= giveUpAfter
	return hasJustAnswered && !s.hasBackup(c, "")
}

// risks reports whether a call with p would be a risky call of route r.
func (s *routeStates) risks(p *plannedMessage, r *policy.Route, now time.Time) bool {
	return s.monitor != nil && !s.canBeResent(p, r, now)
}

// cannotOpen reports whether the circuit has already counted the phone of a call, and would ignore its
// failure. The caution ignores it too, or one phone could hold up all others. The caller must hold s.mu.
func (s *routeStates) cannotOpen(x *routeState, c *call) bool {
	return len(x.outages) > 0 && slices.Contains(x.outages, c.members[0].phone()) && !s.hasBackup(c, "")
}

// risksAlone reports whether the caution of route r keeps p out of batches.
func (s *routeStates) risksAlone(p *plannedMessage, r *policy.Route, now time.Time) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(r).caution.active && s.risks(p, r, now)
}

// holdsBack reports whether p must wait for the caution of route r. The caller must hold s.mu.
func (s *routeStates) holdsBack(p *plannedMessage, r *policy.Route, now time.Time) bool {
	return s.cautionIsFull(p.group(), r) && s.risks(p, r, now)
}
