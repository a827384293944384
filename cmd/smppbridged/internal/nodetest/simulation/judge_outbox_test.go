package simulation

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"smppbridge/smpp"
)

// This file checks when receipts, webhooks and replies come, and when they come again. The times are
// those of promise 4 and of package delivery.
const (
	answerWithin = 23 * sec // the time that a node has for a submit_sm_resp
	silentAfter  = 3        // unanswered deliver_sm in a row
	minWindow    = 4        // a bind's smallest adaptive window
	suspendFor   = time.Minute
	scanEvery    = 10 * sec        // for reports without a call
	pollAfter    = 2 * time.Minute // the first query for a missing report
)

// findOutboxObstacles returns the periods in which the account need not get anything.
func (j *judge) findOutboxObstacles(account int) spans {
	list := slices.Clone(j.leaderless)
	if j.first.accounts[account].webhook {
		return list
	}
	var bound spans
	for _, b := range filter(j.binds, func(b *bind) bool { return b.account == account }) {
		bound = append(bound, b.span)
		list = append(list, b.silences()...)
		list = append(list, b.fullWindows()...)
	}
	for _, b := range filter(j.asked, func(b *bind) bool { return b.account == account }) {
		// The state has a bind before the client hears of it, and until its end is committed.
		stored := span{b.from, b.to + commitWithin}
		if j.first.accounts[account].ack && j.closesWithSubmits(b) { // A closed session stays until it has responded to its submits.
			list = append(list, span{b.to, stored.to + ackWithin})
		}
		for _, f := range j.faults { // The other nodes must be sure that this one has stopped delivering.
			if leaves := f.is(absences) || f.kind == drains; leaves && f.hits(b.node) && f.overlaps(stored) {
				list = append(list, f.span)
			}
		}
	}
	return append(list, bound.gaps(span{0, never})...)
}

// closesWithSubmits reports whether the bind's connection has ended with a submit outstanding.
func (j *judge) closesWithSubmits(b *bind) bool {
	outstanding := func(x *exchange) bool { return x.node == b.node && x.bound == b.from && x.broken != 0 }
	return b.to < never && slices.ContainsFunc(j.messages, func(m *message) bool {
		return m.account == b.account && slices.ContainsFunc(m.submits, outstanding)
	})
}

// silences returns the periods in which the bind can count as one that does not answer.
func (b *bind) silences() (list spans) {
	for i := silentAfter - 1; i < len(b.ignored); i++ {
		timeouts := span{b.ignored[i-silentAfter+1] + responseTimeout, b.ignored[i] + responseTimeout}
		if slices.ContainsFunc(b.answered, func(t moment) bool { return timeouts.from+commitWithin < t && t < timeouts.to-commitWithin }) {
			continue
		}
		end := min(b.to, timeouts.to+responseTimeout+suspendFor)
		if next := slices.IndexFunc(b.answered, func(t moment) bool { return t > timeouts.to+commitWithin }); next >= 0 {
			end = min(end, b.answered[next])
		}
		list = append(list, span{timeouts.to, end})
	}
	return list
}

// fullWindows returns the periods in which unanswered deliver_sm can fill the bind's adaptive window.
func (b *bind) fullWindows() (list spans) {
	for i := minWindow - 1; i < len(b.ignored); i++ {
		firstTimeout := b.ignored[i-minWindow+1] + responseTimeout
		if b.ignored[i] < firstTimeout {
			list = append(list, span{b.ignored[i], min(firstTimeout, b.to)})
		}
	}
	return list
}

// resultObstacles adds the periods in which the message's receipts wait for the submitting node.
func (j *judge) resultObstacles(m *message) spans {
	list := slices.Clone(j.outboxObstacles[m.account])
	within := answerWithin
	if j.accountOf(m).ack {
		within += ackWithin + 8*sec
	}
	for _, x := range m.submits {
		list = append(list, span{x.sent, max(x.answered, x.broken)})
		for _, f := range j.faults {
			if !f.is(absences) || !f.hits(x.node) {
				continue
			}
			end := j.committedBy(x) + within
			if returns := f.kind != newMember; returns {
				end = min(end, f.to)
			}
			list = append(list, span{f.from, end})
		}
	}
	return list
}

// finalAt returns by when the message must be final, or never if the history does not tell.
func (j *judge) finalAt(m *message, state smpp.MessageState) moment {
	if j.mayBeNew(m) || m.mayStayIncomplete() {
		return never
	}
	if m.original != nil {
		return max(j.finalAt(m.original, state), j.acceptedAt(m))
	}
	if len(m.sent()) > 0 {
		return j.reportedAt(m)
	}
	w := j.lastWait(m)
	switch {
	case j.hasSecondWay(m) && (len(w.falls) > 0 || slices.ContainsFunc(m.calls, m.uncertain)):
		return never
	case state == smpp.StateDeleted && slices.ContainsFunc(m.cancels, (*exchange).ok):
		return m.cancels[0].answered
	case state == smpp.StateExpired:
		return deadline(max(j.expiry(m).to, w.ready, j.heldUntil(m, w)), j.leaderless)
	}
	return w.deadline // The next call would have been due then.
}

