package store

import (
	"cmp"
	"fmt"
	"slices"
)

// An end describes how a message becomes final.
type end struct {
	ending Ending
	err    string
	code   string // the SMS provider's result code
	doneAt int64  // time from the delivery report; 0 means now

	attempt *attemptRecord // the attempt that the delivery report refers to; nil means the last attempt

	// The field "answers" is true if the message was certainly not sent. If the ESME is still
	// waiting for its submit_sm_resp, that response then reports the failure in place of a
	// receipt.
	answers bool

	// The field "parts" is true if the parts of a long message end together. Parts with the
	// flag OneReceipt share a single receipt. The field "one" is the message number of the part
	// that gets this receipt, or 0 if there is no receipt.
	parts bool
	one   Number

	incomplete Number // if a long message ends with parts missing, the one part that ReportFinals reports; otherwise 0
}

// fits reports whether the message flags request a receipt for the final state e.
func fits(flags uint32, e Ending) bool {
	if e == EndDelivered {
		return flags&flagSuccess != 0
	}
	return flags&flagFailure != 0
}

// failed reports whether the message certainly did not reach the phone.
func (e *end) failed() bool { return e.ending != EndDelivered && e.ending != EndUnknown }

// wanted reports whether message n gets a receipt.
func (e *end) wanted(n Number, v *messageView) bool {
	if e.parts && v.flags&flagOneReceipt != 0 {
		return n == e.one
	}
	return fits(v.flags, e.ending)
}

// final makes message n final. The argument "was" is its current status. The method cancels the
// message's next scheduled action and lowers the account's count of unfinished messages. It
// also erases the texts and queues any requested receipt. No receipt is queued if the
// submit_sm_resp reports the failure.
//
// If n was joined from the parts of a long message, the parts become final too, and only they
// get receipts. If n has a partner (the same SMS, sent through another provider), settlePair
// handles the receipt, the parts and the account's count.
func (t *txn) final(n Number, was *Status, e end) {
	raw, v := t.message(n)
	if t.err != nil {
		return
	}
	single := was.Partner == 0
	if single && !e.parts {
		t.countFinal(raw, was.Attempt, &e)
		t.observePhone(raw, v.account, was, &e)
	}
	next := *was
	next.State, next.Action, next.Ending, next.Err = StateFinal, 0, e.ending, e.err
	next.DoneAt, next.Counted = t.at, was.Counted && !single
	if e.doneAt > 0 { // The provider's clock may be skewed. Keep the receipt's time between acceptance and now.
		next.DoneAt = max(min(e.doneAt, t.at), was.AcceptedAt)
	}
	next.Refused = single && e.answers && e.ending != EndDelivered && t.at < v.answerBy
	if single && !next.Refused && e.wanted(n, &v) {
		next.Receipt = t.queueReceipt(n, raw, &next, e.code)
	}
	t.steps.ended(n, raw, &next, &e)
	t.finalReporter.add(n, raw, &next, &e)
	if single && v.digest != nil && (next.Refused || e.failed()) {
		t.forget(n, &v, was.AcceptedAt) // The message was not delivered, so a resubmission must not count as a duplicate.
	}
	if erase := v.flags&hasTexts != 0 && v.flags&flagKeepText == 0; erase || e.code != "" {
		kept, err := finished(t.arena.empty(len(raw)+2+len(e.code)), raw, &v, erase, e.code)
		t.fail(err)
		t.put(bktMessages, key8(uint64(n)), kept)
	}
	if single && was.Counted {
		t.meter(OpenKey(string(v.account))).release(t)
	}
	t.move(n, was, next)
	if was.Attempt != 0 {
		t.attemptDone(was, &e)
	}
	if single && v.flags&hasParts != 0 {
		t.endParts(n, raw, e)
	}
	settlePair(t, n, was.Partner)
}

