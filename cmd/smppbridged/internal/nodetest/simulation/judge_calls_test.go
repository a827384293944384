package simulation

import (
	"cmp"
	"slices"
	"strings"
)

// checkCalls checks that nothing forbade a call at its time.
func (j *judge) checkCalls(m *message) {
	_, optedOut := j.optedOut(m)
	for _, c := range m.calls {
		decided := span{c.at - j.callLag(c), c.at}
		paused := slices.ContainsFunc(j.pauses, func(p *pause) bool {
			return (p.concerns(j, m) || p.name == c.route) && p.certain.contains(decided)
		})
		switch {
		case c.at < m.sendAt:
			j.offence(m, "call %s comes before the schedule", c.outID)
		case decided.from > j.expiry(m).to:
			j.offence(m, "call %s comes after the validity", c.outID)
		case !m.repeated() && decided.from > m.ended():
			j.offence(m, "call %s comes after the result", c.outID)
		case paused:
			j.offence(m, "call %s comes during a pause", c.outID)
		case optedOut.contains(decided):
			j.offence(m, "call %s comes after an opt-out", c.outID)
		case !slices.Contains(j.routesOf(j.accountOf(m)), c.route):
			j.offence(m, "call %s takes a route that the account does not have", c.outID)
		case len(c.members) > j.classOf(m).batch || c.members[0].account != m.account:
			j.offence(m, "call %s is a batch that the policy does not allow", c.outID)
		}
		if newer := j.supersededBy(m, decided.from); newer != nil {
			j.offence(m, "with newest_only, call %s comes after that of the newer %s", c.outID, j.story(newer))
		}
	}
}

// checkDeadlines checks that each call is written within 3 s of its OutId's commit. OutIds end in a
// hexadecimal number that grows with each commit, so a later one shows that a call was committed.
func (j *judge) checkDeadlines() {
	calls := slices.SortedFunc(slices.Values(j.calls), func(a, b *call) int {
		return cmp.Or(len(b.outID)-len(a.outID), strings.Compare(b.outID, a.outID))
	})
	committed := never - 4*sec
	for _, c := range calls {
		if c.at > committed+3*sec+outsideLatency {
			j.offence(c.members[0], "call %s comes over 3 s after its commit, which was before %v", c.outID, committed)
		}
		committed = min(committed, c.at)
	}
}

// series returns the other messages that newest_only compares with m.
func (j *judge) series(m *message) []*message {
	if !j.classOf(m).newestOnly {
		return nil
	}
	return filter(j.byPhone[m.phone], func(o *message) bool {
		return !o.is(m) && o.original == nil && o.account == m.account && o.class == m.class
	})
}

// newer returns the messages of m's series that can have been accepted after m.
func (j *judge) newer(m *message) []*message {
	return filter(j.series(m), func(o *message) bool {
		return slices.ContainsFunc(o.submits, func(x *exchange) bool { return j.committedBy(x) >= m.submitted() })
	})
}

// maySupersede reports whether the provider had sent a newer message of m's series by the given moment.
func (j *judge) maySupersede(m *message, by moment) bool {
	return slices.ContainsFunc(j.newer(m), func(o *message) bool {
		return slices.ContainsFunc(o.sent(), func(c *call) bool { return c.at <= by })
	})
}

// supersededBy returns a message that is certainly newer than m, and that the provider had sent
// by the given moment.
func (j *judge) supersededBy(m *message, by moment) *message {
	for _, o := range j.series(m) {
		if m.repeated() || o.submitted() <= m.firstAnswer() {
			continue
		}
		for _, c := range o.sent() {
			findable := !c.atTencent() || c.answer == answerOK && !j.mayLoseAnswer(c)
			if findable && c.at-j.callLag(c) > m.due() && c.at < by && by < c.at+retention {
				return o
			}
		}
	}
	return nil
}

// checkSentOnce checks promise 3. No world exceeds its limits: no process freezes after its
// last look at the clock, no gateway holds a request,
// and the queries show each call within resend_after.
func (j *judge) checkSentOnce(m *message) {
	sent, perMessage, copies := m.sent(), 1, 1
	if j.hasSecondWay(m) {
		perMessage = 2
	}
	if j.mayBeNew(m) {
		copies = len(m.submits)
		if m.repeat != nil {
			copies = 2
		}
	}
	if len(sent) > perMessage*copies {
		j.offence(m, "the message is sent %d times", len(sent))
	}
	if delivered := slices.IndexFunc(sent, m.deliveredBy); delivered >= 0 && len(sent)-delivered > perMessage && !j.mayOutlastDedupe(m) {
		j.offence(m, "the message is sent again although it was delivered")
	}
	if j.mayBeNew(m) {
		return
	}
	for i, c := range m.calls {
		// A second SMS takes the other provider, so the next call to this one is a repetition.
		next := slices.IndexFunc(m.calls[i+1:], func(o *call) bool { return !j.hasSecondWay(m) || o.atTencent() == c.atTencent() })
		if next >= 0 && !(j.hasSecondWay(m) && j.mayHaveChangedProvider(m)) {
			j.checkRepetition(m, c, m.calls[i+1+next])
		}
	}
}

