package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Retries of refused messages are rate-limited, so that the route has capacity for other
// messages.
const (
	refusedShare      = 10          // failing retries can use at most 1/refusedShare of the route's qps
	openRetryInterval = time.Second // minimum interval between these retries while the circuit is not closed
)

// isRefusal reports whether the provider refused a call because of an account error or an
// internal error. The answer does not say how many messages are affected. For example,
// isv.AMOUNT_NOT_ENOUGH may apply only to international numbers.
func isRefusal(a *provider.Answer) bool { return a.Account || a.Declined }

// wasRefused reports whether the last attempt of a message ended with a refusal. It checks the
// stored error code, so the leader needs no memory per message.
func (s *routeStates) wasRefused(st *store.Status) bool {
	if st.Err == "" {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusalErrs[st.Err]
}

// failedPhones lists distinct phone numbers whose calls have failed since the last success. It
// holds at most circuitFailures numbers.
type failedPhones []string

// add adds a phone number unless it is already present or the list is full. It reports whether
// the number was added.
func (k *failedPhones) add(phone string) bool {
	if k.full() || slices.Contains(*k, phone) {
		return false
	}
	*k = append(*k, phone)
	return true
}

func (k *failedPhones) full() bool { return len(*k) >= circuitFailures }

// learnRefusal counts a refused call. The circuit opens when several phone numbers are refused
// with the same code. Three kinds of calls are not counted:
//
//   - Retries of a refused message, because they give no new information.
//   - Batches, because one message may have caused the refusal. Messages with the same template
//     are then sent one by one.
//   - International messages, because they have separate credit and permissions.
//
// The caller must hold s.mu.
func (s *routeStates) learnRefusal(x *routeState, c *call, a *provider.Answer, now time.Time) {
	p := &c.members[0]
	s.refusalErrs[a.Err] = true
	if c.opensImmediately(a) {
		s.openCircuits(c, a, now, exemptNone)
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
	case c.probe && x.circuit.exempt != exemptUnrefused: // the circuit opened because the provider was unreachable, so even a refusal shows recovery
		s.learnSuccess(x, c, a, now)
	case p.refused || len(c.members) > 1 || p.abroad():
		x.circuit.skip(c)
	case c.probe:
		s.openCircuits(c, a, now, exemptUnrefused)
	case x.circuit.closed():
		if a.Code != x.refusalCode {
			x.refusalCode, x.refusals = a.Code, nil
		}
		if x.refusals.add(p.Message.Phone); x.refusals.full() {
			s.openCircuits(c, a, now, exemptUnrefused)
		}
	}
}

// opensImmediately reports whether this one answer must open the circuit, because the route has the
// option rest_at_once.
func (c *call) opensImmediately(a *provider.Answer) bool {
	return c.route.RestAtOnce && a.Account && !a.BatchDenied
}

// paceRefused postpones the next retry of any refused message on the route.
func (x *routeState) paceRefused(qps int, now time.Time) {
	gap := refusedShare * time.Second / time.Duration(max(qps, 1))
	if !x.circuit.closed() {
		gap = max(gap, openRetryInterval)
	}
	x.refusedUntil = now.Add(min(max(x.refusedUntil.Sub(now), 0)+gap, maxBackoff))
}

// openCircuits opens the circuits of the routes that an answer affects. It skips circuits that
// have changed since the call was planned. The caller must hold s.mu.
func (s *routeStates) openCircuits(c *call, a *provider.Answer, now time.Time, exempt exemption) {
	for _, name := range s.affectedRoutes(c, a) {
		x := s.states[name]
		changed := x.circuit.since.After(c.planned)
		if name == c.route.Name {
			changed = x.circuit.generation != c.generation
		}
		if changed {
			continue
		}
		if x.circuit.closed() { // if the circuit is open because of an outage, do not let more messages bypass it
			x.circuit.exempt = exempt
		}
		if x.circuit.trip(now, a.Code) {
			s.logCircuit(name, x)
		}
	}
}

// affectedRoutes returns the routes that a failed call affects, and creates their states. An account
// error affects all routes of the Alibaba Cloud account. Other errors affect only the call's
// route. The caller must hold s.mu.
func (s *routeStates) affectedRoutes(c *call, a *provider.Answer) []string {
	names := []string{c.route.Name}
	for name, r := range s.current.Load().Routes {
		if a.Account && r.Account == c.route.Account && name != c.route.Name {
			s.get(r)
			names = append(names, name)
		}
	}
	return names
}
