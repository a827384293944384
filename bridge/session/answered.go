package session

import "sync"

// answerMarks tracks which submit_sm_resp PDUs a session has written. A receipt must not be
// sent before the submit_sm_resp of its message.
//
// Each submission gets a sequence number, called its mark, before it is proposed. The mark is
// stored with the message (store.Origin). Normally responses are written in the order of their
// marks. It is then enough to know the highest written mark (smpp.Session.Written).
//
// With "ack: submitted", a response waits for the SMS API, so responses can be out of order.
// After the first such submission, the session tracks each mark individually until its response
// is written. Each response then gets a second sequence number when it is queued, called its
// wire number. In this mode smpp.Session.Written returns wire numbers.
type answerMarks struct {
	last   uint64 // last assigned mark (used only by NextMark)
	single bool   // NextMark's lock-free copy of the field "keeping"

	mu      sync.Mutex        // held while a response is queued, so that wire numbers ascend
	keeping bool              // whether marks are tracked individually (guarded by mu)
	from    uint64            // last mark before individual tracking began (guarded by mu)
	wire    uint64            // last assigned wire number (guarded by mu)
	open    map[uint64]uint64 // wire number by mark, 0 until queued (guarded by mu)
	queue   []uint64          // marks of the queued responses, in sending order (guarded by mu)
}

// NextMark returns the mark (a sequence number) for a submission that is about to be proposed.
// Set late to true if the response can be out of order. Only one goroutine may call NextMark.
func (s *Session) NextMark(late bool) uint64 {
	m := &s.answered
	if late && !m.single {
		m.single = true
		m.mu.Lock()
		m.keeping, m.from, m.wire = true, m.last, m.last
		m.open = make(map[uint64]uint64)
		m.mu.Unlock()
	}
	m.last++
	if m.single {
		m.mu.Lock()
		m.open[m.last] = 0
		m.mu.Unlock()
	}
	return m.last
}

// DropMark stops tracking the mark of a refused submission. Such a submission never gets a
// receipt.
func (s *Session) DropMark(mark uint64) {
	m := &s.answered
	m.mu.Lock()
	defer m.mu.Unlock()
	delete(m.open, mark)
}

// Answer responds to the accepted submission with the given mark. It picks a wire number and
// passes it to the callback "queue". The callback must queue the response on the smpp.Session
// with that number.
func (s *Session) Answer(queue func(wire uint64), mark uint64) {
	m := &s.answered
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.keeping || mark <= m.from {
		// This response is written in order, so its mark can serve as the wire number.
		queue(mark)
		return
	}
	m.forgetWritten(s.Written())
	m.wire++
	m.open[mark] = m.wire
	m.queue = append(m.queue, mark)
	queue(m.wire)
}

// Wrote reports whether the response to the submission with this mark has been written.
func (s *Session) Wrote(mark uint64) bool {
	m := &s.answered
	m.mu.Lock()
	defer m.mu.Unlock()
	if !m.keeping || mark <= m.from {
		return s.Written() >= mark
	}
	m.forgetWritten(s.Written())
	_, open := m.open[mark]
	return !open
}

// forgetWritten removes the marks of all responses up to the given wire number. The caller must
// hold m.mu.
func (m *answerMarks) forgetWritten(written uint64) {
	n := 0
	for n < len(m.queue) && m.open[m.queue[n]] <= written {
		delete(m.open, m.queue[n])
		n++
	}
	m.queue = m.queue[n:]
}

// WroteUpTo returns a mark up to which all responses have been written. If responses can be out
// of order, some later responses may have been written too.
func (s *Session) WroteUpTo() uint64 {
	m := &s.answered
	m.mu.Lock()
	defer m.mu.Unlock()
	if written := s.Written(); !m.keeping || written < m.from {
		return written
	}
	return m.from
}
