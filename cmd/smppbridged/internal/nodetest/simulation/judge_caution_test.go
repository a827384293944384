package simulation

import "slices"

// This file has the rules of "Bursts" in bridge/dispatch/README.md.
const trustFor = sec

// callsIn returns the calls of a term on a route. The monitoring sees the term's beginning late.
func (j *judge) callsIn(t *term, route string) []*call {
	led := span{t.from - commitWithin, t.to}
	return filter(j.calls, func(c *call) bool { return c.node == t.node && c.route == route && led.contains(at(c.at)) })
}

// findCautions returns the periods in which a leader's calls on the route can have held others back:
// its failures in a row and its calls in flight can have been five, and it need not have had a recent answer.
func (j *judge) findCautions(route string) (list spans) {
	for _, t := range j.terms {
		calls := j.callsIn(t, route)
		var full, trusted spans
		for _, c := range calls {
			if c.answer == answerOK && !j.mayLoseAnswer(c) {
				trusted = append(trusted, span{c.ended, c.ended + trustFor})
			}
			inFlight := span{c.at - commitWithin, c.ended}
			reset := j.lastSuccess(calls, inFlight.from)
			counts := func(o *call) bool {
				hasFailed := o.ended >= reset && (o.fails() || j.mayLoseAnswer(o))
				return o.at-commitWithin <= c.ended && (o.ended >= inFlight.from || hasFailed)
			}
			if count(calls, counts) >= circuitFailures {
				full = append(full, inFlight)
			}
		}
		list = append(list, full.intersect(trusted.gaps(span{0, t.to}))...)
	}
	return list
}

// lastSuccess returns when the latest call began that was accepted by the given moment. The circuit has
// forgotten all earlier failures.
func (j *judge) lastSuccess(calls []*call, by moment) (began moment) {
	for _, c := range calls {
		if c.answer == answerOK && c.ended < by && !j.mayLoseAnswer(c) {
			began = max(began, c.at-j.callLag(c))
		}
	}
	return began
}

// mayAwaitCaution returns the periods in which the route's caution can have held the message.
func (j *judge) mayAwaitCaution(m *message, route string) spans {
	tooLateToResend := j.expiry(m).from - j.classOf(m).resendAfter
	return filter(j.cautions[route], func(s span) bool { return s.to >= tooLateToResend || j.mayLackResend(m, route, s) })
}

// checkSpentCodes counts the messages that each leader has spent on an outage that is older than its
// term. They may only suffice to open the circuit. checkProbes judges the calls after that.
func (j *judge) checkSpentCodes(route string) {
	for _, f := range j.outagesOf(route) {
		for _, t := range j.terms {
			spends := f.outage == answerLost || f.outage == answerInternal
			if !spends || f.spares(t.node) || !f.contains(span{t.from - commitWithin, t.from}) {
				continue
			}
			spent := j.spentBy(filter(j.callsIn(t, route), func(c *call) bool { return c.at < f.to }))
			allowed := circuitFailures
			if f.outage == answerInternal {
				allowed += otherTemplates
			}
			if len(spent) > allowed {
				j.offence(spent[allowed], "the new leader %s has spent %d messages on the outage of route %s", t.node, len(spent), route)
			}
		}
	}
}

// spentBy returns the messages that cannot be resent, and that lost calls have carried before the circuit
// opened. As for the circuit, each phone counts once.
func (j *judge) spentBy(lost []*call) (spent []*message) {
	for _, c := range lost {
		decided := span{c.at - j.callLag(c), c.at}
		if opensCircuit(filter(lost, func(o *call) bool { return o.ended < decided.from })) {
			break
		}
		for _, m := range c.members {
			resends := !c.atTencent() && j.anyVersion(decided, func(s *settings) bool { return s.classes[m.class].resend })
			if !resends && !slices.ContainsFunc(spent, func(o *message) bool { return o.phone == m.phone }) {
				spent = append(spent, m)
			}
		}
	}
	return spent
}
