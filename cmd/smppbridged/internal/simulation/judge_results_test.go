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
		for _, earlier := range m.results[:i] {
			if earlier.id == r.id {
				j.checkRedelivery(m, earlier, r)
			} else if m.parts > 1 && m.accepted() && earlier.state != r.state && len(m.cancels) == 0 {
				j.offence(m, "the parts have different results")
			}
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
	if !j.mayRepeat(earlier.delivery, later.delivery) {
		j.offence(m, "an acknowledged result is repeated without a cause")
	}
}

// mayRepeat reports whether an acknowledgement can have been lost, or not committed in time.
func (j *judge) mayRepeat(earlier, later delivery) bool {
	return !earlier.acknowledged || j.disturbed(span{earlier.at - sec, min(later.at, earlier.at+sec)})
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
}

func (j *judge) checkState(m *message, state smpp.MessageState, err string, seen moment) {
	life := span{m.submitted(), seen}
	sent := filter(m.sent(), func(c *call) bool { return c.at <= seen })
	delivered := filter(sent, func(c *call) bool { return c.sms[m].delivered })
	// The nodes can learn the result of each SMS, unless Tencent Cloud's answer was lost.
	knowable := func(c *call) bool {
		return !c.atTencent() || !c.unusable() && !j.crashed(span{c.at, c.at + callTimeout})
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
		_, sent := c.sms[m]
		return (m.uncertain(c) || c.refusedBatch()) && (!sent || c.atTencent())
	})
	crashed := j.mayForget(m, span{m.due(), life.to}) // A call may have been committed, but not made.
	if len(open) == 0 && !crashed {
		return false
	}
	if len(j.series(m)) > 0 || m.refusedWith(answerPhoneLimit) {
		return true // The repetition was superseded or refused.
	}
	earliest := m.due()
	if !crashed {
		earliest = open[0].at - j.callLag(open[0])
	}
	if life.to < earliest+j.classOf(m).resendAfter {
		return false
	}
	lostAtTencent := crashed && j.mayUseTencent(m) || slices.ContainsFunc(open, (*call).atTencent)
	neverRepeated := lostAtTencent || j.hasSecondWay(m) && len(m.calls) > 1
	return neverRepeated || j.anyVersion(life, func(s *settings) bool { return !s.classes[m.class].resend })
}

func (j *judge) mayExpire(m *message, life span) bool {
	if m.parts > 1 && !m.accepted() { // A part is missing, or may be.
		return life.to >= min(m.submitted()+partsTimeout, j.expiry(m).from) || slices.ContainsFunc(m.submits, (*exchange).refused)
	}
	if m.partsMayBeLate() && life.to >= min(m.submitted()+partsTimeout, j.expiry(m).from) {
		return true
	}
	expiry := j.expiry(m)
	waiting := span{m.submitted(), min(expiry.to, life.to)}
	return life.to >= expiry.from && (j.mayWait(m, waiting) || j.mayHitPhoneLimit(m, waiting) || len(m.calls) > 0)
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

// mayWait reports whether anything can have kept the message from its call in the period. The
// trouble of another account is no such cause (promise 6).
func (j *judge) mayWait(m *message, period span) bool {
	paused := slices.ContainsFunc(j.pauses, func(p *pause) bool {
		return (p.concerns(j, m) || p.name == mainRoute) && p.possible.overlaps(period)
	})
	heldBack := slices.ContainsFunc(j.series(m), func(o *message) bool { return period.overlaps(span{o.submitted(), o.ended()}) })
	queued := j.first.qps < 100 && !j.passedOver(m, period)
	return paused || heldBack || queued || j.disturbed(span{period.from - 3*sec, period.to}) || j.circuitMayBeOpen(period)
}

// passedOver reports whether another account had many turns in the period, and m's account none.
func (j *judge) passedOver(m *message, period span) bool {
	period = span{max(period.from, m.sendAt, min(m.firstAnswer(), period.to)) + sec, period.to - sec}
	var turns [len(j.first.accounts)]int
	for _, c := range j.calls {
		if first := c.members[0]; period.contains(at(c.at)) && (first.class == otp) == (m.class == otp) && !c.atTencent() {
			turns[first.account]++
		}
	}
	return m.parts == 1 && turns[m.account] == 0 && slices.Max(turns[:]) > 5
}

// circuitMayBeOpen reports whether a route has failed so recently that it may still rest.
func (j *judge) circuitMayBeOpen(period span) bool {
	period.from -= time.Minute
	if slices.ContainsFunc(j.faults, func(f *fault) bool { return f.kind == outages && f.overlaps(period) }) {
		return true
	}
	// Five failures in a row open a circuit. The nodes see them in another order than the provider.
	var failures []moment
	for _, c := range j.calls {
		if c.answer != answerOK && c.answer != answerIllegal && c.answer != answerPhoneLimit && period.overlaps(at(c.at)) {
			failures = append(failures, c.at)
		}
	}
	for i := 4; i < len(failures); i++ {
		between := span{failures[i-4] + callTimeout, failures[i] - sec}
		if count(j.calls, func(c *call) bool { return c.answer == answerOK && between.contains(at(c.at)) }) == 0 {
			return true
		}
	}
	return false
}

// mayDelete and mayReject accept any cause of their state if err is empty.
func (j *judge) mayDelete(m *message, life span, err string) bool {
	cancelled := slices.ContainsFunc(m.cancels, func(x *exchange) bool {
		return x.sent <= life.to && (!x.tooLate() || len(m.group) > 1 || j.hasSecondWay(m))
	})
	swept := slices.ContainsFunc(j.sweeps, func(w *sweep) bool {
		return w.account == m.account && (w.class == m.class || m.parts > 1) && w.overlaps(life)
	})
	superseded := slices.ContainsFunc(j.series(m), func(o *message) bool {
		newer := o.submits[len(o.submits)-1].span().to >= m.submitted() || o.firstAnswer() >= m.submitted()
		return newer && slices.ContainsFunc(o.sent(), func(c *call) bool { return c.at <= life.to })
	})
	return (cancelled || swept) && err != errSuperseded || superseded && err != "000"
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

// checkReplies checks that a reply which a node has taken reaches its owner, and only its owner.
func (j *judge) checkReplies() {
	for _, r := range j.replies {
		wrong := r.taken != 0 && !slices.ContainsFunc(r.deliveries, func(d delivery) bool { return d.acknowledged })
		for i, d := range r.deliveries {
			repeated := slices.ContainsFunc(r.deliveries[:i], func(earlier delivery) bool { return !j.mayRepeat(earlier, d) })
			wrong = wrong || repeated || d.account != r.account
		}
		if wrong {
			j.errorf("a reply is lost, repeated without a cause, or at a wrong account: %+v", *r)
		}
	}
}
