package dispatch

import (
	"slices"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// messagesPerProbe is how many messages another route must take before a further message is risked
// as a probe. A wait would not do: at a quiet site, each message comes after the wait.
const messagesPerProbe = 20

// An acceptedCall may still get a failure report.
type acceptedCall struct {
	number store.Number // its last message
	tally  int          // of its route, with this call
}

// countForProbes counts a call towards the next probes of other routes. If the call is a lost probe,
// the count for its own route begins anew. The caller must hold s.mu.
func (s *routeStates) countForProbes(x *routeState, c *call, a *provider.Answer) {
	x.tally += len(c.members)
	switch {
	case a.Kind == store.OutcomeAccepted:
		x.atLostProbe = nil
		x.lastAccepted = append(x.lastAccepted, acceptedCall{number: c.members[len(c.members)-1].Number, tally: x.tally})
		x.lastAccepted = x.lastAccepted[max(0, len(x.lastAccepted)-messagesPerProbe):]
	case a.Kind == store.OutcomeUncertain || a.Kind == store.OutcomeRejected || a.Outage || isRefusal(a) || c.mayMove:
		x.tally += messagesPerProbe // This route may be no better.
	}
	// A message that has failed before may fail for its own sake.
	isFirstCall := c.members[0].Status.Attempt == 0
	if c.probe && a.Kind == store.OutcomeUncertain && isFirstCall {
		x.atLostProbe = make(map[string]int, len(s.states))
		for name, other := range s.states {
			x.atLostProbe[name] = other.tally
		}
	}
}

// staysAway reports whether p should stay on its backup routes instead of probing route r. That is so
// if r has lost a probe, and each of them has since taken few messages and failed none. The caller must
// hold s.mu.
func (s *routeStates) staysAway(p *plannedMessage, r *policy.Route) (stays bool) {
	own := s.get(r)
	if own.atLostProbe == nil {
		return false
	}
	for other, x := range s.healthy(p.group(), allowFailed) {
		tookEnough := x.tally-own.atLostProbe[other.Name] >= messagesPerProbe
		if !x.usable() || tookEnough || slices.Contains(own.failingBackups, other.Name) {
			return false
		}
		stays = true
	}
	return stays
}

// findFailingBackups returns the routes whose reports free a probe of route x. It reads the store, so it
// runs once in a round, and not for each waiting message. The caller must hold s.mu.
func (s *routeStates) findFailingBackups(x *routeState) (names []string) {
	if x.atLostProbe == nil || !x.circuit.wantsProbe() {
		return nil
	}
	for name, other := range s.states {
		if other != x && s.lastReportFailed(other, x.atLostProbe[name]) {
			names = append(names, name)
		}
	}
	return names
}

// lastReportFailed reports whether the route's last message with a delivery report has failed. Newer
// messages may still wait for theirs. Only calls after the given tally count, so that one failure
// frees one probe. The caller must hold s.mu.
func (s *routeStates) lastReportFailed(x *routeState, since int) bool {
	for _, c := range slices.Backward(x.lastAccepted) {
		if c.tally <= since {
			break
		}
		_, status, err := s.node.Store.Lookup(c.number)
		if err == nil && status.State == store.StateFinal {
			return status.Ending != store.EndDelivered && status.Ending != store.EndUnknown
		}
	}
	return false
}
