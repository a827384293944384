package smpp

import "time"

// timers holds a session's timers. Only Session.tick advances them.
//
// The reader goroutine sometimes waits for a window slot or for the backend. It cannot read the
// ESME's responses meanwhile, so such a wait must not cause a timeout. Response timeouts
// therefore use timers.clock, which stops during these waits.
type timers struct {
	clock        time.Duration
	nextDeadline time.Duration // no pending request expires before this clock value
	lastInputAt  time.Duration // clock value at the last input from the ESME
	probesSent   int           // number of enquire_links sent since lastInputAt
	lastProbeAt  time.Duration // clock value at the last enquire_link
	unboundAt    time.Duration // clock value at the server's unbind
	unreadUntil  time.Duration // clock value until which the ESME may wait for the last submit's response

	reads, writes uint32        // values of Session.reads and Session.writes at the last tick
	waited        time.Duration // time spent waiting for the bind, the unbind or the close
	stalled       time.Duration // how long the current Write has blocked
	// An unbinding session waits for pending responses. unbindOver is true when that wait has
	// timed out.
	unbindOver bool
}

// tick advances the session's timers. Only the ticker goroutine calls it.
func (s *Session) tick(elapsed time.Duration) {
	s.mu.Lock()
	s.tickWriteLocked(elapsed)
	switch s.state {
	case stateOpen, stateBinding:
		if s.overLocked(elapsed, s.srv.cfg.BindTimeout) {
			s.abortLocked(endBindTimeout, nil)
		}
	case stateBound:
		s.timers.waited = 0
		s.tickReadLocked(elapsed)
		s.move.tickLocked(s, elapsed)
		s.closeIfDrainedLocked()
		s.closeIfUnbindIgnoredLocked()
	case stateUnbinding:
		if s.overLocked(elapsed, s.opts.ResponseTimeout) {
			s.timers.unbindOver = true
			s.room.Signal()
		}
	case stateClosing:
		if s.overLocked(elapsed, lingerTimeout) {
			s.abortLocked(endNone, nil)
		}
	}
	expired := s.expiredLocked()
	s.unbindIfIdleLocked()
	s.mu.Unlock()
	for _, r := range expired {
		if r.done != nil {
			r.done(0, ErrTimeout)
		}
	}
}

func (s *Session) overLocked(elapsed, limit time.Duration) bool {
	s.timers.waited += elapsed
	return s.timers.waited > limit
}

// tickReadLocked advances timers.clock and sends enquire_link to a silent ESME. Any input
// proves that the ESME is alive.
func (s *Session) tickReadLocked(elapsed time.Duration) {
	t := &s.timers
	reads := s.reads.n.Load()
	moved := reads != t.reads
	t.reads = reads
	if moved || inCall(reads) {
		t.clock += elapsed
	}
	if moved {
		t.lastInputAt, t.probesSent = t.clock, 0
		return
	}
	s.releaseLocked()
	if t.probesSent == 0 && t.clock-t.lastInputAt < s.opts.EnquireLink ||
		t.probesSent > 0 && t.clock-t.lastProbeAt < s.opts.ResponseTimeout {
		return
	}
	if t.probesSent == 2 {
		s.abortLocked(endDead, ErrTimeout)
		return
	}
	t.probesSent++
	t.lastProbeAt = t.clock
	s.requestLocked(&EnquireLink{}, nil)
}

// Silent returns the time since the last input from the ESME. The value is updated at least
// every 250 ms. It excludes the time that the reader spent waiting for a window slot or for the
// backend.
func (s *Session) Silent() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.reads.n.Load() != s.timers.reads {
		return 0 // Input has arrived since the last tick.
	}
	return s.timers.clock - s.timers.lastInputAt
}

// tickWriteLocked closes the connection if a write has blocked for longer than WriteTimeout.
func (s *Session) tickWriteLocked(elapsed time.Duration) {
	t := &s.timers
	writes := s.writes.n.Load()
	if writes != t.writes || !inCall(writes) {
		t.writes, t.stalled = writes, 0
		return
	}
	if t.stalled += elapsed; t.stalled > s.srv.cfg.WriteTimeout {
		s.abortLocked(endSlow, ErrTimeout)
	}
}

// releaseLocked frees the empty buffers of an idle session.
func (s *Session) releaseLocked() {
	s.spare = nil
	if len(s.out) == 0 {
		s.out = nil
	}
	if len(s.pending) == 0 {
		s.pending = nil
	}
}