// queueReceipt adds the receipt of message n to its account's outbox. The receipt carries the
// message_id that the ESME was given. For a submit_multi, this is the message_id of the first
// accepted message.
func (t *txn) queueReceipt(n Number, raw []byte, s *Status, code string) (seq uint64) {
	head := decoder{b: raw}
	v := head.view()
	head.skipTexts(v.flags) // a receipt needs no texts, so they are not copied
	var m Message
	rest := decode(raw[head.off:])
	rest.kept(&m, v.flags)
	if err := cmp.Or(head.err, rest.end()); err != nil {
		t.fail(err)
		return 0
	}
	t.meta.nextReceipt++
	r := Receipt{
		Seq: t.meta.nextReceipt, Account: string(v.account), Number: n, Shape: v.shape(), Echo: m.Echo, Origin: m.Origin,
		Source: m.Source, Dest: m.Dest, ServiceType: m.ServiceType, DataCoding: m.DataCoding, ESMClass: m.ESMClass,
		Ending: s.Ending, Err: s.Err, Code: code, AcceptedAt: s.AcceptedAt, DoneAt: s.DoneAt, QueuedAt: t.at,
	}
	if v.flags&flagGrouped != 0 {
		r.Number = t.head(n)
	}
	t.put(bktOutbox, outboxKey(r.Account, r.Seq), appendReceipt(t.arena.empty(192), &r))
	t.view.queued(r.Account, 1, 0)
	return r.Seq
}

// attemptDone updates the daily statistics and the BizID index after a message has reached its
// final state. That index finds a send attempt by the provider's id for the API call (BizID).
func (t *txn) attemptDone(was *Status, e *end) {
	last := e.attempt
	if last == nil || last.id != was.Attempt {
		a := t.attemptHead(was.Attempt)
		last = &a
	}
	if last.bizID != "" {
		t.view.bizDone(last.bizID, was.Attempt)
	}
	if e.attempt != nil {
		last = e.attempt // The statistics use the attempt in the delivery report, even if a retry followed it.
	}
	t.bookEnd(last, was, e)
}

// bizDone records in the BizID index that the attempt has one unfinished message fewer.
func (t *txn) bizDone(id AttemptID) {
	if a := t.attemptHead(id); a.bizID != "" {
		t.view.bizDone(a.bizID, id)
	}
}

// attemptHead reads the record of a send attempt, but not its list of messages.
func (t *txn) attemptHead(id AttemptID) attemptRecord {
	var a attemptRecord
	c := codec{in: decoder{b: t.get(bktAttempts, key8(uint64(id)))}}
	a.walkHead(&c)
	if err := c.in.err; err != nil {
		t.fail(fmt.Errorf("attempt %d: %w", id, err))
	}
	return a
}

// endParts makes every part of a joined message final.
func (t *txn) endParts(whole Number, raw []byte, e end) {
	m, err := decodeMessage(raw)
	if err != nil {
		t.fail(err)
		return
	}
	parts := slices.DeleteFunc(m.Parts, func(n Number) bool {
		was, ok := t.status(n)
		return !ok || was.State != StateJoined || was.Whole != whole
	})
	t.endTogether(parts, e)
}

// endTogether makes the parts of one long message final, in the given order. The parts with the
// flag OneReceipt share a single receipt. If any of them requests a receipt, the last of them
// gets it.
func (t *txn) endTogether(parts []Number, e end) {
	e.parts, e.one, e.answers, e.attempt = true, 0, false, nil
	var last Number
	wanted := false
	for _, n := range parts {
		if _, v := t.message(n); v.flags&flagOneReceipt != 0 {
			last = n
			wanted = wanted || fits(v.flags, e.ending)
		}
	}
	if wanted {
		e.one = last
	}
	for _, n := range parts {
		if was, ok := t.status(n); ok {
			t.final(n, &was, e)
		}
	}
}

func (t *txn) report(c *Report) *ReportResult {
	r := &ReportResult{Codes: make([]ReportCode, len(c.Reports))}
	t.view.biz = slices.Grow(t.view.biz, len(c.Reports))
	var a attemptRecord // the previous report's attempt, cached because the reports of a call usually arrive together
	for i := range c.Reports {
		d := &c.Reports[i]
		if a.id != d.Attempt {
			a, _ = t.attempt(d.Attempt)
		}
		code := t.deliveryReport(d, &a)
		if d.Orphan != 0 && (code == ReportApplied || code == ReportDuplicate) {
			t.dropOrphan(d.Orphan)
		}
		r.Codes[i] = code
	}
	return r
}

