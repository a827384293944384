package simulation

import (
	"slices"
	"time"
)

// This file tells by when a message must have its next call. An obstacle is a period in which the
// message need not move. A chance is a stretch of a few seconds without any obstacle, and the
// message must use the first one.

// patience is the length of a chance. The nodes look for forgotten work every second.
const patience = 2 * sec

// firstCallWithin is how soon an undisturbed leader makes a message's first call. The acceptance or the
// schedule wakes it, so it needs only the commit of the current round, and that of the next.
const firstCallWithin = 2 * commitWithin

// These times are those of bridge/dispatch/README.md and of package outcome.
const (
	firstRetry           = sec // it doubles with each call
	blockedRetry         = 5 * sec
	orderPatience        = 10 * sec
	firstQueryAfter      = 5 * sec
	queryRetry           = 5 * sec
	refusedRepetitionFor = 2 * time.Minute // the first call then stays uncertain
)

// deadline returns the end of the first chance for work that is ready at the given moment.
func deadline(ready moment, obstacles spans) moment {
	for _, free := range obstacles.gaps(span{ready, never}) {
		if free.length() >= patience {
			return free.from + patience
		}
	}
	return never
}

// A wait is the time before one of a message's calls, or after its last call.
type wait struct {
	after, next *call  // nil before the first call, and after the last
	ready       moment // when the message's own delays are over
	deadline    moment
	falls       []fall // the leaders that can have begun the next call without making it
}

// waitsOf returns the message's waits up to its first SMS.
func (j *judge) waitsOf(m *message) []wait {
	if list, ok := j.waits[m]; ok {
		return list
	}
	var list []wait
	var after *call
	unmade := 0
	for tries, next := range append(slices.Clone(m.calls), nil) {
		w := j.newWait(m, after, next, tries+unmade)
		list, after, unmade = append(list, w), next, unmade+len(w.falls)
		if next == nil || next.sends(m) {
			break
		}
	}
	j.waits[m] = list
	return list
}

func (j *judge) lastWait(m *message) wait {
	list := j.waitsOf(m)
	return list[len(list)-1]
}

// heldBy returns the falls in which the leader can have held a call of the message that it never made.
func (j *judge) heldBy(m *message) (falls []fall) {
	for _, w := range j.waitsOf(m) {
		falls = append(falls, w.falls...)
	}
	return falls
}

// newWait derives a wait from the call before it. The message had at most the given number of calls.
func (j *judge) newWait(m *message, after, next *call, tries int) wait {
	w := wait{after: after, next: next, ready: max(j.acceptedAt(m), m.sendAt)}
	possible := span{m.due(), never} // when a leader can have held the message
	within := firstCallWithin
	if after != nil {
		w.ready, possible.from = j.retryAt(m, after, tries), after.at
		within = patience
	}
	if next != nil {
		possible.to = next.at
	}
	routes := j.routesFor(m)
	if after != nil && after.atTencent() && m.uncertain(after) { // Only another company can send the second SMS.
		routes = filter(routes, func(route string) bool { return route != tencentRoute })
	}
	obstacles := j.obstacles(m, routes)
	if after != nil {
		obstacles = append(obstacles, j.phoneMayBeFull(m, j.fallsIn(span{m.due(), after.at}))...)
	}
	w.deadline = j.turnDeadline(m, w.ready, within, obstacles)
	for _, f := range j.fallsIn(possible) {
		if f.from > w.deadline {
			break // The message had its chance before.
		}
		w.falls = append(w.falls, f)
		obstacles = append(obstacles, span{min(f.from, w.ready), j.resolvedAt(m, f.to)})
		obstacles = append(obstacles, j.phoneMayBeFull(m, j.fallsIn(span{m.due(), f.to}))...)
		w.deadline = j.turnDeadline(m, w.ready, within, obstacles)
	}
	if j.hasSecondWay(m) && after != nil && j.mayBeRepetition(m, after) {
		w.deadline = never // One of the two calls may be the second SMS.
	}
	if j.hasSecondWay(m) && (j.mayOutlastReport(m, w) || j.mayOutlastQuota(m, w)) {
		w.deadline = never
	}
	return w
}

// mayOutlastReport reports whether the wait's call repeats an uncertain one only because the operator
// has ended "on_uncertain: report" meanwhile. A code with second_way stays uncertain for so long.
func (j *judge) mayOutlastReport(m *message, w wait) bool {
	uncertain := w.after != nil && m.uncertain(w.after) || len(w.falls) > 0
	reports := func(s *settings) bool { return !s.classes[m.class].resend }
	return w.next != nil && uncertain && j.anyVersion(span{m.due(), w.next.at}, reports)
}

