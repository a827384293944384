package store

import (
	"bytes"
	"math"
	"slices"
)

// An account's limits ignore refused parts, which create partsHistory records, and the parts of a
// presumed repeat. Without this extra limit, a client could create any number of such records.
const (
	refusalsPerSecond = 500
	refusalsBurst     = 100_000
)

// A partSubmission holds the working data for accepting one part of a long message. It is used
// only if the part's Message.PartsTimeout is set.
type partSubmission struct {
	t       *txn
	raw     []byte
	view    messageView
	message Message
	charges *chargeSet // limits that apply to the part, or nil
	counted bool
	// throttled is true once the rate has refused the part. See seenPart.throttled.
	throttled bool

	// findMessage sets these fields. See parts_repeat.go.
	presumed presumedRepeat // of the part's set
	free     bool           // the part belongs to a presumed repeat
}

// apply finds the long message that the part belongs to, and accepts or refuses the part. It
// records the result in the partsHistory.
func (s *partSubmission) apply() AcceptItem {
	t := s.t
	var err error
	if s.message, err = decodeMessage(s.raw); err != nil {
		t.fail(err)
		return AcceptItem{}
	}
	// Delete up to two expired records. Each part adds at most one record, so expired records
	// do not accumulate.
	dropHistories(t, 2)
	h := loadHistory(t, &s.message)
	p := h.newArrival(t, &s.message, t.at)
	for _, half := range s.split(h, p) { // One of them replaces the whole set.
		t.put(bktParts, partsKey(&s.message, half.id()), half)
		s.extend(half.id())
	}
	i, duplicateOf := s.findMessage(h, p)
	if i < 0 {
		return AcceptItem{Code: AcceptDuplicate, Number: duplicateOf}
	}
	x := &h.messages[i]
	var item AcceptItem
	var n Number
	switch seen := x.part(p.seq); {
	case seen != nil && seen.number != 0:
		item, n = AcceptItem{Code: AcceptDuplicate, Number: t.head(seen.number)}, seen.number
	case s.message.RefusedPart != 0:
		item.Code = AcceptOverLimit
	// The part equals a part of an earlier message. It is treated as a duplicate only if x has
	// no waiting parts.
	case duplicateOf != 0 && x.set == 0:
		item = AcceptItem{Code: AcceptDuplicate, Number: duplicateOf}
	default:
		s.noteSpread(x, p)
		item = s.admit(x)
		n = item.Number
	}
	x.add(p, n)
	x.part(p.seq).throttled = s.throttled
	switch {
	case item.Code == AcceptOverLimit && s.presumed.of != 0: // The text differs, or was not submitted whole.
		t.setPresumed(x.set, presumedRepeat{unpaid: s.presumed.unpaid})
	case item.Code == AcceptOK && x.joined:
		s.presumeLeftovers(h, x, n)
	}
	if n == 0 && h.until == 0 { // No limit has counted the new record.
		if !s.mayStoreUncharged() {
			return item
		}
		s.countUncharged()
	}
	h.save(t, i, p.timeout)
	return item
}

// preview returns the limits that apply would check, or nil if the part needs no room. It changes
// nothing.
func (s *partSubmission) preview() *chargeSet {
	var err error
	if s.message, err = decodeMessage(s.raw); err != nil {
		return nil
	}
	h := loadHistory(s.t, &s.message)
	p := h.newArrival(s.t, &s.message, s.t.at)
	s.split(h, p)
	i, duplicateOf := s.findMessage(h, p)
	if i < 0 || s.free {
		return nil
	}
	x := &h.messages[i]
	if seen := x.part(p.seq); seen != nil && seen.number != 0 || duplicateOf != 0 && x.set == 0 {
		return nil
	}
	return s.limits(x)
}

