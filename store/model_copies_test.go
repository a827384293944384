package store

import "smppbridge/store/errcode"

// This file has the model's rules for copies, and the commands that meet them.

func (m *model) acceptCopy(c *Accept, s Submission) AcceptItem {
	original := m.messages[s.Message.Resends]
	if original == nil || original.State != StateFinal || original.Resent {
		return AcceptItem{Code: AcceptDuplicate, Number: s.Message.Resends}
	}
	item := m.acceptNew(c, s)
	original.Resent = item.Code != AcceptOverLimit
	return item
}

func isAdopted(x *modelMessage) bool { return x.Origin.Session+x.Origin.Mark != 0 }

// freeOriginal runs when x has ended.
func (m *model) freeOriginal(x *modelMessage) {
	original := m.messages[x.Resends]
	isStopped := x.Ending == EndDeleted && x.Err == errcode.None && x.Earlier == 0
	if original != nil && isStopped && !isAdopted(x) && original.LateReportAt == 0 && m.meets("a stopped copy") {
		original.Resent = false
	}
}

// reportLate handles a report for the final message x, which was in the report's call.
func (m *model) reportLate(x *modelMessage, reported Ending) {
	hasFailed := x.Ending == EndExpired || x.Ending == EndUndeliverable || x.Ending == EndRejected
	if hasFailed && reported == EndDelivered && x.LateReportAt == 0 && m.meets("a late delivery") {
		x.Resent = true
		x.LateReportAt = m.now
	}
}

func (m *model) adopt(n Number, duplicate *Message) {
	x := m.messages[n]
	if x == nil || x.Resends == 0 || isAdopted(x) || duplicate.Resends != 0 || !m.meets("the duplicate of a copy") {
		return
	}
	x.Wants |= duplicate.Wants
	x.Origin, x.Echo = duplicate.Origin, duplicate.Echo
	if x.Origin.Session == 0 {
		x.Origin.Mark = 1
	}
	if x.State == StateFinal && x.Receipt == 0 && x.wanted(x.Ending) {
		m.seqs++
		m.outbox[m.seqs] = n
		x.Receipt = m.seqs
	}
}

// A modelEvent is a situation that has an effect only from FreedOriginalsVersion on.
type modelEvent struct {
	name      string
	hasEffect bool
}

// meets notes an event, and reports whether the cluster's version gives it an effect.
func (m *model) meets(name string) bool {
	event := modelEvent{name, m.version >= FreedOriginalsVersion}
	m.met[event] = true
	return event.hasEffect
}

// aboutCopies returns a copy, its cancel, the client's duplicate of it, or a late report for a failed message.
func (d *driver) aboutCopies() Command {
	isCopy := func(m *Message, _ *Status) bool { return m.Resends != 0 }
	switch d.pick(5) {
	case 0:
		n, _, s := d.find(func(m *Message, s *Status) bool { return m.Resends != 0 && s.Action.Sends() })
		return &Close{Items: []CloseItem{{Number: n, Revision: s.Revision, Ending: EndDeleted, Err: errcode.None}}}
	case 1:
		n, _, s := d.find(func(_ *Message, s *Status) bool { return s.Ending.HasFailed() && s.Attempt != 0 })
		return &Report{Reports: []DeliveryReport{{Number: n, Attempt: s.Attempt, Ending: EndDelivered}}}
	case 2:
		_, copied, _ := d.find(isCopy)
		m := message(d.account())
		if copied.Digest != [16]byte{} {
			m.Account, m.Digest, m.DedupeFor = copied.Account, copied.Digest, copied.DedupeFor
		}
		m.Wants, m.Echo = Wants(d.pick(4)), "own"
		m.Origin.Session, m.Origin.Mark = uint64(d.pick(2)), 0 // over HTTP or SMPP
		return d.acceptAlone(m)
	}
	m := message(d.account())
	m.Resends, _, _ = d.find(func(_ *Message, s *Status) bool { return s.State == StateFinal && (!s.Resent || d.chance(10)) })
	m.Wants, m.Origin.Session, m.Origin.Mark = 0, 0, 0
	m.Digest, m.DedupeFor = [16]byte{8: byte(1 + d.pick(200))}, 60_000
	return d.acceptAlone(m)
}

// find returns one of the newest messages that suits, or else any number.
func (d *driver) find(suits func(*Message, *Status) bool) (Number, Message, Status) {
	numbers, _ := NewestNumbers(d.h.Store, 60)
	for _, i := range d.rnd.Perm(len(numbers)) {
		if m, s, err := d.h.Lookup(numbers[i]); err == nil && suits(&m, &s) {
			return numbers[i], m, s
		}
	}
	return d.number(), Message{}, Status{}
}

func (d *driver) acceptAlone(m Message) Command {
	d.seq++
	token := Token{Node: "n1", Incarnation: d.inc, Seq: d.seq, Lowest: max(d.seq, 2) - 1}
	return &Accept{Token: token, Messages: []Submission{{Message: m, Charges: -1}}}
}
