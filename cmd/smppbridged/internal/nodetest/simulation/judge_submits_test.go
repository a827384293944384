package simulation

import (
	"slices"

	"smppbridge/smpp"
)

// checkSubmits checks promise 2, and demands a cause for each refusal and each missing answer.
func (j *judge) checkSubmits(m *message) {
	for _, x := range m.submits {
		switch {
		case x.ok():
			j.checkAcceptance(m, x)
		case x.refused():
			if !j.mayRefuse(m, x) {
				j.offence(m, "a submit is refused with %v without a cause", x.status)
			}
		case !x.vanished && !j.mayLoseContact(x):
			j.offence(m, "a submit gets no answer from an undisturbed node")
		}
	}
	if !m.refused() {
		return
	}
	if len(m.sent()) > 0 || len(m.calls) > 0 && !j.accountOf(m).ack {
		j.offence(m, "a refused message is sent")
	}
	if m.parts == 1 && len(m.results) > 0 {
		j.offence(m, "a refused message has a result")
	}
}

// mayLoseContact reports whether the request's node can have lost the majority, or its client. The
// other nodes wait for an election without an error.
func (j *judge) mayLoseContact(x *exchange) bool {
	return j.suffers(x.node, absences, span{x.sent, max(x.answered, x.broken)})
}

func (j *judge) checkAcceptance(m *message, x *exchange) {
	if m.kept {
		return // It has no template, and so no class.
	}
	if m.garbled {
		j.offence(m, "a text without a template is accepted")
	}
	if m.oldRef {
		j.offence(m, "a second text with one ref is accepted")
	}
	if m.parts > 1 || m.repeated() || j.mayLag(x.node, x.span()) {
		return // A part has no template yet, a repetition gets the first answer, and a node may lag.
	}
	if _, certain := j.optedOut(m); certain.contains(x.span()) {
		j.offence(m, "a promotion is accepted after an opt-out")
	}
	for _, p := range j.pauses {
		if p.refuse && p.concerns(j, m) && p.certain.contains(x.span()) {
			j.offence(m, "a message is accepted during a pause that refuses")
		}
	}
	if j.accountOf(m).ack && x.answered > x.sent+ackWithin+patience {
		j.offence(m, "with ack: submitted, the response waits for longer than ack_within")
	}
	early := x.answered < x.sent+ackWithin-10*ms && len(m.calls) > 0 && x.answered < m.calls[0].at
	if j.accountOf(m).ack && !j.accountOf(m).webhook && len(m.group) == 1 && m.sendAt == 0 && early {
		j.offence(m, "with ack: submitted, the response does not wait for the provider")
	}
}

func (j *judge) mayRefuse(m *message, x *exchange) bool {
	period := x.span()
	if j.accountOf(m).ack && j.mayFailEarly(m, x) {
		return true
	}
	switch x.status {
	case smpp.StatusSysErr:
		return j.mayLoseContact(x)
	case smpp.StatusInvDftMsgID:
		return m.garbled && (!m.kept || m.expires != 0 && m.expires <= x.answered)
	case smpp.StatusReplaceFail:
		return m.oldRef
	case smpp.StatusInvDstAdr:
		possible, _ := j.optedOut(m)
		return possible.overlaps(period) || possible.from < x.sent && j.mayLag(x.node, period)
	case smpp.StatusInvExpiry:
		return m.expires != 0 && m.expires <= x.answered
	case smpp.StatusMsgQFul:
		return j.windowMayBeFull(m, x)
	case smpp.StatusThrottled:
		stopping := j.suffers(x.node, []feature{restarts, drains, blackout}, period)
		paused := slices.ContainsFunc(j.pauses, func(p *pause) bool {
			return p.refuse && p.concerns(j, m) && (p.possible.overlaps(period) || p.possible.from < x.sent && j.mayLag(x.node, period))
		})
		return stopping || paused || j.rateMayBeUsed(m, x) || j.quotaMayBeUsed(m, period)
	}
	return false
}

// mayFailEarly reports whether a failure can have become the status, as "ack: submitted" demands.
func (j *judge) mayFailEarly(m *message, x *exchange) bool {
	life := span{m.submitted(), x.answered}
	switch x.status {
	case smpp.StatusInvExpiry:
		return j.mayExpire(m, life)
	case smpp.StatusInvDstAdr:
		return m.refusedWith(answerIllegal)
	case smpp.StatusThrottled:
		return j.mayHitPhoneLimit(m, life)
	case smpp.StatusSubmitFail:
		return j.mayReject(m, life, "") || j.mayDelete(m, life, "")
	}
	return false
}