// mayHaveChangedProvider reports whether the first SMS can have been repeated through the provider
// of the second SMS. That needs a lost call at Alibaba Cloud, or a call that was never made.
func (j *judge) mayHaveChangedProvider(m *message) bool {
	lost := func(c *call) bool { return m.uncertain(c) && !c.sends(m) && !c.atTencent() }
	return count(m.calls, (*call).atTencent) > 1 && slices.ContainsFunc(m.calls, lost) || len(j.heldBy(m)) > 0
}

func (j *judge) checkRepetition(m *message, first, next *call) {
	if _, sent := first.sms[m]; sent {
		j.offence(m, "call %s repeats the executed call %s", next.outID, first.outID)
		return
	}
	between := span{first.at, next.at}
	if first.answer == answerIllegal && len(first.members) == 1 && !j.mayLoseAnswer(first) {
		j.offence(m, "call %s repeats a call that was refused for good", next.outID)
	}
	wasRepetition := slices.ContainsFunc(m.calls, func(c *call) bool {
		return c.at < first.at && m.uncertain(c) && len(c.members) == 1 && !c.atTencent()
	})
	if wasRepetition && first.answer == answerPhoneLimit && len(first.members) == 1 && !j.mayLoseAnswer(first) {
		j.offence(m, "call %s follows a repetition that the limit per phone has refused", next.outID)
	}
	if !m.uncertain(first) {
		return
	}
	asked := count(j.queries, func(q query) bool {
		return q.answered && q.phone == m.phone && q.route == first.route && between.contains(at(q.at))
	})
	switch {
	case first.atTencent():
		j.offence(m, "the uncertain call %s is repeated, although Tencent Cloud cannot deny it", first.outID)
	case !j.anyVersion(between, func(s *settings) bool { return s.classes[m.class].resend }):
		j.offence(m, "the uncertain call %s is repeated despite on_uncertain: report", first.outID)
	case len(first.members) > 1 && first.answer != answerLost:
		// A batch with an error is repeated as soon as the queries show what was sent.
	case next.at < first.at+j.classOf(m).resendAfter-j.callLag(first):
		j.offence(m, "the uncertain call %s is repeated before resend_after", first.outID)
	case asked < 2:
		j.offence(m, "the uncertain call %s is repeated after %d answered queries", first.outID, asked)
	}
}

// checkSecondSMS checks that a code gets a second SMS if its report is late, and only then.
func (j *judge) checkSecondSMS(m *message) {
	sent := m.sent()
	if !j.hasSecondWay(m) || len(sent) == 0 || m.repeated() {
		return
	}
	first, delay := sent[0], j.accountOf(m).secondWay
	plain := first == m.calls[0] && len(j.heldBy(m)) == 0 // No earlier call has started the delay.
	i := slices.IndexFunc(m.calls, func(c *call) bool { return c.at > first.at && c.atTencent() != first.atTencent() })
	if !plain {
		return
	}
	reported := never
	if r := first.sms[m].report; r != nil && r.taken != 0 && first.answer == answerOK && !j.leaderless.overlap(span{first.at, r.taken}) {
		reported = r.taken
	}
	by := j.secondSMSDeadline(m, first)
	if (i < 0 || m.calls[i].at > by) && j.needsSecondSMS(m, first, by) {
		j.offence(m, "a code without a report gets no second SMS until %v", by)
	}
	if i < 0 {
		return
	}
	second := m.calls[i]
	earliest, decided := first.at+delay-j.callLag(first), second.at-j.callLag(second)
	switch {
	case second.at < earliest:
		j.offence(m, "the second SMS comes before second_way")
	case reported < earliest-sec, reported < decided-sec && first.sms[m].delivered:
		j.offence(m, "a second SMS follows the report")
	case slices.ContainsFunc(m.cancels, func(x *exchange) bool { return x.tooLate() && x.sent > first.at && x.answered < decided }):
		j.offence(m, "a second SMS follows a cancel")
	}
}

// secondSMSDeadline returns the end of the second SMS's first chance. The leader checks every second,
// and first asks the provider for up to 2 s.
func (j *judge) secondSMSDeadline(m *message, first *call) moment {
	ready := max(first.at+j.accountOf(m).secondWay, first.ended) + 2*sec
	routes := filter(j.routesFor(m), func(route string) bool { return (route == tencentRoute) != first.atTencent() })
	by := j.turnDeadline(m, ready, patience, j.obstacles(m, routes))
	for _, restart := range j.searchRestarts() {
		if first.at < restart && restart < by {
			by = j.turnDeadline(m, max(ready, restart+2*sec), patience, j.obstacles(m, routes))
		}
	}
	if len(j.fallsIn(span{first.at, by})) > 0 {
		return never // The call may have been committed, but not made.
	}
	return by
}

// searchRestarts returns the changes of the leader and of the policy, in order. After each, the leader
// asks the provider again before it queues a second SMS.
func (j *judge) searchRestarts() (list []moment) {
	for _, t := range j.terms {
		list = append(list, t.from)
	}
	for _, v := range j.versions {
		list = append(list, v.change().to)
	}
	slices.Sort(list)
	return list
}

// needsSecondSMS reports whether nothing can have prevented the second SMS until the given moment.
func (j *judge) needsSecondSMS(m *message, first *call, by moment) bool {
	report := first.sms[m].report // If it was lost, a query may have found the result.
	if first.atTencent() || report == nil || min(report.offered-sec, j.expiry(m).from) < by {
		return false
	}
	return !j.mayDelete(m, span{m.submitted(), by}, "") && len(m.cancels) == 0 && !j.quotaMayBeUsed(m, span{first.at, by})
}
