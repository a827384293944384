package store

import (
	"bytes"
	"encoding/binary"
)

// Rewind sets the state clock back to the time in the field To. It is needed after a wrong
// clock has given commands timestamps in the future. No other command lowers the state clock.
//
// If an event has a timestamp later than To, its true time is unknown. Rewind changes the
// timestamp to the value of To, so that the event never appears older than it is. The event's
// deadlines move back by the same amount.
type Rewind struct{ To int64 }

func (*Rewind) kind() Kind      { return KindRewind }
func (m *Rewind) walk(c *codec) { c.time(&m.To) }

const (
	// rewindGrace is the minimum time, in ms, that is left until a deadline after Rewind has
	// moved it.
	rewindGrace = 60_000

	// farAhead is the maximum delay that an ESME is expected to request for a scheduled
	// message, in ms.
	farAhead = 31 * 24 * 3600 * 1000

	// This registry record describes the last Rewind. Its time is Rewind.To, and its value is
	// the state clock before the Rewind.
	rewindSpace, rewindKey = "clock", "rewind"
)

// Redated reports whether a Rewind may have changed the given timestamp. If so, the true time
// of the event may be much earlier than the timestamp.
func Redated(s *Store, at int64) bool {
	r, ok := s.Record(rewindSpace, rewindKey)
	return ok && at <= r.At
}

// A rewinder applies a Rewind. Its txn.at is already set to the corrected time.
type rewinder struct {
	*txn
	from int64 // the state clock before the Rewind
}

func applyRewind(t *txn, c *Rewind) None {
	if c.To >= t.at || c.To <= 0 {
		return None{}
	}
	r := rewinder{txn: t, from: t.at}
	t.at, t.meta.clock = c.To, c.To
	r.redateLimits() // must run first, because it needs the old message times
	r.each(bktStates, "", r.redateStatus)
	r.each(bktAttempts, "", r.redateAttempt)
	r.each(bktOutbox, "", r.redateReceipt)
	r.each(bktOrphans, "", r.redateOrphan)
	r.each(bktRegistry, "", r.redateRecord)
	r.each(bktParts, historyPrefix, r.redateHistory)
	r.each(bktMeta, metaEpoch, r.redateEpoch)
	r.redateGaps()
	t.putRecords(&Put{Items: []PutItem{{Space: rewindSpace, Key: rewindKey, Value: key8(uint64(r.from))}}})
	return None{}
}

// each calls f for the entries whose keys begin with prefix. f may change its entry, or move it to a lower key.
func (r rewinder) each(id bucketID, prefix string, f func(k, v []byte)) {
	c := r.bucket(id).Cursor()
	var next []byte
	for k, v := c.Seek([]byte(prefix)); k != nil && bytes.HasPrefix(k, []byte(prefix)) && r.err == nil; k, v = c.Seek(next) {
		next = append(append(next[:0], k...), 0)
		f(k, v)
		c = r.bucket(id).Cursor() // the next Seek must see the changes that f made
	}
}

// deadline moves a deadline back by the clock error "lead", in ms. A node with a correct clock
// may have set the deadline. So the deadline is never moved to less than rewindGrace from now.
func (r rewinder) deadline(at, lead int64) int64 {
	if at <= r.at+lead { // the deadline is too early to come from the wrong clock
		return at
	}
	return min(at, max(at-lead, r.at+rewindGrace))
}

func (r rewinder) redateStatus(k, raw []byte) {
	was, err := decodeStatus(raw)
	if r.fail(err); was.ChangedAt <= r.at {
		return
	}
	n, next := Number(binary.BigEndian.Uint64(k)), was
	if was.AcceptedAt > r.at && was.State != StateFinal {
		r.redateMessage(n, was.AcceptedAt-r.at)
	}
	next.AcceptedAt, next.DoneAt = min(was.AcceptedAt, r.at), min(was.DoneAt, r.at)
	switch lead := was.ChangedAt - r.at; {
	case was.Action.Sends(): // the leader decides again whether the message must wait
		_, v := r.message(n)
		next.DueAt = sendDue(r.at, &v)
	case was.Action == ActionParts:
		next.DueAt = r.deadline(was.DueAt, lead)
	default:
		next.DueAt = max(was.DueAt-lead, r.at)
	}
	r.move(n, &was, next)
	r.steps.change(n, ReasonClock, &was, &next)
}

// redateMessage moves a message's deadlines back by the clock error "lead", in ms. The ESME may
// have scheduled the message for an absolute time, and the message must not be sent early. So a
// scheduled message is changed only if lead >= farAhead.
func (r rewinder) redateMessage(n Number, lead int64) {
	raw, _ := r.message(n)
	m, err := decodeMessage(raw)
	if r.fail(err); err != nil || m.SendAt != 0 && lead < farAhead {
		return
	}
	m.SendAt, m.Expires = r.deadline(m.SendAt, lead), r.deadline(m.Expires, lead)
	if m.AnswerBy > r.at+lead {
		m.AnswerBy -= lead
	}
	r.put(bktMessages, key8(uint64(n)), appendMessage(nil, &m))
}

func (r rewinder) redateAttempt(k, raw []byte) {
	a, err := decodeAttempt(raw)
	if r.fail(err); a.begun > r.at {
		a.begun = r.at
		r.put(bktAttempts, k, a.encode(nil))
	}
}

func (r rewinder) redateReceipt(k, raw []byte) {
	e, err := decodeReceipt("", 0, raw)
	if r.fail(err); e.QueuedAt > r.at {
		e.AcceptedAt, e.DoneAt, e.QueuedAt = min(e.AcceptedAt, r.at), min(e.DoneAt, r.at), r.at
		r.put(bktOutbox, k, appendReceipt(nil, &e))
	}
}

func (r rewinder) redateOrphan(k, raw []byte) {
	report, at, err := decodeOrphan(raw)
	if r.fail(err); at > r.at {
		r.put(bktOrphans, k, appendOrphan(nil, &report, r.at))
	}
}

func (r rewinder) redateRecord(k, raw []byte) {
	record, err := decodeRecord(k, raw)
	if r.fail(err); record.At > r.at {
		record.At = r.at
		r.put(bktRegistry, k, appendRecord(nil, r.at, record.Value))
		r.view.record(record)
	}
}

func (r rewinder) redateHistory(k, raw []byte) {
	h, in := partsHistory{key: k}, reader(raw)
	h.walk(&in)
	r.fail(in.in.end())
	var lead int64
	for i := range h.texts {
		x := &h.texts[i]
		lead, x.lastAt = max(lead, x.lastAt-r.at), min(x.lastAt, r.at)
	}
	if lead == 0 {
		return
	}
	r.del(bktParts, h.expiryKey())
	h.until = r.deadline(h.until, lead)
	r.put(bktParts, h.expiryKey(), nil)
	out := codec{writes: true}
	h.walk(&out)
	r.put(bktParts, k, out.out)
}

func (r rewinder) redateEpoch(k, raw []byte) {
	if len(raw) == 16 && int64(binary.BigEndian.Uint64(raw[8:])) > r.at {
		r.put(bktMeta, k, append(cloneOctets(raw[:8]), key8(uint64(r.at))...))
	}
}

// redateGaps corrects the stored times of Skip and Hold commands. This matters because the age
// of a held message is measured from the Hold.
func (r rewinder) redateGaps() {
	gaps, err := readGaps(r.bucket(bktMeta))
	r.fail(err)
	for _, g := range gaps {
		g.at, g.heldAt = min(g.at, r.at), min(g.heldAt, r.at)
		r.putGap(&g)
	}
}