// admit stores the part and adds it to the long message x. It refuses a part that would exceed
// a limit of the ESME account.
func (s *partSubmission) admit(x *longMessage) AcceptItem {
	t, m := s.t, &s.message
	var presumed presumedRepeat
	if s.free {
		s.countUncharged()
		presumed = presumedRepeat{of: s.presumed.of, unpaid: s.presumed.unpaid + 1}
	} else if s.charges != nil {
		if limit, _ := s.limits(x).room(t.at); limit >= 0 {
			byRate := s.charges.throttles || s.charges.charges[limit].isRate()
			s.throttled = byRate && t.meta.clusterVersion >= TextRateVersion
			return AcceptItem{Code: AcceptOverLimit, Limit: uint8(limit)}
		}
		s.charge(x)
	}
	n := t.number(m.Shape)
	t.put(bktMessages, key8(uint64(n)), s.raw)
	if s.view.digest != nil {
		s.notePart(n)
	}
	status := Status{State: StatePart, Counted: s.counted && !s.free}
	set := partSet(bytes.Clone(t.get(bktParts, partsKey(m, x.set))))
	if set == nil || set.number(m.Segment.Seq) != 0 {
		x.set, set = n, make(partSet, 8*int(m.Segment.Total))
		status.Action, status.DueAt = ActionParts, s.deadline(m.Expires)
	}
	set.set(m.Segment.Seq, n)
	t.create(n, s.raw, &s.view, status)
	if presumed != s.presumed {
		t.setPresumed(x.set, presumed)
	}
	if x.joined = t.keepOrJoin(partsKey(m, x.set), set); x.joined {
		x.set = 0
		s.returnAllowance()
	} else if x.set != n {
		s.extend(x.set)
	}
	return AcceptItem{Code: AcceptOK, Number: n}
}

// extend lets the set with the given id wait for a further part from now on.
func (s *partSubmission) extend(set Number) {
	was, _ := s.t.status(set)
	_, first := s.t.message(set)
	next := was
	next.Action, next.DueAt = ActionParts, s.deadline(first.expires)
	s.t.move(set, &was, next)
	s.t.steps.change(set, ReasonPart, &was, &next)
}

// deadline returns the time at which the long message expires if no further part is accepted.
func (s *partSubmission) deadline(expires int64) int64 {
	if expires == 0 {
		expires = maxTime
	}
	return min(s.t.at+s.message.PartsTimeout, expires)
}

// limits returns the limits to check for this part. One of them is the account's window: its
// maximum number of unfinished messages, in which each part takes one slot. The window is
// adjusted in two cases.
//
// If another part of x is already waiting, the window is ignored. Waiting parts keep their
// slots until all parts have arrived, so a full window would block x until it expires.
//
// If all earlier parts of x were refused, x might never be completed, and further parts would
// waste their slots. So a further part is accepted only while the window is at most half full.
// A retry of a refused part may use the whole window.
//
// The first part that differs from a presumed repeat is checked like the first part of a text.
// parts_rate.go has the rules for the rate.
func (s *partSubmission) limits(x *longMessage) *chargeSet {
	damaged := x.part(s.message.Segment.Seq) == nil && slices.ContainsFunc(x.parts, func(p seenPart) bool { return p.refused })
	if x.set == 0 && !damaged || s.presumed.unpaid > 0 {
		return s.charges
	}
	charges := slices.Clone(s.charges.charges)
	for i, c := range s.charges.charges {
		charges[i].Rules = slices.Clone(c.Rules)
		for j := range c.Rules {
			switch r := &charges[i].Rules[j]; {
			case r.Kind == RuleBucket && s.followsThrottled(x):
				r.Limit, r.Burst = 0, 0
			case r.Kind != RuleLevel:
			case x.set != 0:
				r.Limit = math.MaxUint32
			default:
				r.Limit = min(r.Limit, r.Limit/2+1)
			}
		}
	}
	return &chargeSet{charges: charges, counters: s.charges.counters, ratePassed: s.charges.ratePassed || s.isPaid(x)}
}

// uncharged returns the meter and the charge that enforce refusalsPerSecond for the account.
func (s *partSubmission) uncharged() (*meter, *Charge) {
	c := &Charge{Amount: 1, Rules: []Rule{{Kind: RuleBucket, Limit: refusalsPerSecond, Period: 1000, Burst: refusalsBurst}}}
	return s.t.meter("refused-parts/" + s.message.Account), c
}

// mayStoreUncharged reports whether the part may create a record that no other limit counts.
func (s *partSubmission) mayStoreUncharged() bool {
	m, c := s.uncharged()
	return m.room(c, s.t.at) <= s.t.at
}

func (s *partSubmission) countUncharged() {
	m, c := s.uncharged()
	m.add(s.t, c)
}
