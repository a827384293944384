package simulation

import (
	"cmp"
	"slices"
	"time"
)

// This file tells when a route can take no message. The times are those of bridge/dispatch/README.md.
const (
	circuitFailures = 5
	firstRest       = 5 * sec // a failed probe doubles it
	reconnectEvery  = 2 * sec
	skipQueriesFor  = 15 * sec // after several queries without an answer
)

// findClosures returns the periods in which the route was paused, had no connection, or can have
// had an open circuit.
func (j *judge) findClosures(route string) spans {
	list := j.rests(route)
	for _, p := range j.pauses {
		if p.name == route {
			list = append(list, p.possible)
		}
	}
	for _, f := range j.outagesOf(route) {
		if f.outage == refusedConnections {
			list = append(list, span{f.from, f.to + reconnectEvery})
		}
	}
	return list
}

func (j *judge) outagesOf(route string) []*fault {
	return filter(j.faults, func(f *fault) bool { return f.kind == outages && f.hits(route) })
}

// fails reports whether the call can count against its route's circuit.
func (c *call) fails() bool {
	return c.unusable() || c.answer == answerBlocked || c.answer == answerArrears
}

// rests follows the route's calls, and returns the periods in which its circuit can have been open.
func (j *judge) rests(route string) (list spans) {
	calls := filter(j.calls, func(c *call) bool { return c.route == route })
	slices.SortStableFunc(calls, func(a, b *call) int { return cmp.Compare(a.ended, b.ended) })
	var (
		failures, successes int
		opened              moment        // the last time
		earliest            moment        // the same, if the later failures were those of older calls
		rest                time.Duration // 0 while the circuit is closed
	)
	for _, c := range calls {
		isProbe := rest > 0 && c.at > opened+j.callLag(c) || j.followsOutage(c)
		switch {
		case c.fails():
			failures, successes = failures+1, 0
			// The report of an unanswered call ends the open period, so a probe can come at once.
			mayBeProbe := isProbe || rest > 0 && c.at > earliest
			if mayBeProbe || failures >= circuitFailures {
				if mayBeProbe || rest == 0 {
					earliest = c.ended
				}
				if mayBeProbe {
					rest = min(2*rest, time.Minute)
				}
				rest, opened = max(rest, firstRest), c.ended
				list = append(list, span{c.at, c.ended + rest})
			}
		case j.leaderless.overlap(span{c.at, c.ended}): // The next leader may not have seen it.
		case c.answer == answerPhoneLimit || c.refusedBatch(): // It says nothing about the route.
		case rest == 0:
			failures = 0
		case isProbe:
			if successes++; successes == 2 {
				failures, rest = 0, 0
				list.endAt(c.ended)
			}
		}
	}
	return list
}

// followsOutage reports whether the call can be the probe after a time without connections.
func (j *judge) followsOutage(c *call) bool {
	return slices.ContainsFunc(j.outagesOf(c.route), func(f *fault) bool {
		sinceThen := span{f.to, c.at - commitWithin}
		succeeded := slices.ContainsFunc(j.calls, func(o *call) bool {
			return o.route == c.route && o.answer == answerOK && sinceThen.contains(span{o.at, o.ended})
		})
		return f.outage == refusedConnections && c.at >= f.to && !succeeded
	})
}

// routesFor returns the routes that can send the message. Tencent Cloud knows only the code's template.
func (j *judge) routesFor(m *message) []string {
	return filter(j.routesOf(j.accountOf(m)), func(route string) bool { return route != tencentRoute || m.class == otp })
}

// allClosed returns the periods in which none of the routes need have taken the message.
func (j *judge) allClosed(m *message, routes []string) spans {
	list := spans{{0, never}}
	for _, route := range routes {
		list = list.intersect(slices.Concat(j.closures[route], j.mayAwaitPing(m, route)))
	}
	for _, route := range routes { // A caution moves no message to a route of a lower priority.
		list = append(list, j.mayAwaitCaution(m, route)...)
	}
	return list
}

// long reports whether the leader has searched all days, because it could not trust the call's time.
// Two days for two messages are usual.
func (s *search) long() bool { return s.queries > 4 }

// findLongSearches returns the periods in which a long search has kept other queries waiting.
func (j *judge) findLongSearches() (list spans) {
	for phone := range j.byPhone {
		for _, s := range filter(j.searches(phone), (*search).long) {
			list = append(list, s.span)
		}
	}
	return list
}

// queryObstacles returns the periods in which the leader need not get an answer about the message.
// It repeats a failed query after the given delay.
func (j *judge) queryObstacles(m *message, retryAfter time.Duration) spans {
	list := slices.Concat(j.leaderless, j.longSearches)
	for _, s := range j.searches(m.phone) {
		running := span{s.from - slowestAnswer, s.to + slowestAnswer}
		if !s.answered {
			list = append(list, span{s.to - callTimeout, s.to + retryAfter})
		} else if slices.ContainsFunc(j.versions, func(v *version) bool { return running.overlaps(v.change()) }) {
			list = append(list, span{running.from, running.to + retryAfter}) // The leader discards the answer.
		}
		if s.long() { // Without the call's time, resend_after begins anew.
			list = append(list, span{s.to, s.to + j.classOf(m).resendAfter})
		}
	}
	for _, f := range filter(j.outagesOf(mainRoute), func(f *fault) bool { return f.outage != answerInternal }) {
		end := f.to + callTimeout + retryAfter
		if f.outage == answerLost {
			end += skipQueriesFor
		}
		list = append(list, span{f.from, end})
	}
	return list
}

// findCallTimes returns how long each call can keep a slow route from the next one.
func (j *judge) findCallTimes() map[*call]time.Duration {
	times := map[*call]time.Duration{}
	for _, c := range j.calls {
		times[c] = time.Duration(float64(sec)/j.lowestRate(c)) + 2*j.latency
	}
	return times
}

// lowestRate returns the fewest calls per second that a route can have allowed around a call.
// Throttling halves the rate, which recovers by a tenth of qps per second.
func (j *judge) lowestRate(c *call) float64 {
	qps, decided := float64(j.first.qps), c.at-commitWithin
	floor := qps / 20 // The rate recovers by so much between two halvings.
	rate, halved := qps, moment(0)
	rateAt := func(t moment) float64 { return min(qps, rate+qps/10*(t-halved).Seconds()) }
	for _, o := range j.calls {
		isThrottled := o.answer == answerThrottled || o.answer == answerTooFast
		if isThrottled && o.route == c.route && o.ended <= c.at+sec {
			when := max(halved, min(o.ended, decided))
			rate = max(rateAt(when)/2, floor)
			halved = when
		}
	}
	return rateAt(max(halved, decided))
}
