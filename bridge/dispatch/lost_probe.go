package dispatch

import (
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// messagesPerProbe is how many messages another route must take before a further message is risked
// as a probe. A wait would not do: at a quiet site, each message comes after the wait.
const messagesPerProbe = 20

// countForProbes counts a call towards the next probes of other routes. If the call is a lost probe,
// the count for its own route begins anew. The caller must hold s.mu.
func (s *routeStates) countForProbes(x *routeState, c *call, a *provider.Answer) {
	x.tally += len(c.members)
	switch {
	case a.Kind == store.OutcomeAccepted:
		x.atLostProbe = nil
	case a.Kind == store.OutcomeUncertain || a.Outage || isRefusal(a) || c.mayMove:
		x.tally += messagesPerProbe // This route may be no better. A bad number says nothing about that.
	}
	if c.probe && a.Kind == store.OutcomeUncertain {
		x.atLostProbe = make(map[string]int, len(s.states))
		for name, other := range s.states {
			x.atLostProbe[name] = other.tally
		}
	}
}

// staysAway reports whether route r has lost a probe, and the routes that would take p have done too
// little since. The caller must hold s.mu.
func (s *routeStates) staysAway(p *plannedMessage, r *policy.Route) (stays bool) {
	before := s.get(r).atLostProbe
	if before == nil {
		return false
	}
	for other, x := range s.healthy(p.group(), nil) {
		if !x.usable() || x.tally-before[other.Name] >= messagesPerProbe {
			return false
		}
		stays = true
	}
	return stays
}
