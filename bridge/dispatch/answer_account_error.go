package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// A provider can keep refusing some messages while it accepts others. Retries of the refused
// messages are rate-limited, so that they do not use up the route's capacity.
const (
	refusedShare = 10 // failing retries can use at most 1/refusedShare of the route's qps
	// openRetryInterval is the minimum time between such retries while the route's circuit
	// breaker is not closed.
	openRetryInterval = time.Second
)

// isRefusal reports whether an answer indicates a problem with the provider account or inside
// the provider. Such an answer does not show whether other messages would be refused too. For
// example, isv.AMOUNT_NOT_ENOUGH (no credit) may apply only to international numbers.
//
// A message centre's ESME_RSYSERR, ESME_RX_T_APPN and ESME_RINVBNDSTS count too, for their route only.
func isRefusal(a *provider.Answer) bool { return a.Account || a.Declined }

// wasRefused reports whether the provider refused the last attempt to send a message. It
// compares the message's stored error code with the codes of earlier refusals. This avoids
// keeping a list of refused messages in memory.
func (s *routeStates) wasRefused(st *store.Status) bool {
	if st.Err == "" {
		return false
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.refusalErrs[st.Err]
}

// failedPhones lists the distinct destinations of the API calls that have failed since the last
// success. It holds at most circuitFailures phone numbers.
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

// learnRefusal counts a refused call. The route's circuit breaker opens when calls to several
// phone numbers are refused with the same code. Three kinds of calls are not counted:
//
//   - Retries of a refused message, because they give no new information.
//   - Batches, because a single message may have caused the refusal. After a refused batch,
//     messages with its template are sent one by one.
//   - International messages, because the provider has separate credit and permissions for
//     them.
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
	// The circuit opened because the provider was unreachable. Even a refusal shows that the
	// provider is reachable again.
	case c.probe && x.circuit.exempt != exemptUnrefused:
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

// opensImmediately reports whether this one answer is enough to open the circuit. The route
// must have the option rest_at_once, and the answer must report an error of the provider
// account.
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
		// The exemption says which messages may bypass the open circuit. A circuit that is
		// already open keeps its exemption.
		if x.circuit.closed() {
			x.circuit.exempt = exempt
		}
		if x.circuit.trip(now, a.Code) {
			s.logCircuit(name, x)
		}
	}
}

// affectedRoutes returns the routes that a failed API call affects. It creates any missing
// routeState for these routes. An error of the provider account affects all routes with that
// account. Other errors affect only the call's route. The caller must hold s.mu.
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
