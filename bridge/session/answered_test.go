package session

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// TestMarksOfLateAnswers answers a session's submits out of order. Each submit gets a serial
// number, called a mark. Wrote(mark) must be false until the response to that submit has been
// written. Afterwards, the session must not keep the mark in memory.
func TestMarksOfLateAnswers(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("192.0.2.7", "any", smpp.Transmitter)
		pass(time.Second)
		var s *Session
		r.sessions.Range(func(_, v any) bool { s = v.(*Session); return false })
		respond := func(seq uint32) func(uint64) {
			return func(wire uint64) {
				s.Respond(smpp.Request{Command: smpp.SubmitSMID, Sequence: seq}, smpp.StatusOK, "id", wire)
			}
		}
		expect := func(when string, want map[uint64]bool) {
			t.Helper()
			pass(time.Millisecond)
			for mark, wrote := range want {
				if got := s.Wrote(mark); got != wrote {
					t.Errorf("%s: Wrote(%d) = %v, want %v", when, mark, got, wrote)
				}
			}
		}
		for range 5 { // start with responses that are in order
			s.Answer(respond(9), s.NextMark(false))
			e.Expect(smpp.SubmitSMRespID)
		}
		early, late, dropped, next := s.NextMark(false), s.NextMark(true), s.NextMark(false), s.NextMark(false)
		s.Answer(respond(1), early)
		e.Expect(smpp.SubmitSMRespID)
		expect("after the first response", map[uint64]bool{early: true, late: false, dropped: false, next: false})
		s.DropMark(dropped)
		s.Answer(respond(2), next)
		expect("response queued but not read", map[uint64]bool{late: false, next: false})
		e.Expect(smpp.SubmitSMRespID)
		expect("after an out-of-order response", map[uint64]bool{early: true, late: false, next: true})
		if got := s.WroteUpTo(); got < 5 || got >= late {
			t.Errorf("WroteUpTo = %d, want at least 5 and below the unwritten mark %d", got, late)
		}
		s.Answer(respond(3), late)
		expect("delayed response queued", map[uint64]bool{late: false, next: true})
		e.Expect(smpp.SubmitSMRespID)
		expect("all", map[uint64]bool{early: true, late: true, next: true})
		s.answered.mu.Lock()
		defer s.answered.mu.Unlock()
		if len(s.answered.open) != 0 || len(s.answered.queue) != 0 {
			t.Errorf("tracked marks = %d, queued responses = %d; want 0 and 0", len(s.answered.open), len(s.answered.queue))
		}
	})
}

// NextMark(true) announces that a response may come out of order. The test makes this call
// while two earlier submits are unanswered. For each submit, Session.Wrote must return false
// until that submit's response is written.
func TestMarksInFlightWhenLateOnesBegin(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("192.0.2.7", "any", smpp.Transmitter)
		pass(time.Second)
		var s *Session
		r.sessions.Range(func(_, v any) bool { s = v.(*Session); return false })
		first, second, late := s.NextMark(false), s.NextMark(false), s.NextMark(true)
		for i, mark := range []uint64{first, second, late} {
			if s.Wrote(mark) {
				t.Errorf("Wrote = true for response %d, which is not even queued", i+1)
			}
			s.Answer(func(wire uint64) {
				s.Respond(smpp.Request{Command: smpp.SubmitSMID, Sequence: uint32(i)}, smpp.StatusOK, "id", wire)
			}, mark)
			e.Expect(smpp.SubmitSMRespID)
			pass(time.Millisecond)
			if !s.Wrote(mark) {
				t.Errorf("Wrote = false for response %d, which the ESME has already read", i+1)
			}
		}
	})
}
