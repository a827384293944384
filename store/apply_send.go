package store

import (
	"cmp"
	"fmt"
	"slices"
)

// begin records new attempts (API calls). Each message in an attempt is allowed or refused
// separately.
func (t *txn) begin(c *Begin) *BeginResult {
	r := &BeginResult{Attempts: make([]BegunAttempt, len(c.Attempts))}
	sets := t.resolve(c.Charges)
	for i := range c.Attempts {
		r.Attempts[i] = t.beginAttempt(&c.Attempts[i], sets)
	}
	return r
}

func (t *txn) beginAttempt(a *BeginAttempt, sets []chargeSet) BegunAttempt {
	id := AttemptID(t.meta.nextAttempt + 1)
	begun := BegunAttempt{Limit: -1, Members: make([]BegunMember, len(a.Members))}
	for i := range begun.Members {
		begun.Members[i].Limit = -1
	}
	if t.cluster == "" {
		// Each attempt's OutId must contain the cluster id. That id is unknown until the
		// Genesis command has been applied.
		return begun
	}
	if a.Charges >= 0 {
		if limit, at := sets[a.Charges].room(t.at); limit >= 0 {
			begun.Limit, begun.Again = chargeIndex(limit), t.again(at, 0)
			return begun
		}
	}
	record := attemptRecord{epoch: t.meta.epoch, begun: t.at, route: a.Route, template: a.Template}
	t.members = slices.Grow(t.members, len(a.Members))
	record.members = t.members
	for i := range a.Members {
		begun.Members[i] = t.beginMember(a, &a.Members[i], id, &record, sets)
	}
	if len(record.members) > 0 {
		if a.Charges >= 0 {
			// There is no need to check this limit again, because beginMember changes only
			// other counters.
			sets[a.Charges].add(t)
		}
		t.meta.nextAttempt = uint64(id)
		t.put(bktAttempts, key8(uint64(id)), record.encodeIn(t.arena))
		t.view.begun(id, &record)
		begun.ID, begun.OutID = id, outID(t.cluster, record.epoch, id)
	}
	return begun
}

// beginMember adds one message to the record of an API call. If the message cannot be sent now,
// the result has Granted set to false.
func (t *txn) beginMember(a *BeginAttempt, m *BeginMember, id AttemptID, record *attemptRecord, sets []chargeSet) BegunMember {
	refused := BegunMember{Limit: -1}
	status, ok := t.status(m.Number)
	if !ok || status.Revision != m.Revision || !status.Action.Sends() || status.DueAt > t.at {
		return refused
	}
	if status.Alone && len(a.Members) > 1 || record.hasPhone(m.Phone) {
		return refused // The message needs a separate API call.
	}
	_, v := t.message(m.Number)
	account := string(v.account) // a copy, as later writes may invalidate v
	keepsPrints := v.flags&hasParts != 0 && isWholeKeepFailed(v.flags)
	if v.expires > 0 && v.expires <= t.at {
		return refused // The store command Close will end this expired message.
	}
	first := t.meta.nextSend
	if m.Charges >= 0 {
		set := &sets[m.Charges]
		if limit, at := set.room(t.at); limit >= 0 {
			return BegunMember{Limit: chargeIndex(limit), DueAt: t.postpone(m.Number, &status, at, cmp.Or(m.Expires, v.expires))}
		}
		set.add(t)
	}
	record.members = append(record.members, memberRecord{
		number: m.Number, phone: m.Phone, segments: m.Segments, sends: t.meta.nextSend - first, firstSend: first + 1,
		class: m.Class, signName: m.SignName,
	})
	if status.Attempt != 0 {
		t.bizDone(status.Attempt) // The message no longer belongs to its previous attempt.
	}
	next := status
	next.State, next.Attempt, next.Tries = StateSending, id, min(status.Tries, 254)+1
	next.Action, next.DueAt, next.Err, next.Booked = ActionCall, a.CallBy, "", false
	if keepsPrints {
		next.Prints = m.Prints
	}
	t.moveOf(m.Number, account, &status, next)
	t.steps.call(a, m, &next)
	return BegunMember{Granted: true, Limit: -1}
}

