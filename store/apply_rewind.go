package store

import (
	"bytes"
	"encoding/binary"
)

// Rewind is the command that sets the state clock back to Rewind.To. The state clock is the
// highest timestamp of all applied commands, and no other command lowers it. A Rewind is needed
// after a wrong clock has produced timestamps in the future.
//
// The true time of an event with such a timestamp is unknown. The event gets the time
// Rewind.To, so that it never appears older than it is. The event's deadlines move back by the
// same amount.
type Rewind struct{ To int64 }

func (*Rewind) kind() Kind      { return KindRewind }
func (m *Rewind) walk(c *codec) { c.time(&m.To) }

const (
	// rewindGrace keeps a Rewind from making deadlines expire immediately. A moved deadline
	// stays at least this many ms in the future.
	rewindGrace = 60_000

	// maxScheduleDelay is the longest expected delay of a scheduled message, in ms.
	maxScheduleDelay = 31 * 24 * 3600 * 1000

	// These constants name the Record that describes the last Rewind. Record.At is Rewind.To,
	// and Record.Value is the state clock before the Rewind.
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
	t.recallDue = true
	// redateLimits needs the uncorrected message times, so it must run first.
	r.redateLimits()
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

// The method "each" calls f for the entries whose keys begin with prefix. The function f can
// change its entry, or move it to a lower key.
func (r rewinder) each(id bucketID, prefix string, f func(k, v []byte)) {
	c := r.bucket(id).Cursor()
	var next []byte
	for k, v := c.Seek([]byte(prefix)); k != nil && bytes.HasPrefix(k, []byte(prefix)) && r.err == nil; k, v = c.Seek(next) {
		next = append(append(next[:0], k...), 0)
		f(k, v)
		c = r.bucket(id).Cursor() // a new cursor is needed to see the changes that f made
	}
}

// deadline moves a deadline back by clockError, in ms. The deadline may have come from a
// correct clock, and would then expire too early. To limit the harm, a moved deadline stays at
// least rewindGrace in the future.
func (r rewinder) deadline(at, clockError int64) int64 {
	// The wrong clock cannot have produced such an early deadline.
	if at <= r.at+clockError {
		return at
	}
	return min(at, max(at-clockError, r.at+rewindGrace))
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
	switch clockError := was.ChangedAt - r.at; {
	// The message becomes due as early as possible. The leader postpones it again if necessary.
	case was.Action.Sends():
		_, v := r.message(n)
		next.DueAt = sendDue(r.at, &v)
	case was.Action == ActionParts:
		next.DueAt = r.deadline(was.DueAt, clockError)
	default:
		next.DueAt = max(was.DueAt-clockError, r.at)
	}
	r.move(n, &was, next)
	r.steps.change(n, ReasonClock, &was, &next)
}

// redateMessage moves a message's deadlines back by clockError, in ms. A scheduled message is
// changed only if clockError is at least maxScheduleDelay. With a smaller error, the scheduled
// time may be a correct absolute time from the ESME. Moving that time would send the message
// early.
func (r rewinder) redateMessage(n Number, clockError int64) {
	raw, _ := r.message(n)
	m, err := decodeMessage(raw)
	if r.fail(err); err != nil || m.SendAt != 0 && clockError < maxScheduleDelay {
		return
	}
	m.SendAt, m.Expires = r.deadline(m.SendAt, clockError), r.deadline(m.Expires, clockError)
	if m.AnswerBy > r.at+clockError {
		m.AnswerBy -= clockError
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
	var clockError int64
	for i := range h.messages {
		x := &h.messages[i]
		clockError, x.lastAt = max(clockError, x.lastAt-r.at), min(x.lastAt, r.at)
	}
	if clockError == 0 {
		return
	}
	r.del(bktParts, h.expiryKey())
	h.until = r.deadline(h.until, clockError)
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

// redateGaps corrects the stored times of the Skip and Hold commands. These commands prevent
// duplicate SMS after an old copy of the state is restored. The age of a held message is
// measured from the time of its Hold command.
func (r rewinder) redateGaps() {
	gaps, err := readGaps(r.bucket(bktMeta))
	r.fail(err)
	for _, g := range gaps {
		g.at, g.heldAt = min(g.at, r.at), min(g.heldAt, r.at)
		r.putGap(&g)
	}
}
