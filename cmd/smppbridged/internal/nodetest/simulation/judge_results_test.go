package simulation

import (
	"slices"
	"time"

	"smppbridge/smpp"
)

// checkReceipts checks promises 1 and 4: each accepted message gets the receipts that it asked for.
func (j *judge) checkReceipts(m *message) {
	for i, r := range m.results {
		if r.account != m.account {
			j.offence(m, "account %d gets the result", r.account)
		}
		if !m.wants(r.state) {
			j.offence(m, "a receipt comes that was not asked for")
		}
		if same := filter(m.results[:i], func(o *result) bool { return o.id == r.id }); len(same) > 0 {
			j.checkRedelivery(m, same[len(same)-1], r)
		}
		if m.parts > 1 && m.accepted() && m.results[0].state != r.state && len(m.cancels) == 0 {
			j.offence(m, "the parts have different results")
		}
	}
	for _, x := range m.submits {
		if !x.ok() {
			continue
		}
		own := filter(m.results, func(r *result) bool { return r.id == x.id || x.id == "" })
		early := len(own) > 0 && (own[0].at < x.answered || slices.Contains(own[0].overtakes, x))
		if early && !m.repeated() && !j.accountOf(m).webhook {
			j.offence(m, "a receipt comes before its submit_sm_resp")
		}
		if j.needsReceipt(m) && !slices.ContainsFunc(own, func(r *result) bool { return r.acknowledged }) {
			j.offence(m, "the client has acknowledged no result for %s", x.id)
		}
	}
	if len(m.sent()) > 0 && m.receipts == 1 && len(m.results) == 0 {
		j.offence(m, "a message is sent, but has no result")
	}
}

// checkKept checks that a text without a template fails with err 031, whatever its client does next.
func (j *judge) checkKept(m *message) {
	j.checkReceipts(m)
	if len(m.calls) > 0 {
		j.offence(m, "a kept text reaches the provider")
	}
	for _, r := range m.results {
		if r.state != smpp.StateRejected || r.err != "031" {
			j.offence(m, "a kept text ends as %v %s", r.state, r.err)
		}
	}
	if slices.ContainsFunc(m.lookups, func(x *exchange) bool { return x.ok() && !x.state.Final() }) {
		j.offence(m, "a kept text waits")
	}
}

func (m *message) wants(s smpp.MessageState) bool {
	delivered := s == smpp.StateDelivered
	return m.receipts == 1 || m.receipts == 2 && !delivered || m.receipts == 3 && delivered
}

func (j *judge) needsReceipt(m *message) bool {
	for _, x := range m.lookups {
		if x.ok() && x.state.Final() {
			return m.wants(x.state)
		}
	}
	return m.receipts == 1
}

func (j *judge) checkRedelivery(m *message, earlier, later *result) {
	if earlier.state != later.state || earlier.err != later.err || earlier.event != later.event {
		j.offence(m, "the id %s has different results", later.id)
	}
	if !j.mayRepeat(earlier.delivery) {
		j.offence(m, "an acknowledged result is repeated without a cause")
	}
}

// checkTruth compares each final state that the client saw with the provider's records.
func (j *judge) checkTruth(m *message) {
	for _, r := range m.results {
		j.checkState(m, r.state, r.err, r.at)
	}
	for _, x := range m.lookups {
		switch {
		case x.refused() && x.status == smpp.StatusInvMsgID && x.answered < j.earliestEnd(m)+retention:
			j.offence(m, "an accepted message is not found")
		case !x.ok():
		case x.state.Final():
			j.checkState(m, x.state, "", x.answered)
		case x.sent > m.ended() && m.accepted():
			j.offence(m, "the message is not final after its result")
		}
	}
	if m.accepted() && len(m.results)+len(m.sent()) == 0 && !j.mayStayUnsent(m) {
		j.offence(m, "a message without a receipt stays unsent without a cause")
	}
}

// mayStayUnsent reports whether any end without an SMS has a cause.
func (j *judge) mayStayUnsent(m *message) bool {
	life := span{m.submitted(), j.expiry(m).to + patience}
	return j.mayExpire(m, life) || j.mayEndUnknown(m, life) || j.mayDelete(m, life, "") || j.mayReject(m, life, "")
}

