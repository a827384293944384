package simulation

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/smpp"
)

// checkLimits checks promise 5. It counts only what has certainly counted. The functions whose
// names have "May" count all that can have counted, and tell whether a limit explains a refusal.
func (j *judge) checkLimits() {
	stalls := j.stalls()
	for account := range j.first.accounts {
		accepted := filter(j.messages, func(m *message) bool { return m.account == account && m.accepted() && !j.mayBeFree(m) })
		for _, m := range accepted {
			j.checkRate(m, accepted, stalls)
			if !m.kept {
				j.checkWindow(m, accepted)
				j.checkQuota(m)
			}
		}
	}
	for _, m := range j.messages {
		j.checkPhoneLimit(m)
	}
	for route := range routeAddrs {
		j.checkQPS(filter(j.calls, func(c *call) bool { return c.route == route }))
	}
}

// mayBeFree reports whether the parts can equal those of a recent text, so that no limit counts them.
func (j *judge) mayBeFree(m *message) bool {
	return j.mayFollow(m) != nil && j.sharesBeginning(m) != nil
}

// admission returns the period in which an accepted message was counted.
func (m *message) admission() span {
	period := span{m.submitted(), m.firstAnswer()}
	if len(m.calls) > 0 {
		period.to = min(period.to, m.calls[0].at)
	}
	return period
}

// tokens returns what an account's rate allows in a period.
func (a *accountKeys) tokens(period time.Duration) int {
	return a.burst + int(period*time.Duration(a.rate)/sec)
}

// These times are those of bridge/accept/stall.go.
const (
	minStall   = 100 * ms // with a change of leader
	maxStall   = 8 * sec
	stallGrace = sec
)

// stalls returns the waits of submits that can have been a stalled commit.
func (j *judge) stalls() (list spans) {
	for _, m := range j.messages {
		for _, x := range m.submits {
			wait := x.span()
			wait.to = min(wait.to, wait.from+2*maxStall) // A submit can wait for its group, and then for the commit.
			if wait.length() > minStall {
				list = append(list, wait)
			}
		}
	}
	return list
}

// stallTokens returns what the second bucket of a rate allows in a period. Only a stall opens it.
func (a *accountKeys) stallTokens(period span, stalls spans) int {
	var longest time.Duration
	for _, s := range stalls {
		if period.overlaps(span{s.from + minStall, s.to + stallGrace}) {
			longest = max(longest, min(s.length(), maxStall))
		}
	}
	if longest == 0 {
		return 0
	}
	return a.tokens(longest+period.length()) + 1 // The credit is rounded up.
}

func (j *judge) checkRate(last *message, accepted []*message, stalls spans) {
	a := j.accountOf(last)
	if a.rate == 0 {
		return
	}
	for _, first := range accepted {
		period := span{first.submitted(), last.admission().to}
		n := count(accepted, func(m *message) bool { return period.contains(m.admission()) })
		excess := n - a.tokens(period.length()+ms)
		if n > 0 && excess > 0 && excess > a.stallTokens(period, stalls) {
			j.offence(last, "%d messages are accepted since %v, which exceeds the rate", n, period.from)
			return
		}
	}
}

func (j *judge) checkWindow(last *message, accepted []*message) {
	if j.accountOf(last).window == 0 {
		return
	}
	now := last.admission().to
	open := count(accepted, func(m *message) bool { return m.admission().to <= now && now < j.earliestEnd(m) })
	if now < j.earliestEnd(last) && !j.anyVersion(last.admission(), func(s *settings) bool { return open <= s.accounts[last.account].window }) {
		j.offence(last, "%d messages are open at %v, which exceeds the window", open, now)
	}
}

// earliestEnd returns a moment before which the message cannot have become final.
func (j *judge) earliestEnd(m *message) moment {
	if m.kept {
		return m.submitted()
	}
	end := m.due()
	if len(m.sent()) > 0 {
		c := m.calls[0]
		end = c.at
		if report := c.sms[m].report; report != nil && !c.atTencent() {
			end = report.offered
			if i := slices.IndexFunc(j.queries, func(q query) bool { return q.phone == m.phone && q.at > c.at }); i >= 0 {
				end = min(end, j.queries[i].at)
			}
			if len(m.calls) > 1 {
				end = min(end, m.calls[1].at)
			}
		}
		if !m.repeated() {
			return end
		}
	}
	if m.repeated() && !slices.ContainsFunc(m.results, func(r *result) bool { return r.state != smpp.StateUndeliverable }) {
		return end
	}
	if j.mayDelete(m, span{m.submitted(), never}, "") {
		return m.submitted()
	}
	return min(end, m.due())
}

