package simulation

import (
	"cmp"
	"slices"
	"time"
)

// This file has the rules of "Codes are not probes" in bridge/dispatch/README.md.
const (
	pingEvery  = sec
	lastChance = time.Minute // before its expiry, a message stops waiting
)

// findPingWaits returns the periods in which the route's circuit can have been half-open, and no query
// need have been answered yet.
func (j *judge) findPingWaits(route string) (list spans) {
	var failing spans
	closed := j.rests(route)
	for _, f := range j.outagesOf(route) {
		failing = append(failing, f.span)
		if f.outage == refusedConnections {
			closed = append(closed, at(f.to+reconnectEvery))
		}
	}
	for _, q := range filter(j.queries, func(q query) bool { return q.route == route && !q.answered }) {
		failing = append(failing, at(q.at))
	}
	for i := range failing {
		failing[i].to += pingEvery + slowestAnswer
	}
	for _, c := range closed {
		answering := failing.gaps(span{c.to + pingEvery, never})
		list = append(list, span{c.to, answering[0].from})
	}
	return list
}

// mayAwaitPing returns the periods in which the message can have waited for the route's ping.
func (j *judge) mayAwaitPing(m *message, route string) spans {
	until := j.expiry(m).to - lastChance
	if !j.mayLackResend(m, route, span{m.submitted(), until}) {
		return nil
	}
	list := slices.Clone(j.pingWaits[route])
	list.endAt(until)
	return list
}

// mayLackResend reports whether a lost call on the route can have been the message's last in the period.
func (j *judge) mayLackResend(m *message, route string, period span) bool {
	reports := j.anyVersion(period, func(s *settings) bool { return !s.classes[m.class].resend })
	mayBeSecondSMS := j.hasSecondWay(m) && slices.ContainsFunc(m.calls, (*call).atTencent)
	return reports || mayBeSecondSMS || route == tencentRoute
}

// checkProbes checks that no message is spent on a known outage. With checkWaits, it follows that a code
// from that time is sent if the provider returns before the code's last minute.
func (j *judge) checkProbes(m *message) {
	for _, c := range m.calls {
		decided := span{c.at - j.callLag(c), c.at}
		resends := j.anyVersion(decided, func(s *settings) bool { return s.classes[m.class].resend })
		canWait := c.at < j.expiry(m).from-lastChance-patience
		if !resends && canWait && j.knowsOutage(c) {
			j.offence(m, "call %s is spent on a known outage, and cannot be repeated", c.outID)
		}
	}
}

// knowsOutage reports whether the call's route at Alibaba Cloud has answered nothing since enough calls
// of this leader failed to open the circuit.
func (j *judge) knowsOutage(c *call) bool {
	outages := filter(j.outagesOf(c.route), func(f *fault) bool {
		return f.outage == answerLost && !f.spares(c.node) && f.contains(at(c.at))
	})
	terms := filter(j.terms, func(t *term) bool { return t.node == c.node && t.contains(at(c.at)) })
	if c.atTencent() || len(outages) == 0 || len(terms) == 0 {
		return false
	}
	// Until then, the late answer to an earlier call can reset the count.
	since := max(outages[0].from, terms[0].from)
	counted := span{since + slowestAnswer, c.at - j.callLag(c)}
	failed := filter(j.calls, func(o *call) bool {
		return o.node == c.node && o.route == c.route && o.at > since && counted.contains(at(o.ended))
	})
	if !opensCircuit(failed) {
		return false
	}
	first := slices.MinFunc(failed, func(a, b *call) int { return cmp.Compare(a.ended, b.ended) })
	return !j.maySuspectFilter(c, first.ended)
}

// After an internal error, each of these may probe at once.
const otherTemplates = 2

// checkInternalErrors checks that the API's own errors open the circuit. The route then gets only probes,
// between two open periods at most one for each template, and one for a phone that has failed before.
func (j *judge) checkInternalErrors(route string) {
	for _, f := range filter(j.outagesOf(route), func(f *fault) bool { return f.outage == answerInternal }) {
		for _, t := range j.terms {
			// Until then, the late answer to an earlier call can reset the count.
			period := span{max(f.from, t.from) + slowestAnswer, f.to}
			var failed, probes []*call
			for _, c := range filter(j.callsIn(t, route), func(c *call) bool { return period.contains(at(c.at)) }) {
				if opensCircuit(filter(failed, func(o *call) bool { return o.ended < c.at-j.callLag(c) })) {
					probes = append(probes, c)
				}
				if len(c.members) == 1 && !j.mayLoseAnswer(c) { // Batches that share a phone count once.
					failed = append(failed, c)
				}
			}
			const allowed = 2 + otherTemplates
			for i := allowed; i < len(probes); i++ {
				if c := probes[i]; c.at < probes[i-allowed].at+firstRest {
					j.offence(c.members[0], "call %s goes to route %s, although its internal errors must have opened the circuit", c.outID, route)
				}
			}
		}
	}
}

// opensCircuit reports whether the failed calls went to enough phones.
func opensCircuit(failed []*call) bool {
	phones := map[string]bool{}
	for _, c := range failed {
		phones[c.members[0].phone] = true
	}
	return len(phones) >= circuitFailures
}

// maySuspectFilter reports whether the call's node can have concluded that a filter blocks its queries,
// because its last query before the first failed call got no answer.
func (j *judge) maySuspectFilter(c *call, firstFailure moment) bool {
	asked := filter(j.queries, func(q query) bool { return q.node == c.node && q.route == c.route && q.at <= firstFailure })
	// Queries overlap, so the leader can take another one for its latest.
	return slices.ContainsFunc(asked, func(q query) bool { return !q.answered && q.at+slowestAnswer >= asked[len(asked)-1].at })
}