// chargeIndex converts the index of an exceeded limit to the int8 used in results.
func chargeIndex(i int) int8 { return int8(min(i, 127)) }

// blockedRetryDelay is a retry delay in ms. It applies to a message that has no expiry time and
// can never pass the current limits. A retry is still useful, because the operator might raise
// the limits.
const blockedRetryDelay = 3600 * 1000

// postpone reschedules a message that exceeds a limit. The message becomes due at the time
// "at", or at its expiry time if that is earlier.
func (t *txn) postpone(n Number, was *Status, at, expires int64) int64 {
	next := *was
	next.DueAt = t.again(at, expires)
	t.move(n, was, next)
	t.steps.change(n, ReasonLimit, was, &next)
	return next.DueAt
}

// The method "again" returns the retry time for a message that exceeds a limit. The first
// argument is the time when the limit will allow the message, and can be the constant "never".
// The result is no later than the message's expiry time.
func (t *txn) again(at, expires int64) int64 {
	if at >= never {
		at = t.at + blockedRetryDelay
		if expires > 0 {
			at = expires
		}
	}
	if expires > 0 {
		at = min(at, expires)
	}
	return at
}

func (t *txn) finish(c *Finish) *FinishResult {
	r := &FinishResult{}
	t.view.biz = slices.Grow(t.view.biz, len(c.Outcomes))
	for i := range c.Outcomes {
		if t.outcome(&c.Outcomes[i]) {
			r.Applied++
		} else {
			r.Late++
		}
	}
	return r
}

// The method "outcome" applies the outcome of an API call, and reports whether anything
// changed. Normally the call's messages are in StateSending. If the provider responds late,
// they may already be in StateUncertain. A definite outcome also updates such messages.
func (t *txn) outcome(o *Outcome) bool {
	a, ok := t.attempt(o.Attempt)
	if !ok {
		return false
	}
	recorded := o.Kind == OutcomeAccepted && o.BizID != "" && a.bizID == ""
	moved, current, open := 0, 0, 0
	for i := range a.members {
		m := &a.members[i]
		status, ok := t.status(m.number)
		awaited := status.State == StateSending || status.State == StateUncertain && o.Kind != OutcomeUncertain
		if ok && recorded && (!awaited || status.Attempt != o.Attempt) {
			// The response is too late to change the message. Still record the provider's id
			// (BizID) in the message's history.
			t.steps.answer(m.number, o, &status)
		}
		if !ok || status.Attempt != o.Attempt {
			continue
		}
		current++
		if awaited {
			t.applyOutcome(o, &a, m, &status)
			t.view.touch(WatchOutcome)
			moved++
		}
		if status.State != StateFinal {
			open++
		}
	}
	if recorded {
		a.bizID = o.BizID
		t.put(bktAttempts, key8(uint64(o.Attempt)), a.encodeIn(t.arena))
		t.view.bizOpened(o.BizID, o.Attempt, open)
	}
	return moved > 0 || recorded && current > 0
}

// refundVersion is the cluster version from which a rejected call does not count against the limits
// per phone.
const refundVersion = 6

// applyOutcome updates the status of one message of a finished API call.
func (t *txn) applyOutcome(o *Outcome, a *attemptRecord, m *memberRecord, was *Status) {
	next := *was
	switch o.Kind {
	case OutcomeAccepted:
		next.State, next.Action, next.DueAt = StateSent, ActionReport, o.DueAt
		t.book(a, m, &next)
	case OutcomeRejected:
		if t.meta.clusterVersion >= refundVersion {
			t.refundMember(a, m)
		}
		t.steps.answer(m.number, o, &Status{State: StateFinal, AcceptedAt: was.AcceptedAt})
		t.final(m.number, was, end{ending: o.Ending, err: o.Err, code: o.Code, answers: true})
		return
	case OutcomeRepeatRefused:
		// The charge of the refused call stays. It stands for the earlier call, which was refunded.
		next.State, next.Action, next.DueAt = StateUncertain, ActionResolve, o.DueAt
		next.Attempt = cmp.Or(was.Earlier, was.Attempt)
	case OutcomeRetry, OutcomeBlocked:
		next.Blocked = was.Blocked || o.Kind == OutcomeBlocked
		t.refundMember(a, m)
		t.unbook(a, m, &next)
		next.State, next.Err, next.Alone = StateRetry, o.Err, was.Alone || o.Alone
		next.Action, next.DueAt = t.retry(m.number, o.DueAt)
	case OutcomeUncertain:
		next.State, next.Action, next.DueAt = StateUncertain, ActionResolve, o.DueAt
		next.Alone = was.Alone || o.Alone && len(a.members) > 1
	}
	t.move(m.number, was, next)
	t.steps.answer(m.number, o, &next)
	settlePair(t, m.number, was.Partner)
}