func (j *judge) checkState(m *message, state smpp.MessageState, err string, seen moment) {
	life := span{m.submitted(), seen}
	if o := j.mayFollow(m); o != nil {
		same := slices.ContainsFunc(o.results, func(r *result) bool { return r.state == state && r.err == err })
		purged := state == smpp.StateUnknown && seen > j.earliestEnd(o)+retention // Ours is shorter than parts_timeout.
		switch {
		case same, m.mayStayIncomplete() && (purged || j.mayFailUnsent(m, state, err, life)):
			return
		case m.original != nil && j.mayBeNew(o):
			j.checkState(o, state, err, seen)
			return
		case m.original != nil:
			j.offence(m, "a repeat ends as %v %s, unlike its original", state, err)
		}
	}
	sent := filter(m.sent(), func(c *call) bool { return c.at <= seen })
	delivered := filter(sent, m.deliveredBy)
	// The nodes can learn the result of each SMS, unless Tencent Cloud's answer was lost.
	knowable := func(c *call) bool {
		return !c.atTencent() || !c.unusable() && !j.mayLoseAnswer(c)
	}
	several := j.mayBeNew(m) // The records may belong to another id.
	switch {
	case state == smpp.StateDelivered:
		if len(delivered) == 0 {
			j.offence(m, "the result is DELIVRD, but no SMS was delivered")
		}
	case !several && slices.ContainsFunc(delivered, func(c *call) bool { return failed(state) || knowable(c) }):
		j.offence(m, "the result is %v, but an SMS was delivered", state)
	case state == smpp.StateUnknown:
		if known := slices.ContainsFunc(sent, knowable) && !several && !j.hasSecondWay(m); known || !j.mayEndUnknown(m, life) {
			j.offence(m, "the message ends as UNKNOWN without a cause")
		}
	case len(sent) > len(delivered) && (state == smpp.StateUndeliverable || state == stateFailed):
	case len(sent) > 0 && !several && !j.hasSecondWay(m):
		j.offence(m, "the result is %v, but an SMS was sent", state)
	case !j.mayFailUnsent(m, state, err, life):
		j.offence(m, "the message ends as %v %s without a cause", state, err)
	}
}

func (j *judge) mayFailUnsent(m *message, state smpp.MessageState, err string, life span) bool {
	switch state {
	case smpp.StateExpired:
		return j.mayExpire(m, life)
	case smpp.StateDeleted:
		return j.mayDelete(m, life, err)
	case smpp.StateRejected:
		return j.mayReject(m, life, err)
	case stateFailed:
		return j.mayReject(m, life, "") || j.mayDelete(m, life, errSuperseded)
	}
	return false
}

const errSuperseded = "093"

func (j *judge) mayEndUnknown(m *message, life span) bool {
	// An uncertain call has sent nothing, or it went to Tencent Cloud.
	open := filter(m.calls, func(c *call) bool {
		unfinished := j.suffers(c.node, exits, span{c.at, c.ended}) // A node can still lead while it stops.
		return (m.uncertain(c) || c.refusedBatch() || unfinished) && (!c.sends(m) || c.atTencent())
	})
	earliest := never
	if len(open) > 0 {
		earliest = open[0].at - j.callLag(open[0])
	}
	forgotten := j.forgottenCalls(m)
	if len(forgotten) > 0 {
		earliest = min(earliest, max(m.due(), forgotten[0].from-callTimeout))
	}
	if earliest > life.to {
		return false
	}
	if j.maySupersede(m, life.to) || m.refusedWith(answerPhoneLimit) {
		return true // The repetition was superseded or refused.
	}
	if life.to < earliest+j.classOf(m).resendAfter {
		return false
	}
	lostAtTencent := len(forgotten) > 0 && slices.Contains(j.routesFor(m), tencentRoute) || slices.ContainsFunc(open, (*call).atTencent)
	neverRepeated := lostAtTencent || j.hasSecondWay(m) && len(m.calls) > 1 || j.mayMistakeOtherSMS(m, life)
	return neverRepeated || j.maySweep(m, life) || j.anyVersion(life, func(s *settings) bool { return !s.classes[m.class].resend })
}