// mayOutlastQuota reports whether the wait's call is a second SMS that daily_quota can have prevented
// at first. A new leader or policy tries again. Tencent Cloud's uncertain call has no other repetition.
func (j *judge) mayOutlastQuota(m *message, w wait) bool {
	isSecondSMS := w.next != nil && w.after != nil && w.after.atTencent() && m.uncertain(w.after)
	return isSecondSMS && j.quotaMayBeUsed(m, span{w.after.at, w.next.at})
}

// acceptedAt returns the latest moment at which the whole message can have been accepted.
func (j *judge) acceptedAt(m *message) (by moment) {
	for _, x := range m.submits {
		by = max(by, j.committedBy(x))
		if x.ok() && m.parts == 1 {
			return j.committedBy(x)
		}
	}
	return by
}

// retryAt returns when the message is due again after a call that has not sent it.
func (j *judge) retryAt(m *message, c *call, tries int) moment {
	switch {
	case m.uncertain(c) || c.refusedBatch():
		return j.resolvedAt(m, c.at)
	case c.answer == answerBlocked:
		return c.ended + blockedRetry
	case c.answer == answerPhoneLimit && j.mayBeRepetition(m, c):
		return j.resolvedAt(m, c.at+refusedRepetitionFor)
	case c.answer == answerPhoneLimit:
		return j.calendarPeriod(c.ended+sec, time.Minute).to + 2*sec
	}
	for _, o := range filter(c.members, func(o *message) bool { return o != m }) { // A batch has one backoff, the longest.
		tries = max(tries, slices.Index(o.calls, c)+1+len(j.fallsIn(span{o.due(), c.at})))
	}
	return c.ended + min(firstRetry<<(tries-1), time.Minute)
}

// mayBeRepetition reports whether an earlier call of the message can have been uncertain.
func (j *judge) mayBeRepetition(m *message, c *call) bool {
	uncertain := func(o *call) bool { return o.at < c.at && (m.uncertain(o) || o.refusedBatch()) }
	return slices.ContainsFunc(m.calls, uncertain) || len(j.fallsIn(span{m.due(), c.at})) > 0
}

// resolvedAt returns by when the leader must know what to do about an uncertain call that sent nothing.
// That takes resend_after and two answered queries. A new leader asks twice again.
func (j *judge) resolvedAt(m *message, called moment) moment {
	resendAfter, obstacles := j.classOf(m).resendAfter, j.queryObstacles(m, queryRetry)
	firstQuery := callTimeout + firstQueryAfter + sec // The leader looks for due queries every second.
	betweenQueries := min(firstQueryAfter, resendAfter/4)
	due := called + max(resendAfter, firstQuery+betweenQueries)
	if obstacles.overlap(span{called, due + patience}) { // Both queries may still be missing.
		due = deadline(due, obstacles) + betweenQueries
	}
	return deadline(due, obstacles)
}

// obstacles returns the periods in which the message need not get a call on any of the routes. The
// trouble of another account is no such cause (promise 6).
func (j *judge) obstacles(m *message, routes []string) spans {
	list := slices.Concat(j.leaderless, j.mayAwaitChecks(m), j.allClosed(m, routes), j.phoneMayBeFull(m, nil))
	for _, p := range j.pauses {
		if p.concerns(j, m) {
			list = append(list, p.possible)
		}
	}
	for _, o := range j.newer(m) { // It holds m back, and for some seconds after its end.
		list = append(list, span{o.due(), o.ended() + 5*sec})
	}
	return list
}

// behindEarlier returns the periods in which m may wait for its phone's order, besides its other obstacles.
func (j *judge) behindEarlier(m *message, ready moment, obstacles spans) (list spans) {
	earlier := j.earlier(m)
	for _, o := range earlier {
		list = append(list, span{o.due(), j.leavesLineAt(o)})
	}
	list.endAt(j.lineFreeAt(earlier, ready, obstacles))
	return list
}

// lineFreeAt returns when a message has waited long enough for the earlier ones. Each obstacle may restart
// that time, and it does not count while a backlog fills a slow route.
func (j *judge) lineFreeAt(earlier []*message, ready moment, obstacles spans) moment {
	if len(earlier) == 0 || j.has(slowRoutes) {
		return never
	}
	var retry time.Duration
	for _, o := range earlier {
		retry = max(retry, j.longestRetry(o))
	}
	for _, free := range obstacles.gaps(span{ready, never}) {
		if free.length() >= orderPatience+retry+patience {
			return free.from + orderPatience + retry
		}
	}
	return never
}

// longestRetry returns the longest delay of a retry of m for which a later message may wait.
func (j *judge) longestRetry(m *message) (longest time.Duration) {
	for i, c := range m.calls {
		if c.answer == answerOK || m.uncertain(c) || c.refusedBatch() {
			continue
		}
		tries := i + 1 + len(j.fallsIn(span{m.due(), c.at}))
		longest = max(longest, j.retryAt(m, c, tries)-c.ended)
	}
	return min(longest, time.Minute)
}

