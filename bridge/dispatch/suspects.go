package dispatch

import (
	"errors"
	"slices"

	"smppbridge/bridge/internal/fault"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// maxSuspects bounds the memory of a route. A phone that is forgotten costs one more failed call.
const maxSuspects = 10_000

// suspects holds the phones whose calls have got an internal error of the provider, until a call to
// the phone is accepted. The phone may be the cause. So its messages join no batch, and its repeated
// failures say nothing about the route. The value is true if the phone has failed in a call of its own.
type suspects map[string]bool

func isInternalError(a *provider.Answer) bool { return errors.Is(a.Cause, fault.ErrInternal) }

// has reports whether the phone of p is a suspect.
func (k suspects) has(p *plannedMessage) bool {
	if len(k) == 0 {
		return false
	}
	_, ok := k[p.phone()]
	return ok
}

// failedAlone reports whether the phone of p has got an internal error in a call of its own.
func (k suspects) failedAlone(p *plannedMessage) bool { return len(k) > 0 && k[p.phone()] }

// explain reports whether an earlier failure of one of the call's phones explains the answer.
func (k suspects) explain(c *call, a *provider.Answer) bool {
	switch {
	case !isInternalError(a):
		return false
	case len(c.members) == 1:
		return k.failedAlone(&c.members[0])
	}
	return slices.ContainsFunc(c.members, func(p plannedMessage) bool { return k.has(&p) })
}

// learn adds or removes the phones of a call.
func (k suspects) learn(c *call, a *provider.Answer) {
	switch {
	case a.Kind == store.OutcomeAccepted && len(k) > 0:
		for i := range c.members {
			delete(k, c.members[i].phone())
		}
	case isInternalError(a):
		if len(k)+len(c.members) > maxSuspects {
			clear(k)
		}
		for i := range c.members {
			phone := c.members[i].phone()
			k[phone] = k[phone] || len(c.members) == 1
		}
	}
}

// blamesPhone reports whether the failure of a probe points to its phone rather than to the route.
// For a new phone, that needs a sign that the outage is over, and holds only once in a row.
func (x *routeState) blamesPhone(probe *call, a *provider.Answer) bool {
	seemsOver := x.circuit.successes > 0 || a.Code != x.circuit.code
	return x.suspects.explain(probe, a) || isInternalError(a) && seemsOver && !x.circuit.suspectsRest
}

// isSuspect reports whether the phone of p is a suspect of route r.
func (s *routeStates) isSuspect(p *plannedMessage, r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(r).suspects.has(p)
}

// failedAlone is suspects.failedAlone for route r.
func (s *routeStates) failedAlone(p *plannedMessage, r *policy.Route) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.get(r).suspects.failedAlone(p)
}