// deliveryReport ends the message that a report refers to. The argument a is the report's
// attempt, or an empty record if the attempt is unknown. A late report can refer to an earlier
// attempt of a message that was already retried.
func (t *txn) deliveryReport(d *DeliveryReport, a *attemptRecord) ReportCode {
	if d.Number == 0 {
		if d.Orphan == 0 {
			t.keepOrphan(d)
		}
		return ReportOrphaned
	}
	was, ok := t.status(d.Number)
	switch {
	case !ok:
		return ReportMismatch
	case was.State == StateFinal:
		return ReportDuplicate
	case was.State == StatePart || was.State == StateJoined:
		return ReportMismatch
	}
	m := a.member(d.Number)
	if m == nil {
		return ReportMismatch
	}
	if d.Attempt == was.Attempt {
		t.book(a, m, &was)
	} else {
		t.book(a, m, &Status{})
	}
	t.final(d.Number, &was, end{attempt: a, ending: d.Ending, err: d.Err, code: d.Code, doneAt: d.DoneAt})
	t.view.touch(WatchOutcome)
	return ReportApplied
}

// keptOrphans is the retention time of an unmatched delivery report, in ms.
const keptOrphans = 72 * 3600 * 1000

func (t *txn) keepOrphan(d *DeliveryReport) {
	t.meta.nextOrphan++
	id := t.meta.nextOrphan
	t.put(bktOrphans, key8(id), appendOrphan(nil, d, t.at))
	t.view.orphaned(d.BizID, id)
}

func (t *txn) dropOrphan(id uint64) {
	v := t.get(bktOrphans, key8(id))
	if v == nil {
		return
	}
	d, _, err := decodeOrphan(v)
	t.fail(err)
	t.del(bktOrphans, key8(id))
	t.view.orphanGone(d.BizID, id)
}

func (t *txn) close(c *Close) *CloseResult {
	r := &CloseResult{}
	for i := range c.Items {
		it := &c.Items[i]
		was, ok := t.status(it.Number)
		if !ok || was.Revision != it.Revision || !closes(it.Ending, &was) {
			continue
		}
		if it.Ending == EndExpired && t.early(it.Number, &was) {
			continue // The message has not expired. The clock must have jumped on the node that sent this command.
		}
		e := end{ending: it.Ending, err: it.Err, answers: was.Action.Sends()} // If the message is still queued for sending, it was certainly not sent.
		if it.Ending == EndDeleted && was.Partner != 0 && was.Partner < it.Number {
			e.code = CodeNotNeeded
		}
		if was.State == StatePart {
			t.endSet(it.Number, e)
		} else {
			t.final(it.Number, &was, e)
		}
		t.view.touch(WatchOutcome)
		r.Applied++
	}
	return r
}

// closes reports whether a Close command is allowed to give a message the final state e. If the
// message was possibly sent, only EndUnknown and EndUndeliverable are allowed.
func closes(e Ending, s *Status) bool {
	switch {
	case s.Action.Sends() || s.Action == ActionParts:
		return true
	case s.Action == ActionReport || s.Action == ActionResolve:
		return e == EndUnknown || e == EndUndeliverable
	}
	return false
}

// early reports whether it is too early to expire message n. For a message that was joined from
// parts, it always returns false. The policy can give such a message an earlier expiry time
// than the stored one.
func (t *txn) early(n Number, s *Status) bool {
	if s.Action == ActionParts {
		return s.DueAt > t.at
	}
	_, v := t.message(n)
	return v.flags&hasParts == 0 && v.expires > t.at
}

func (t *txn) delivered(c *Delivered) *DeliveredResult {
	r := &DeliveredResult{}
	incoming := 0
	for i, seq := range c.Seqs {
		k := outboxKey(c.Account, seq)
		entry := t.get(bktOutbox, k)
		if entry == nil {
			continue
		}
		if incomingEntry(entry) {
			incoming++
		}
		t.steps.receipt(c, i, entry)
		t.del(bktOutbox, k)
		r.Applied++
	}
	if r.Applied > 0 {
		t.view.queued(c.Account, -r.Applied, -incoming)
	}
	return r
}
