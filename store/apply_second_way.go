package store

import "smppbridge/store/errcode"

// SecondWayVersion is the minimum cluster version for the SecondWay command.
const SecondWayVersion = 4

// SecondWay is the command that sends messages again through another provider. It is used when
// their delivery reports are late. The original message is called the first SMS, and its copy
// the second SMS. The two form a pair, and the client gets one result for the pair.
//
// The command's result is an AcceptResult. An item is refused with AcceptDuplicate in these
// cases:
//
//   - The message already has a second SMS.
//   - The message has expired.
//   - The message has Status.NoSecond set.
//   - The message no longer waits for the delivery report of the item's Attempt.
type SecondWay struct {
	PolicyVersion uint64
	Items         []SecondWayItem

	// Cancel lists messages whose second SMS must not be sent, whether or not that SMS already
	// exists. The cancellations apply even if PolicyVersion is outdated.
	Cancel []Number
}

// A SecondWayItem describes the second SMS of one message.
type SecondWayItem struct {
	Number  Number
	Attempt AttemptID
	Company string // the provider that sent the first SMS
	Expires int64
	// Charges lists the limits that apply to the second SMS. It must not include the account's
	// limit on unfinished messages (OpenKey).
	Charges []Charge

	// These fields are the content of the second SMS. They cannot be copied from the first SMS,
	// because a long message is stored without its template.
	Class, SignName, TemplateCode, Params, Text string
}

func (*SecondWay) kind() Kind { return KindSecondWay }

func (m *SecondWay) walk(c *codec) {
	c.uint64(&m.PolicyVersion)
	for i := range length(c, &m.Items, 10) {
		it := &m.Items[i]
		c.number(&it.Number)
		c.attempt(&it.Attempt)
		c.string(&it.Company, maxString)
		c.time(&it.Expires)
		walkChargeSet(c, &it.Charges)
		c.string(&it.Class, maxString)
		c.string(&it.SignName, maxString)
		c.string(&it.TemplateCode, maxString)
		c.string(&it.Params, maxSubmitted)
		c.string(&it.Text, maxSubmitted)
	}
	for i := range length(c, &m.Cancel, 1) {
		c.number(&m.Cancel[i])
	}
}

func applySecondWay(t *txn, c *SecondWay) *AcceptResult {
	for _, n := range c.Cancel {
		if s, ok := t.status(n); ok {
			s.NoSecond = true
			t.writeStatus(n, &s)
			settlePair(t, n, s.Partner)
		}
	}
	r := &AcceptResult{Items: make([]AcceptItem, len(c.Items))}
	for i := range c.Items {
		r.Items[i].Code = AcceptStalePolicy
		if c.PolicyVersion == t.meta.policy {
			r.Items[i] = createSecond(t, &c.Items[i])
		}
	}
	return r
}

func createSecond(t *txn, it *SecondWayItem) AcceptItem {
	first, _ := t.status(it.Number)
	awaitsReport := first.State == StateSent || first.State == StateUncertain && !first.Held
	if !awaitsReport || first.Attempt != it.Attempt || first.Partner != 0 || first.NoSecond || it.Expires <= t.at {
		return AcceptItem{Code: AcceptDuplicate, Number: it.Number}
	}
	charges := t.resolve([][]Charge{it.Charges})[0]
	if limit, _ := charges.room(t.at); limit >= 0 {
		return AcceptItem{Code: AcceptOverLimit, Limit: uint8(limit)}
	}
	charges.add(t)
	m, err := decodeMessage(t.get(bktMessages, key8(uint64(it.Number))))
	t.fail(err)
	raw := appendMessage(nil, &Message{
		Account: m.Account, Source: m.Source, Dest: m.Dest, Phone: m.Phone, Shape: m.Shape, KeepText: m.KeepText,
		Mainland: m.Mainland, NorthAmerica: m.NorthAmerica,
		ServiceType: m.ServiceType, ProtocolID: m.ProtocolID, Priority: m.Priority, DataCoding: m.DataCoding,
		Class: it.Class, SignName: it.SignName, TemplateCode: it.TemplateCode, Params: it.Params, Text: it.Text,
		Urgent: true, PolicyVersion: t.meta.policy, Expires: it.Expires, AvoidCompany: it.Company,
	})
	n, v := t.number(m.Shape), (&decoder{b: raw}).view()
	t.put(bktMessages, key8(uint64(n)), raw)
	second := Status{State: StateAccepted, Action: v.send(), AcceptedAt: t.at, DueAt: t.at, Partner: it.Number}
	t.create(n, raw, &v, second)
	t.steps.paired(n, ReasonSecondOf, &second)
	first.Partner = n
	// Keep the Revision unchanged. A query to the provider may be running for this message, and
	// a new Revision would invalidate the query's result.
	t.writeStatus(it.Number, &first)
	t.steps.paired(it.Number, ReasonSecondWay, &first)
	return AcceptItem{Code: AcceptOK, Number: n}
}