// checkChanges checks the answers to cancel_sm and replace_sm against the provider's records.
func (j *judge) checkChanges(m *message) {
	waits := func(x *exchange) bool {
		possible, _ := j.optedOut(m)
		swept := slices.ContainsFunc(j.sweeps, func(w *sweep) bool { return w.account == m.account && w.from <= x.answered })
		return m.accepted() && x.answered < m.sendAt && !j.mayLag(x.node, x.span()) && possible.from == never && !swept
	}
	for _, x := range m.cancels {
		if x.ok() && m.accepted() && len(m.sent()) > 0 {
			j.offence(m, "a cancelled message is sent")
		}
		if x.refused() && waits(x) {
			j.offence(m, "a waiting message cannot be cancelled")
		}
	}
	x := m.replace
	if x == nil {
		return
	}
	if x.refused() && waits(x) && len(m.cancels) == 0 {
		j.offence(m, "a waiting message cannot be replaced")
	}
	for _, c := range m.sent() {
		if x.ok() && c.tokens[m] != m.newToken {
			j.offence(m, "a replaced text is sent")
		}
		if x.status == smpp.StatusReplaceFail && c.tokens[m] == m.newToken {
			j.offence(m, "the text of a refused replace_sm is sent")
		}
	}
}

// forgetAmbiguousIDs handles a repeated list that was new for some numbers. The response has the
// id of these numbers, while the others keep their first id.
func (j *judge) forgetAmbiguousIDs() {
	partlyNew := func(m *message) bool {
		return j.mayBeNew(m) || m.repeated() && count(m.submits, (*exchange).ok) < len(m.submits)
	}
	for _, m := range j.messages {
		if slices.ContainsFunc(m.group, func(o *message) bool { return o != m && partlyNew(o) }) {
			for _, x := range m.submits {
				x.id = ""
			}
		}
	}
}

// checkIDs checks that a message_id belongs to one request, and that a repetition gets the first id.
func (j *judge) checkIDs() {
	type key struct {
		account int
		id      string
	}
	owners := map[key]*message{}
	for _, m := range j.messages {
		ids := m.ids()
		for _, id := range ids {
			k := key{m.account, id}
			if other := owners[k]; other != nil && other != m.group[0] {
				j.offence(m, "the id %s also belongs to this %s", id, j.story(other))
			}
			owners[k] = m.group[0]
		}
		if m.parts > 1 && len(ids) < count(m.submits, (*exchange).ok) {
			j.offence(m, "two parts have one id")
		}
		if len(ids) > len(m.submits) || len(ids) > m.parts && !j.mayBeNew(m) {
			j.offence(m, "a message is accepted more than once, as %v", ids)
		}
	}
}

// ids returns the message_ids in the message's responses and results.
func (m *message) ids() (ids []string) {
	for _, x := range m.submits {
		if x.ok() && x.id != "" {
			ids = append(ids, x.id)
		}
	}
	for _, r := range m.results {
		ids = append(ids, r.id)
	}
	slices.Sort(ids)
	return slices.Compact(ids)
}

// mayBeNew reports whether a repetition can have become a new message: the original has failed,
// or the repetition was committed after the dedupe window.
func (j *judge) mayBeNew(m *message) bool {
	if !m.repeated() {
		return false
	}
	return j.mayOutlastDedupe(m) || j.mayFailBefore(m, j.lastCommit(m))
}

// lastCommit returns by when all of the message's submits were committed.
func (j *judge) lastCommit(m *message) (by moment) {
	for _, x := range m.submits {
		by = max(by, j.committedBy(x))
	}
	if m.repeat != nil {
		return j.lastCommit(m.repeat)
	}
	return by
}

func (j *judge) mayOutlastDedupe(m *message) bool {
	a := j.accountOf(m)
	return m.repeated() && !a.webhook && j.lastCommit(m) > m.submitted()+a.dedupe
}

// mayFailBefore reports whether the original of a repeated message can have failed by the given moment.
func (j *judge) mayFailBefore(m *message, by moment) bool {
	if slices.ContainsFunc(m.results, func(r *result) bool { return failed(r.state) }) && j.earliestEnd(m) <= by {
		return true
	}
	// With "ack: submitted", an early failure has no receipt, and its response can be lost.
	life := span{m.submitted(), by}
	mayBeSilent := j.accountOf(m).ack && count(m.submits, (*exchange).ok) < len(m.submits)
	undelivered := slices.ContainsFunc(m.sent(), func(c *call) bool { return c.at <= by && !m.deliveredBy(c) })
	return mayBeSilent && (undelivered || j.expiry(m).from <= by || j.mayReject(m, life, "") || j.mayDelete(m, life, ""))
}

// mayFollow returns the message whose result the parts of m can get, or nil. That is the original of
// a repeat. With dedupe and one reference, a text that stops after a shared beginning is a repeat too.
func (j *judge) mayFollow(m *message) *message {
	if stops := m.parts > 1 && count(m.submits, (*exchange).ok) < 2; stops && m.original == nil {
		return j.sharesBeginning(m)
	}
	return m.original
}

// sharesBeginning returns the latest earlier text whose first part dedupe cannot tell from m's, or nil.
func (j *judge) sharesBeginning(m *message) *message {
	for o := m.previous; o != nil && j.accountOf(m).dedupe > 0; o = o.previous {
		if o.reference == m.reference && o.account == m.account {
			return o
		}
	}
	return nil
}
