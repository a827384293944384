package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Retries of refused messages are paced, so that they leave the route to other messages.
const (
	refusedShare   = 10          // retries that are refused again use one in so many calls of the route's qps
	refusedResting = time.Second // the least time between two of them while the route rests
)

// isRefusal reports whether the provider has refused a call and blames the account or itself. The answer does not
// tell how many messages the fault affects: isv.AMOUNT_NOT_ENOUGH may hold for numbers abroad only.
func isRefusal(a *provider.Answer) bool { return a.Account || a.Declined }

// wasRefused reports whether the last attempt of a message ended with a refusal. The stored err tells this, so the
// leader needs no memory per message.
func (s *routeStates) wasRefused(st *store.Status) bool {
	if st.Err == "" {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusalErrs[st.Err]
}

// A streak holds the different phones whose calls have failed since the route last worked, up to circuitFailures.
type streak []string

// add adds a phone, and reports whether the streak has grown.
func (k *streak) add(phone string) bool {
	if k.full() || slices.Contains(*k, phone) {
		return false
	}
	*k = append(*k, phone)
	return true
}

func (k *streak) full() bool { return len(*k) >= circuitFailures }

// learnRefusal counts a refused call. The route rests when different phones are refused with the same code. Three
// kinds of calls do not count: a retry of a refused message, which says nothing new; a batch, after which its template
// is sent one by one; and a message abroad, for which an account has separate credit and permissions. s.mu is held.
func (s *routeStates) learnRefusal(x *routeState, c *call, a *provider.Answer, now time.Time) {
	p := &c.members[0]
	s.refusalErrs[a.Err] = true
	if c.restsAtOnce(a) {
		s.rest(c, a, now, exemptNone)
		return
	}
	if len(c.members) > 1 {
		x.singly[c.key.template] = true
	}
	if p.refused {
		x.paceRefused(c.route.QPS, now)
	}
	switch {
	case c.generation != x.circuit.generation:
	case c.probe && x.circuit.exempt != exemptUnrefused: // an outage opened the circuit, and the provider answers again
		s.learnSuccess(x, c, a, now)
	case p.refused || len(c.members) > 1 || p.abroad():
		x.circuit.skip(c)
	case c.probe:
		s.rest(c, a, now, exemptUnrefused)
	case x.circuit.closed():
		if a.Code != x.refusalCode {
			x.refusalCode, x.refusals = a.Code, nil
		}
		if x.refusals.add(p.Message.Phone); x.refusals.full() {
			s.rest(c, a, now, exemptUnrefused)
		}
	}
}

// restsAtOnce reports whether the route's key rest_at_once applies to an answer.
func (c *call) restsAtOnce(a *provider.Answer) bool {
	return c.route.RestAtOnce && a.Account && !a.BatchDenied
}

// paceRefused postpones the next retry of any refused message on the route.
func (x *routeState) paceRefused(qps int, now time.Time) {
	gap := refusedShare * time.Second / time.Duration(max(qps, 1))
	if !x.circuit.closed() {
		gap = max(gap, refusedResting)
	}
	x.refusedUntil = now.Add(min(max(x.refusedUntil.Sub(now), 0)+gap, lastRetry))
}

// rest opens the circuits of the routes that an answer blames. A circuit that has changed since the call was planned is
// left alone. s.mu is held.
func (s *routeStates) rest(c *call, a *provider.Answer, now time.Time, exempt exemption) {
	for _, name := range s.blamed(c, a) {
		x := s.states[name]
		changed := x.circuit.since.After(c.drafted)
		if name == c.route.Name {
			changed = x.circuit.generation != c.generation
		}
		if changed {
			continue
		}
		if x.circuit.closed() { // a route that is down must not become usable for more messages
			x.circuit.exempt = exempt
		}
		if x.circuit.trip(now, a.Code) {
			s.logCircuit(name, x)
		}
	}
}

// blamed returns the route of a failed call, and the other routes of its Alibaba Cloud account if the answer blames the
// account. Each of them has a state. s.mu is held.
func (s *routeStates) blamed(c *call, a *provider.Answer) []string {
	names := []string{c.route.Name}
	for name, r := range s.current.Load().Routes {
		if a.Account && r.Account == c.route.Account && name != c.route.Name {
			s.get(r)
			names = append(names, name)
		}
	}
	return names
}