// The method "paired" records a journal step that refers to the other SMS of a pair.
func (r *stepRecorder) paired(n Number, why Reason, status *Status) {
	if r != nil {
		_, v := r.t.message(n)
		r.add(&Step{Kind: StepChange, Reason: why, Partner: status.Partner, Shape: v.shape()}, n, status)
	}
}

// A pairedSMS is the first or the second SMS of a pair.
type pairedSMS struct {
	number Number
	Status
}

// settlePair must run after message n has become final or has returned to the send queue. The
// argument "partner" is the other SMS of the pair, or 0 if n is not in a pair. As soon as the
// pair's result is known, settlePair reports that result to the client. If one SMS is still
// queued but no longer needed, settlePair cancels that SMS.
func settlePair(t *txn, n, partner Number) {
	if partner == 0 {
		return
	}
	first, second := &pairedSMS{number: min(n, partner)}, &pairedSMS{number: max(n, partner)}
	var exists bool
	first.Status, exists = t.status(first.number)
	if !exists {
		return // Purge deletes the first SMS before the second, and only after the pair has ended.
	}
	second.Status, _ = t.status(second.number)
	if decisive := decisiveSMS(first, second); decisive != nil && !first.Decisive && !second.Decisive {
		publishResult(t, first, decisive)
	}
	cancelled := first.Ending == EndDeleted && !first.Booked
	for _, sms := range []*pairedSMS{first, second} {
		if sms.Action.Sends() && (first.Decisive || second.Decisive || cancelled || sms == second && first.NoSecond) {
			t.final(sms.number, &sms.Status, end{ending: EndDeleted, err: errcode.None, code: CodeNotNeeded})
		}
	}
}

// CodeNotNeeded is the Message.Code of an SMS that was cancelled as unnecessary. This happens
// when the other SMS of the pair is delivered or cancelled.
const CodeNotNeeded = "NOT_NEEDED"

// decisiveSMS returns the SMS whose final state is reported to the client. It returns nil while
// the result is open. An unknown outcome takes precedence over a failure, because the phone may
// have received an SMS.
func decisiveSMS(first, second *pairedSMS) *pairedSMS {
	switch {
	case first.Ending == EndDelivered:
		return first
	case second.Ending == EndDelivered:
		return second
	case first.State != StateFinal || second.State != StateFinal:
		return nil
	case second.Ending == EndUnknown && first.Ending != EndUnknown:
		return second
	}
	return first
}

// publishResult reports the result of a pair to the client. It runs once per pair. The receipt
// is always attached to the first SMS, even if that SMS still waits for its own delivery
// report.
func publishResult(t *txn, first, decisive *pairedSMS) {
	decisive.Decisive = true
	t.writeStatus(decisive.number, &decisive.Status)
	result, code := finalResult(t, first.number, first.Status)
	e := end{ending: result.Ending, err: result.Err, code: code, doneAt: result.DoneAt}
	raw, v := t.message(first.number)
	t.countFinal(raw, first.Attempt, &e)
	t.observePhone(raw, v.account, &result, &e)
	if fits(v.flags, e.ending) {
		first.Receipt = t.queueReceipt(first.number, raw, &result, code)
	}
	if v.digest != nil && e.failed() {
		t.forget(first.number, &v, first.AcceptedAt)
	}
	if first.Counted {
		t.meter(OpenKey(string(v.account))).release(t)
	}
	first.Counted = false
	t.writeStatus(first.number, &first.Status)
	if decisive != first && e.ending == EndDelivered {
		t.steps.paired(first.number, ReasonSecondDelivered, &first.Status)
	}
	if v.flags&hasParts != 0 {
		t.endParts(first.number, raw, e)
	}
}

// finalResult returns the data for the receipt of message n: the status and the provider's
// result code.
func finalResult(t *txn, n Number, s Status) (result Status, code string) {
	if second, _ := t.status(s.Partner); second.Decisive {
		n, s = s.Partner, s.withResultOf(&second)
	}
	m, err := decodeMessage(t.get(bktMessages, key8(uint64(n))))
	t.fail(err)
	return s, m.Code
}

// withResultOf returns a copy of s. The copy takes its final state and its Attempt from the
// second SMS.
func (s Status) withResultOf(second *Status) Status {
	s.State, s.Action, s.DueAt, s.Attempt = StateFinal, 0, 0, second.Attempt
	s.Ending, s.Err, s.DoneAt, s.ChangedAt = second.Ending, second.Err, second.DoneAt, second.ChangedAt
	return s
}

// neededByPartner reports whether the other SMS of a pair prevents the purge of message n. A
// first SMS is kept until its second SMS is final and old enough to purge. A second SMS is kept
// until its first SMS is deleted.
func neededByPartner(t *txn, n Number, s *Status, before int64) bool {
	if s.Partner == 0 {
		return false
	}
	partner, exists := t.status(s.Partner)
	return exists && (s.Partner < n || partner.State != StateFinal || partner.ChangedAt >= before)
}
