package dispatch

import (
	"context"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider/liveness"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A probe without an answer is uncertain, and some uncertain messages are never sent again. Such a
// message waits until the API answers a ping, which is a read-only call. The wait has two limits,
// because queries may fail while sending works.
const (
	// lastChance is the time before its expiry at which a message stops waiting. It includes the
	// time until the next round.
	lastChance = time.Minute + state.IdleScanInterval
	// maxPingWait ends the wait of a message with a long validity.
	maxPingWait = 10 * time.Minute
)

// pingRoutes starts the pings that are due. They may overlap, so that a ping that hangs does not
// delay the recovery, and a slow answer still counts.
//
// The open period has no pings, and no answered query shortens it.
func (l *leadership) pingRoutes(ctx context.Context, pol *policy.Policy) {
	for _, r := range pol.Routes {
		if !l.routes.claimPing(r) {
			continue
		}
		l.calls.Go(func() {
			ctx, cancel := context.WithTimeout(ctx, r.Timeout.Std()+callMargin)
			defer cancel()
			l.routes.monitor.Ping(ctx, r.Name)
			state.Signal(l.routes.freed)
		})
	}
}

// claimPing reports whether a ping of route r is due. If so, it sets the time of the next one.
func (s *routeStates) claimPing(r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	x, now := s.get(r), s.node.Steady()
	if s.monitor == nil || x.paused || now.Before(x.nextPing) {
		return false
	}
	if !s.awaitsAnswer(r, x) && !s.monitor.WantsCheck(r.Name) {
		return false
	}
	x.nextPing = now.Add(liveness.PingEvery)
	return true
}

// awaitsAnswer reports whether a route is half-open after an outage, and nothing shows yet that
// its API is back. The caller must hold s.mu.
func (s *routeStates) awaitsAnswer(r *policy.Route, x *routeState) bool {
	if s.monitor == nil || x.circuit.state != circuitHalfOpen {
		return false
	}
	// A slow API sends the SMS, although its answers come too late.
	lastCallExecuted := len(x.unanswered) > 0 && x.unanswered[len(x.unanswered)-1].confirmed
	return !lastCallExecuted && s.monitor.Down(r.Name, x.circuit.since)
}

// spares reports whether p must not be the probe of route r yet.
func (s *routeStates) spares(plan *roundPlan, p *plannedMessage, r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	x := s.get(r)
	if s.staysAway(p, r) && s.risks(p, r, plan.now) {
		return true
	}
	if !s.awaitsAnswer(r, x) {
		return false
	}
	waited := min(plan.now.Sub(store.FromMillis(p.DueAt)), s.node.Steady().Sub(x.circuit.since))
	return !s.canBeResent(p, r, plan.now) && !p.validity().Over(plan.now.Add(lastChance)) && waited < maxPingWait
}

// canBeResent reports whether p would get another call if route r lost this one.
func (s *routeStates) canBeResent(p *plannedMessage, r *policy.Route, now time.Time) bool {
	class := s.current.Load().ClassOf(p.Message)
	provesUnsent := r.HasQueries() && s.monitor.ProvesUnsent(r.Name)
	return class.OnUncertain == "resend" && provesUnsent && p.validity().LastsUntilResend(now)
}