// dayOf returns the day in UTC+8 that contains the moment.
func (j *judge) dayOf(t moment) span { return j.calendarPeriod(t, day) }

func (j *judge) calendarPeriod(t moment, length time.Duration) span {
	const china = 8 * time.Hour
	from := j.start.Add(t + china).Truncate(length).Sub(j.start.Add(china))
	return span{from, from + length - 1}
}

// acceptedBy returns how many submits of the message were certainly accepted by the given moment.
func (m *message) acceptedBy(t moment) int {
	if m.parts > 1 {
		return count(m.submits, func(x *exchange) bool { return x.ok() && x.answered <= t })
	}
	if m.admission().to <= t {
		return 1
	}
	return 0
}

func (j *judge) checkQuota(last *message) {
	period := span{j.dayOf(last.submitted()).from, last.admission().to}
	if j.accountOf(last).quota == 0 || !j.dayOf(last.submitted()).contains(period) {
		return
	}
	used := 0
	for _, m := range j.messages {
		if m.account != last.account || m.submitted() < period.from || j.mayBeFree(m) || m.kept {
			continue
		}
		used += m.acceptedBy(period.to)
		if sent := m.sent(); j.hasSecondWay(m) && m.repeat == nil && len(sent) == 2 && sent[1].at <= last.submitted() {
			used++
		}
	}
	if !j.anyVersion(last.admission(), func(s *settings) bool { return used <= s.accounts[last.account].quota }) {
		j.offence(last, "%d messages are accepted on one day, which exceeds the quota", used)
	}
}

// mayHaveCounted returns how many of the account's submits can have counted in the period.
func (j *judge) mayHaveCounted(account int, period span) (n int) {
	for _, m := range j.messages {
		if m.account == account {
			n += j.mayCount(m, func(x *exchange) bool { return x.span().overlaps(period) })
		}
	}
	return n
}

// mayCount returns how often the selected submits of a message can have counted.
func (j *judge) mayCount(m *message, selects func(*exchange) bool) int {
	n := count(m.submits, func(x *exchange) bool {
		return selects(x) && (!x.refused() || j.accountOf(m).ack && j.mayFailEarly(m, x))
	})
	if n > m.parts && !j.mayBeNew(m) {
		return m.parts
	}
	return n
}

// need returns how much room a request can need. A list or a long text may be refused as a whole.
func (m *message) need() int { return max(m.parts, len(m.group)) }

// refusalPeriod returns when the limit was checked. The refusal of one part can stand for all.
func (m *message) refusalPeriod(x *exchange) span {
	if m.parts > 1 {
		return span{m.submitted(), x.answered}
	}
	return x.span()
}

func (j *judge) rateMayBeUsed(m *message, x *exchange) bool {
	a, checked := j.accountOf(m), m.refusalPeriod(x)
	if a.rate == 0 {
		return false
	}
	for _, first := range j.messages {
		for _, y := range first.submits {
			since := min(y.span().to, checked.from)
			if first.account == m.account && j.mayHaveCounted(m.account, span{since, checked.to})+m.need() > a.tokens(checked.from-since-2*ms) {
				return true
			}
		}
	}
	return false
}

func (j *judge) quotaMayBeUsed(m *message, checked span) bool {
	if j.accountOf(m).quota == 0 {
		return false
	}
	if m.parts > 1 {
		checked.from = m.submitted()
	}
	period := span{j.dayOf(checked.from - sec).from, checked.to}
	used := j.mayHaveCounted(m.account, period)
	for _, o := range j.messages {
		if o.account == m.account && j.hasSecondWay(o) && !o.refused() && period.overlaps(span{o.due() + j.accountOf(o).secondWay, o.ended()}) {
			used += len(o.submits)
		}
	}
	return j.anyVersion(checked, func(s *settings) bool { return used+m.need() > s.accounts[m.account].quota })
}

func (j *judge) windowMayBeFull(m *message, x *exchange) bool {
	checked, open := m.refusalPeriod(x), 0
	for _, o := range j.messages {
		if o.account == m.account && (o.ended() >= checked.from || j.mayBeNew(o) || o.parts > 1 && !o.accepted()) {
			open += j.mayCount(o, func(y *exchange) bool { return y.sent <= checked.to && (!y.refused() || y.answered >= checked.from) })
		}
	}
	return j.anyVersion(checked, func(s *settings) bool {
		window := s.accounts[m.account].window
		if m.parts > 1 && count(m.submits, (*exchange).ok) < m.parts-1 { // After a refused part, the rest gets only half.
			window /= 2
		}
		return window > 0 && open+m.need() > window
	})
}