// retry returns the action and due time for a retry. The time is capped at the message's
// expiry.
func (t *txn) retry(n Number, at int64) (Action, int64) {
	_, v := t.message(n)
	if v.expires > 0 {
		at = min(at, v.expires)
	}
	return t.sendAction(&v), at
}

// refundMember subtracts a message from the rate limit counters of its phone number. It is used
// when the provider certainly did not send the message.
func (t *txn) refundMember(a *attemptRecord, m *memberRecord) {
	for i := range m.sends {
		t.refundCharge(a.begun, m.firstSend+i)
	}
}

// lead handles a change of leader. All unfinished API calls become uncertain, because the
// previous leader might never record their outcomes.
func (t *txn) lead(c *Lead) None {
	for _, n := range t.allDue(ActionCall) {
		was, ok := t.status(n)
		if !ok {
			t.fail(fmt.Errorf("message %s is due and has no status: %w", n, errCodec))
			break
		}
		next := was
		next.State, next.Action, next.DueAt = StateUncertain, ActionResolve, c.DueAt
		t.move(n, &was, next)
		t.steps.change(n, ReasonLeader, &was, &next)
	}
	return None{}
}

// allDue lists the messages that wait for an action, regardless of their due time.
func (t *txn) allDue(a Action) []Number {
	var numbers []Number
	c := t.bucket(bktDue).Cursor()
	for k, _ := c.Seek([]byte{byte(a)}); k != nil && k[0] == byte(a); k, _ = c.Next() {
		_, n := parsePlace(k)
		numbers = append(numbers, n)
	}
	return numbers
}

func (t *txn) found(c *Found) *FoundResult {
	r := &FoundResult{}
	for i := range c.Items {
		it := &c.Items[i]
		was, ok := t.status(it.Number)
		if !ok || was.Revision != it.Revision || was.State != StateUncertain && !it.polls(&was) {
			continue
		}
		t.move(it.Number, &was, t.statusAfterQuery(it, &was))
		settlePair(t, it.Number, was.Partner)
		if was.State == StateUncertain {
			t.view.touch(WatchOutcome)
		}
		r.Applied++
	}
	return r
}

// statusAfterQuery returns the new status of a message after the provider was queried about its last
// attempt.
func (t *txn) statusAfterQuery(it *FoundItem, was *Status) Status {
	next := *was
	next.DueAt = it.DueAt
	if !it.Sent && !it.Retry {
		return next
	}
	a, _ := t.attempt(was.Attempt)
	m := a.member(it.Number)
	if m == nil {
		t.fail(fmt.Errorf("message %s is not a member of its attempt %d: %w", it.Number, was.Attempt, errCodec))
		return next
	}
	if it.Sent {
		next.State, next.Action = StateSent, ActionReport
		t.book(&a, m, &next)
		t.steps.change(it.Number, ReasonFound, was, &next)
		return next
	}
	t.refundMember(&a, m)
	t.unbook(&a, m, &next)
	next.State = StateRetry
	// The provider has answered a refused batch, and a held message may have had no call at all.
	if refusedBatch := was.Alone && len(a.members) > 1; t.meta.clusterVersion >= RepeatVersion && !refusedBatch && !was.Held {
		next.Earlier = was.Attempt
	}
	next.Action, next.DueAt = t.retry(it.Number, it.DueAt)
	t.steps.change(it.Number, ReasonRetry, was, &next)
	return next
}

// polls reports whether the item only schedules the next status query for a sent message.
func (it *FoundItem) polls(s *Status) bool { return s.State == StateSent && !it.Sent && !it.Retry }
