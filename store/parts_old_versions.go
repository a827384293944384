package store

import (
	"bytes"
	"fmt"
	"slices"
)

// This file has the rules for parts that only older cluster versions need. They must not change,
// because members of those releases apply the same commands.

// defaultPartsTimeout is the default timeout for the missing parts of a long message, in ms. It applies
// if the parts have neither a PartsTimeout nor a validity period.
const defaultPartsTimeout = 24 * 3600 * 1000

// acceptPart stores one part of a long message under message number n. It handles only parts
// without a PartsTimeout; see parts_accept.go for the others.
//
// The part is added to the newest partSet with the same reference number. If that set already
// has a part with the same Seq, the client has probably reused the reference number. The part
// then starts a new set.
func (t *txn) acceptPart(n Number, raw []byte, v *messageView, counted bool) {
	m, err := decodeMessage(raw)
	if err != nil {
		t.fail(err)
		return
	}
	status := Status{State: StatePart, Counted: counted}
	key, set := t.newestSet(&m)
	if set == nil || set.number(m.Segment.Seq) != 0 {
		key, set = partsKey(&m, n), make(partSet, 8*int(m.Segment.Total))
		status.Action, status.DueAt = ActionParts, t.at+defaultPartsTimeout
		if v.expires > 0 {
			status.DueAt = v.expires
		}
	}
	set.set(m.Segment.Seq, n)
	t.create(n, raw, v, status)
	t.keepOrJoin(key, set)
}

// newestSet returns a copy of the newest partSet that the part m could belong to, or nil.
func (t *txn) newestSet(m *Message) (key []byte, set partSet) {
	last := partsKey(m, 1<<64-1)
	c := t.bucket(bktParts).Cursor()
	if k, _ := c.Seek(last[:len(last)-8]); !bytes.HasPrefix(k, last[:len(last)-8]) {
		return nil, nil
	}
	var v []byte
	// The key "last" never exists, so Seek stops just after the newest set.
	k, _ := c.Seek(last)
	if k == nil {
		k, v = c.Last()
	} else {
		k, v = c.Prev()
	}
	// Prev returns nil when it reaches a bbolt page that this transaction has emptied. Skip
	// such pages. Otherwise the result would depend on the page layout, which differs between
	// nodes.
	for k == nil && t.meta.clusterVersion >= PartsVersion {
		k, v = c.Prev()
	}
	if len(k) != len(last) || !bytes.Equal(k[:len(k)-8], last[:len(k)-8]) {
		return nil, nil
	}
	if len(v) != 8*int(m.Segment.Total) {
		t.fail(fmt.Errorf("set of parts has %d bytes: %w", len(v), errCodec))
		return nil, nil
	}
	return bytes.Clone(k), bytes.Clone(v)
}

// adoptSet handles a long message that was still incomplete when the cluster was upgraded.
// Before cluster version 4, the store kept no partsHistory. If the newest partSet holds parts
// from that time, adoptSet adds them to h. The client can then complete the message.
func (h *partsHistory) adoptSet(t *txn, m *Message) {
	key, set := t.newestSet(m)
	if set == nil {
		return
	}
	i := slices.IndexFunc(h.messages, func(x longMessage) bool { return x.set == setNumber(key) })
	numbers := set.numbers()
	slices.Sort(numbers)
	for _, n := range numbers {
		if i >= 0 && slices.ContainsFunc(h.messages[i].parts, func(p seenPart) bool { return p.number == n }) {
			continue
		}
		part, err := decodeMessage(t.get(bktMessages, key8(uint64(n))))
		if t.fail(err); err != nil || part.PartsTimeout > 0 {
			return
		}
		if i < 0 {
			i, h.messages = len(h.messages), append(h.messages, longMessage{set: setNumber(key)})
		}
		status, _ := t.status(n)
		h.messages[i].add(h.newArrival(t, &part, status.AcceptedAt), n)
	}
}

// matchAfterRepeat does the work of partSubmission.split before inOrderVersion. The parts before p
// were taken for resubmissions, but p differs. It returns the index of p's message, or -1.
func (h *partsHistory) matchAfterRepeat(p *arrival) int {
	i := h.newest(p, p.followsRepeat)
	if i < 0 || h.messages[i].spread {
		return -1
	}
	x := &h.messages[i]
	beginning := x.before(p.seq)
	if !slices.ContainsFunc(x.parts, func(s seenPart) bool { return s.seq >= p.seq && s.number != 0 }) {
		x.parts = beginning
		return i
	}
	for j, s := range beginning {
		if s.number != 0 { // The part stays with x, and no other part may take its position.
			beginning[j] = seenPart{seq: s.seq}
		}
	}
	return h.begin(p, longMessage{parts: beginning})
}