// earlier returns the messages that can be before m in its phone's line (promise 9). A code waits for none.
func (j *judge) earlier(m *message) []*message {
	if m.class == otp {
		return nil
	}
	latest := max(j.acceptedAt(m), m.sendAt)
	return filter(j.messages, func(o *message) bool {
		return o != m && o.phone == m.phone && o.account == m.account && o.class != otp && o.due() <= latest
	})
}

// leavesLineAt returns from when the message no longer holds up later ones to its phone.
func (j *judge) leavesLineAt(m *message) moment {
	for _, c := range m.calls {
		if c.answer == answerOK && !m.repeated() && !j.mayLoseAnswer(c) {
			return c.ended + commitWithin
		}
	}
	return m.ended()
}

// turnDeadline is like deadline, but a chance must follow the phone's earlier messages, and be long enough for the calls that go first.
// It may begin before the message is ready, but ends no sooner than the given time afterwards.
func (j *judge) turnDeadline(m *message, ready moment, within time.Duration, obstacles spans) moment {
	obstacles = slices.Concat(obstacles, j.behindEarlier(m, ready, obstacles))
	for _, free := range obstacles.gaps(span{ready + within - patience, never}) {
		if end := j.turnIn(m, free.from, max(free.from, ready)); end <= free.to {
			return end
		}
	}
	return never
}

// turnIn returns the end of a chance that begins at "from". Once the message is ready, the time of each
// call that may go before it prolongs the chance. Times that overlap count once.
func (j *judge) turnIn(m *message, from, ready moment) moment {
	end := from + patience
	if !j.has(slowRoutes) {
		return end
	}
	var ahead queue
	busyUntil := ready
	for _, c := range j.calls {
		if c.at > end {
			break
		}
		goesFirst := c.at < ready || !slices.Contains(c.members, m) && ahead.admits(m, ready, c)
		if done := c.at + j.callTimes[c]; goesFirst && done > busyUntil {
			end += done - max(c.at, busyUntil)
			busyUntil = done
		}
	}
	return end
}

// A queue counts the calls that went before a message. Accounts take turns, and codes go first, but
// leave an eighth of the calls to the other messages.
type queue struct {
	turns     [len(settings{}.accounts)]int // by account: the calls with the message's priority
	same      int                           // their sum
	different int                           // the calls with the other priority
}

// urgent reports whether the message goes first. The class of a long text is unknown when it is queued.
func (m *message) urgent() bool { return m.class == otp && m.parts == 1 }

// admits reports whether the call may go before the message, and counts it if so. Each bound has
// a margin of some calls.
func (q *queue) admits(m *message, ready moment, c *call) bool {
	const margin, share = 3, 8
	other := c.members[0]
	if m.urgent() != other.urgent() {
		allowed := share * (q.same + margin)
		if m.urgent() {
			allowed = q.same/(share/2) + margin
		}
		if q.different >= allowed {
			return false
		}
		q.different++
		return true
	}
	hasTurn := q.turns[other.account] < q.turns[m.account]+margin
	if other.account == m.account {
		hasTurn = other.due() < ready+sec || other.class != m.class // Only the messages of one template keep their order.
	}
	if hasTurn {
		q.turns[other.account]++
		q.same++
	}
	return hasTurn
}

// checkWaits checks that each call comes at the message's first chance. For a message that gets no
// further call, mayExpire and checkResultTime do that.
func (j *judge) checkWaits(m *message) {
	for _, w := range j.waitsOf(m) {
		if w.next != nil && w.next.at > w.deadline && !j.mayBeNew(m) {
			j.offence(m, "call %s is late: the message was ready at %v, and had a chance until %v", w.next.outID, w.ready, w.deadline)
		}
	}
}

// checkQueries checks that the leader asks Alibaba Cloud about each uncertain call in time.
func (j *judge) checkQueries(m *message) {
	for _, c := range m.calls {
		if c.atTencent() || !m.uncertain(c) || j.hasSecondWay(m) || m.repeated() {
			continue
		}
		by := deadline(c.ended+firstQueryAfter, j.queryObstacles(m, queryRetry))
		if j.mayLoseAnswer(c) {
			by = j.resolvedAt(m, c.ended)
		}
		reported := never
		if r := c.sms[m].report; r != nil {
			reported = r.offered
		}
		if by < min(reported, m.ended()) && j.answeredQueries(m, span{c.at, by}) == 0 {
			j.offence(m, "the uncertain call %s is not queried until %v", c.outID, by)
		}
	}
}

func (j *judge) answeredQueries(m *message, period span) int {
	return count(j.queries, func(q query) bool { return q.answered && q.phone == m.phone && period.contains(at(q.at)) })
}
