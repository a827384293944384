package smpp

import "time"

// The server's sequence_numbers start high, so that they differ from the client's. Some clients
// mistake a deliver_sm for a response if its number equals that of a pending request. SMPP 3.4,
// section 3.2 allows this range.
const (
	firstSequence = 0x10000000
	lastSequence  = 0x7FFFFFFE
)

// A request is a PDU that we sent and the ESME has not answered yet.
type request struct {
	resp     CommandID           // the expected response (generic_nack is accepted too)
	done     func(Status, error) // optional callback for the response or the failure
	deadline time.Duration       // value of timers.clock at which the request times out
}

// requestLocked queues a request that has no body, such as enquire_link or unbind.
func (s *Session) requestLocked(p PDU, done func(Status, error)) {
	resp, _ := p.CommandID().Response()
	seq := s.expectLocked(resp, done)
	start := len(s.out)
	s.out = Append(s.out, StatusOK, seq, p)
	s.traceSent(s.out[start:])
	s.queuedLocked()
	s.sent(p.CommandID(), StatusOK, seq)
}

// expectLocked registers a pending request and returns its sequence_number.
func (s *Session) expectLocked(resp CommandID, done func(Status, error)) uint32 {
	seq := s.nextSeq
	s.nextSeq++
	if s.nextSeq > lastSequence {
		s.nextSeq = firstSequence
	}
	if s.pending == nil {
		s.pending = make(map[uint32]request)
	}
	deadline := s.timers.clock + s.opts.ResponseTimeout
	if len(s.pending) == 0 {
		s.timers.nextDeadline = deadline
	}
	s.pending[seq] = request{resp: resp, done: done, deadline: deadline}
	if resp == DeliverSMRespID {
		s.delivering++
	}
	return seq
}

// restartTimeoutsLocked gives each pending request the whole response timeout from now. Requests
// that were made during the bind have the server's default timeout, and are sent only afterwards.
func (s *Session) restartTimeoutsLocked() {
	deadline := s.timers.clock + s.opts.ResponseTimeout
	for seq, r := range s.pending {
		r.deadline = deadline
		s.pending[seq] = r
	}
	s.timers.nextDeadline = deadline
}

// response handles a response from the ESME. It ignores the body, even a malformed one.
func (s *Session) response(h *Header) {
	s.mu.Lock()
	r, ok := s.pending[h.Sequence]
	if !ok || r.resp != h.ID && h.ID != GenericNackID {
		s.mu.Unlock()
		s.metrics.unexpected.Inc()
		return
	}
	s.forgetLocked(h.Sequence, r)
	unbound := r.resp == UnbindRespID
	s.unbindIfIdleLocked()
	s.mu.Unlock()

	st := h.Status
	if h.ID == GenericNackID && st == StatusOK {
		st = StatusUnknownErr // A generic_nack is an error even with status 0.
	}
	if r.done != nil {
		r.done(st, nil)
	}
	if unbound {
		s.endAfterUnbind(nil)
	}
}

func (s *Session) forgetLocked(seq uint32, r request) {
	delete(s.pending, seq)
	if r.resp == DeliverSMRespID {
		s.delivering--
	}
}

// expiredLocked removes and returns the requests that timed out. No request expires before
// timers.nextDeadline, so s.pending is not scanned before then.
func (s *Session) expiredLocked() []request {
	if len(s.pending) == 0 || s.timers.clock < s.timers.nextDeadline {
		return nil
	}
	var expired []request
	next := time.Duration(1<<63 - 1)
	for seq, r := range s.pending {
		if r.deadline > s.timers.clock {
			next = min(next, r.deadline)
			continue
		}
		s.forgetLocked(seq, r)
		expired = append(expired, r)
	}
	s.timers.nextDeadline = next
	return expired
}

// failPending fails all pending requests with ErrClosed. Call it only after the session has
// stopped sending new requests.
func (s *Session) failPending() {
	s.mu.Lock()
	pending := s.pending
	s.pending, s.delivering = nil, 0
	s.mu.Unlock()
	for _, r := range pending {
		if r.done != nil {
			r.done(0, ErrClosed)
		}
	}
}