// heldUntil returns by when the calls that fallen leaders have begun are resolved.
func (j *judge) heldUntil(m *message, w wait) (by moment) {
	for _, f := range w.falls {
		by = j.resolvedAt(m, f.to)
	}
	return by
}

// reportedAt returns by when the nodes must know the result of a message that was sent.
func (j *judge) reportedAt(m *message) moment {
	by := never
	for _, c := range m.sent() {
		if !m.deliveredBy(c) && j.mayGetSecondSMS(m, c) {
			continue
		}
		report, answered := c.sms[m].report, c.answer == answerOK && !j.mayLoseAnswer(c)
		switch {
		case report.takenBefore(never) && (answered || report.hasOutID):
			by = min(by, j.matchedAt(report, c))
		case answered && !c.atTencent():
			by = min(by, deadline(c.ended+pollAfter, j.queryObstacles(m, time.Minute)))
		}
	}
	return by
}

// matchedAt returns by when the nodes have found the report's call. Without an OutId, that needs the
// call's answer. If a former leader commits the answer, only the next scan may find both.
func (j *judge) matchedAt(report *push, c *call) moment {
	both := max(report.taken, c.ended)
	isEarly := !report.hasOutID && report.offered < c.ended+commitWithin
	if isEarly && j.mayLag(c.node, span{c.at, c.ended + commitWithin}) {
		return both + scanEvery
	}
	return both
}

// mayGetSecondSMS reports whether the code can have another SMS than this call's, whose result counts too.
func (j *judge) mayGetSecondSMS(m *message, c *call) bool {
	if !j.hasSecondWay(m) {
		return false
	}
	inTime := c.sms[m].report.takenBefore(c.at + j.accountOf(m).secondWay - j.callLag(c))
	return !inTime || c.answer != answerOK || len(m.calls) > 1 || len(j.heldBy(m)) > 0
}

func (p *push) takenBefore(t moment) bool { return p != nil && p.taken != 0 && p.taken < t }

// checkResultTime checks that each result comes at its first chance.
func (j *judge) checkResultTime(m *message) {
	if len(m.results) == 0 {
		return
	}
	ready, obstacles := j.finalAt(m, m.results[0].state), j.resultObstacles(m)
	for _, id := range m.ids() {
		var arrivals []delivery
		for _, r := range filter(m.results, func(r *result) bool { return r.id == id }) {
			arrivals = append(arrivals, r.delivery)
		}
		if err := lateDelivery(arrivals, ready, obstacles); err != nil {
			j.offence(m, "the result of %s %v", id, err)
		}
	}
}

// lateDelivery returns an error if an entry of the outbox, or its retry, has missed a chance.
func lateDelivery(arrivals []delivery, ready moment, obstacles spans) error {
	for tries, d := range arrivals {
		if by := deadline(ready, obstacles); d.at > by {
			return fmt.Errorf("is late at %v: it was ready at %v, and had a chance until %v", d.at, ready, by)
		}
		if d.acknowledged {
			break
		}
		ready = d.at + responseTimeout + firstRetry<<min(tries, 10)
	}
	return nil
}

// mayRepeat reports whether an acknowledgement can have been lost, or not committed in time.
func (j *judge) mayRepeat(d delivery) bool {
	commit := span{d.at - commitWithin, d.at + commitWithin}
	if j.first.accounts[d.account].webhook {
		return !d.acknowledged || j.leaderless.overlap(commit)
	}
	return !d.acknowledged || j.suffers(d.node, absences, commit)
}

// checkReplies checks that a reply which a node has taken reaches its owner in time, and only its owner.
func (j *judge) checkReplies() {
	for _, r := range j.replies {
		if r.taken != 0 && !slices.ContainsFunc(r.deliveries, func(d delivery) bool { return d.acknowledged }) {
			j.errorf("a reply is lost: %+v", *r)
		}
		for i, d := range r.deliveries {
			if d.account != r.account {
				j.errorf("a reply is at a wrong account: %+v", *r)
			}
			if i > 0 && !j.mayRepeat(r.deliveries[i-1]) {
				j.errorf("a reply is repeated without a cause: %+v", *r)
			}
		}
		if err := lateDelivery(r.deliveries, j.turnOf(r), j.outboxObstacles[r.account]); err != nil {
			j.errorf("a reply %v: %+v", err, *r)
		}
	}
}

// wentBefore reports whether r was sent first. Of two replies that arrived together, only one can have waited for the other.
func (r *reply) wentBefore(other *reply) bool {
	if len(r.deliveries) == 0 || len(other.deliveries) == 0 {
		return false
	}
	return r.deliveries[0].at < other.deliveries[0].at
}

// turnOf returns by when a reply is in the outbox, and the client has acknowledged its phone's earlier
// ones. TestLawsOfReplies checks that it waits less for one that keeps failing.
func (j *judge) turnOf(r *reply) moment {
	ready := cmp.Or(r.taken, never)
	for _, other := range j.replies {
		mayBeEarlier := other != r && other.offered <= r.taken
		if !mayBeEarlier || !other.wentBefore(r) || other.phone != r.phone || other.account != r.account {
			continue
		}
		if at := slices.IndexFunc(other.deliveries, func(d delivery) bool { return d.acknowledged }); at >= 0 {
			ready = max(ready, other.deliveries[at].at)
		}
	}
	return ready
}