// mayMistakeOtherSMS reports whether another program's SMS can look like one of the message's calls.
// bridge/provider/aliyun/README.md has these ages.
func (j *judge) mayMistakeOtherSMS(m *message, life span) bool {
	older := 30*sec + 3*sec // The provider's times have whole seconds.
	wrongClock := slices.ContainsFunc(j.faults, func(f *fault) bool { return f.kind == clockSteps && f.from < life.to })
	ownStamps := span{life.from - commitWithin, life.to} // A leader trusts only the timestamps after its first commit.
	oneLeader := slices.ContainsFunc(j.terms, func(t *term) bool { return t.contains(ownStamps) })
	if wrongClock || !oneLeader {
		older = 25 * time.Minute
	}
	return slices.ContainsFunc(j.otherSMS, func(o otherSMS) bool {
		return o.phone == m.phone && o.template == templates[m.class].code && span{life.from - older, life.to}.contains(at(o.at))
	})
}

// forgottenCalls returns the falls in which the leader can have held one of the message's calls,
// and then failed to tell the next leader.
func (j *judge) forgottenCalls(m *message) []fall {
	held := j.heldBy(m)
	if sent := m.sent(); len(sent) > 0 {
		period := span{sent[0].at, sent[0].ended}
		if j.hasSecondWay(m) || j.mayBeNew(m) { // Further calls can follow the first SMS.
			period.to = m.ended()
		}
		held = append(held, j.fallsIn(period)...)
	}
	return filter(held, func(f fall) bool { return j.mayForget(m, f) })
}

func (j *judge) mayExpire(m *message, life span) bool {
	if m.parts > 1 && !m.accepted() { // A part is missing, or may be.
		return life.to >= min(m.submitted()+partsTimeout, j.expiry(m).from) || slices.ContainsFunc(m.submits, (*exchange).refused)
	}
	if m.partsMayStayApart() && life.to >= min(m.submitted()+partsTimeout, j.expiry(m).from) {
		return true
	}
	expiry := j.expiry(m).from
	return life.to >= expiry && (j.lastWait(m).deadline >= expiry || len(m.sent()) > 0 || j.mayBeNew(m))
}

// mayStayIncomplete reports whether a part can be missing, or can have missed its text.
func (m *message) mayStayIncomplete() bool {
	return m.parts > 1 && !m.accepted() || m.partsMayStayApart()
}

// partsMayStayApart reports whether the nodes need not join the parts, although they have all.
func (m *message) partsMayStayApart() bool {
	beginsNewText := func(x *exchange) bool {
		return x.part == 1 && x.bound >= m.submitted()-commitWithin && x != m.submits[0]
	}
	return m.partsMayBeLate() || slices.ContainsFunc(m.submits, beginsNewText) // after a reconnect
}

// partsMayBeLate reports whether the parts may have arrived too far apart to be joined. The manual
// allows a minute, or 10 s if they are out of order.
func (m *message) partsMayBeLate() bool {
	soon := m.submitted() + 10*sec
	return m.parts > 1 && slices.ContainsFunc(m.submits, func(x *exchange) bool {
		inOrder := slices.ContainsFunc(m.submits, func(o *exchange) bool { return o.part == x.part-1 && o.answered < soon })
		return x.answered >= m.submitted()+time.Minute || x.answered >= soon && !inOrder
	})
}

// mayDelete and mayReject accept any cause of their state if err is empty.
func (j *judge) mayDelete(m *message, life span, err string) bool {
	cancelled := slices.ContainsFunc(m.cancels, func(x *exchange) bool {
		return x.sent <= life.to && (!x.tooLate() || len(m.group) > 1 || j.hasSecondWay(m))
	})
	return (cancelled || j.maySweep(m, life)) && err != errSuperseded || j.maySupersede(m, life.to) && err != "000"
}

func (j *judge) maySweep(m *message, life span) bool {
	return slices.ContainsFunc(j.sweeps, func(w *sweep) bool {
		return w.account == m.account && (w.class == m.class || m.parts > 1) && w.overlaps(life)
	})
}

func (j *judge) mayReject(m *message, life span, err string) bool {
	optedOut, _ := j.optedOut(m)
	is := func(codes ...string) bool { return err == "" || slices.Contains(codes, err) }
	return is("033") && m.refusedWith(answerIllegal) ||
		is("107") && optedOut.overlaps(life) ||
		is("038", "039", "040") && j.mayHitPhoneLimit(m, life)
}

// refusedWith reports whether the provider gave this answer to a call that had only this message.
func (m *message) refusedWith(answer string) bool {
	return slices.ContainsFunc(m.calls, func(c *call) bool { return c.answer == answer && len(c.members) == 1 })
}