// sharingPhoneLimit returns the messages that count for the same limit as m, including m.
func (j *judge) sharingPhoneLimit(m *message) []*message {
	return filter(j.byPhone[m.phone], func(o *message) bool {
		return o.class == m.class && j.accountOf(o).sign == j.accountOf(m).sign
	})
}

// phonePeriod returns the beginning of the class's period that contains the moment.
func (j *judge) phonePeriod(k *classKeys, t moment) moment {
	if k.phonePeriod == day {
		return t - day
	}
	return j.calendarPeriod(t, k.phonePeriod).from
}

func (j *judge) checkPhoneLimit(m *message) {
	k := j.classOf(m)
	if k.phoneLimit == 0 || len(m.sent()) == 0 {
		return
	}
	now, n := m.sent()[0].at, 0
	for _, o := range j.sharingPhoneLimit(m) {
		for _, c := range o.sent() {
			if !j.mayBeSecondSMS(o, c) && c.at <= now && c.at-j.callLag(c) >= j.phonePeriod(k, now) {
				n++
			}
		}
	}
	if n > k.phoneLimit {
		j.offence(m, "the phone gets %d SMS, which exceeds its limit", n)
	}
}

// mayBeSecondSMS reports whether the call can be a second SMS, which no limit per phone counts.
func (j *judge) mayBeSecondSMS(m *message, c *call) bool {
	return j.hasSecondWay(m) && (c != m.calls[0] || len(j.waitsOf(m)[0].falls) > 0)
}

func (j *judge) mayHitPhoneLimit(m *message, life span) bool {
	refused := slices.ContainsFunc(m.calls, func(c *call) bool { return c.answer == answerPhoneLimit })
	return refused || j.phoneMayBeFull(m, j.heldBy(m)).overlap(life)
}

// phoneMayBeFull returns the periods in which the class's limit per phone can have had no room for m.
// A call that a fallen leader has not made can count too. The given falls can have held one of m's.
func (j *judge) phoneMayBeFull(m *message, held []fall) (list spans) {
	k := j.classOf(m)
	if k.phoneLimit == 0 {
		return nil
	}
	counted := j.countedCalls(m, m)
	for _, o := range j.sharingPhoneLimit(m) {
		if o.is(m) {
			continue
		}
		counted = append(counted, j.countedCalls(o, m)...)
		if !o.refused() {
			held = slices.Concat(held, j.fallsIn(o.unsent()))
		}
	}
	for _, f := range held {
		counted = append(counted, span{f.from, j.countsUntil(k, f.to)})
	}
	for _, last := range counted {
		together := filter(counted, func(s span) bool { return s.contains(at(last.from)) })
		if len(together) >= k.phoneLimit {
			list = append(list, last)
		}
	}
	return list
}

// unsent returns the period in which the message can have waited for a call.
func (m *message) unsent() span {
	if sent := m.sent(); len(sent) > 0 && !m.repeated() {
		return span{m.due(), sent[0].at}
	}
	return span{m.due(), m.ended()}
}

// countedCalls returns a period for each call of o that can count against m's limit per phone. A
// call that certainly sent nothing counts only while it runs, but m then waits for the next period.
func (j *judge) countedCalls(o, m *message) (list spans) {
	for _, c := range o.calls {
		sentNothing := c.answer != answerOK && c.answer != answerIllegal && !o.uncertain(c) && !c.refusedBatch()
		refunded := sentNothing && !j.mayLoseAnswer(c) && (o == m || c.ended+commitWithin < m.due())
		endsTheWait := o == m && c.sends(m) && !m.repeated()
		if !refunded && !endsTheWait {
			list = append(list, span{c.at - j.callLag(c), j.countsUntil(j.classOf(o), c.at)})
		}
	}
	return list
}

// countsUntil returns when a limit per phone forgets a call. A call within a second of a period's
// edge counts in both periods.
func (j *judge) countsUntil(k *classKeys, called moment) moment {
	if k.phonePeriod == day {
		return called + day + sec
	}
	return j.calendarPeriod(called+sec, k.phonePeriod).to + sec
}

func (j *judge) checkQPS(calls []*call) {
	qps := time.Duration(j.first.qps)
	slices.SortFunc(calls, func(a, b *call) int { return cmp.Compare(a.at, b.at) })
	for i, first := range calls {
		from := first.at - j.callLag(first)
		for n, last := range calls[i:] {
			if allowed := max(1, qps/10) + (last.at-from)*qps/sec; n+1 > int(allowed) {
				j.offence(last.members[0], "route %s has %d calls since %v, which exceeds its qps", last.route, n+1, first.at)
				return
			}
		}
	}
}
