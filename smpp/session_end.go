package smpp

import (
	"errors"
	"io"
	"time"
)

// An endReason says why a session ended. Its name is a metric label.
type endReason uint8

const (
	endNone         endReason = iota
	endUnbind                 // the ESME sent unbind
	endDrained                // a drain or a move ended the session
	endPeerClosed             // the connection broke or was closed
	endRefused                // the bind was refused
	endBindTimeout            // the ESME did not bind in time
	endDead                   // the ESME did not answer two enquire_links in a row
	endSlow                   // the ESME stopped reading the server's output
	endProtocol               // the input was not SMPP
	endBackend                // the backend called Session.Close
	endServer                 // the server stopped
	endProxy                  // the PROXY header was missing or wrong
	endHealthCheck            // the connection was a load balancer's health check
	endTLS                    // the TLS handshake failed
	endUnboundLimit           // the client address in the PROXY header had too many unbound connections
	endBuffers                // MaxBuffered was exceeded, and this session had the largest buffers

	endReasons // number of reasons
)

var endReasonNames = [endReasons]string{
	"none", "unbind", "drained", "disconnected", "bind_refused", "bind_timeout",
	"enquire_link_timeout", "slow_reader", "protocol_error", "closed", "server_stopped",
	"proxy_header", "health_check", "tls_handshake", "unbound_limit", "buffer_limit",
}

func (r endReason) String() string { return endReasonNames[r] }

// lingerTimeout limits how long a closing session stays open. In this time, the session writes
// its remaining output and waits for the ESME to close the connection. The wait is needed
// because closing a socket with unread input causes a TCP reset. After a reset, the ESME can
// lose its last responses.
const lingerTimeout = 2 * time.Second

// finish ends the session gracefully. The session stops reading, writes its queued output, and
// closes the connection.
func (s *Session) finish(why endReason, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.finishLocked(why, err)
}

func (s *Session) finishLocked(why endReason, err error) {
	if s.state >= stateClosing {
		return
	}
	s.endLocked(stateClosing, why, err)
	// A deadline in the past interrupts the reader goroutine. SetReadDeadline fails only on a
	// broken connection, where the read fails anyway.
	_ = s.raw.SetReadDeadline(time.Unix(1, 0))
}

// abort closes the connection immediately and discards the queued output.
func (s *Session) abort(why endReason, err error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.abortLocked(why, err)
}

func (s *Session) abortLocked(why endReason, err error) {
	if s.state == stateClosed {
		return
	}
	s.endLocked(stateClosed, why, err)
	s.raw.Close()
}

// endLocked sets stateClosing or stateClosed, and wakes the reader and the writer. It does not
// overwrite an earlier end reason.
func (s *Session) endLocked(to state, why endReason, err error) {
	s.state = to
	s.timers.waited = 0
	if s.end == endNone {
		s.end, s.endErr = why, err
	}
	if s.cancel != nil {
		s.cancel()
	}
	s.more.Signal()
	s.room.Signal()
}

// Drain starts a graceful shutdown of this session and returns immediately. As in Server.Drain,
// the session refuses new submits, waits for the pending responses, and then sends unbind.
func (s *Session) Drain() { s.startDrain() }

// startDrain starts draining this session. See Server.Drain.
func (s *Session) startDrain() {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.draining, s.move.revoked = true, true
	// The reader goroutine may be waiting for a window slot for a submit. Wake the reader, so
	// that it refuses the submit.
	s.room.Signal()
	if s.state == stateOpen {
		s.finishLocked(endServer, nil)
		return
	}
	// This does nothing while a bind is in progress. finishBind refuses such a bind later.
	s.unbindIfIdleLocked()
}

// unbindIfIdleLocked sends unbind if the session is draining and idle. Idle means that every
// submit and every deliver_sm has been answered.
func (s *Session) unbindIfIdleLocked() {
	if s.move.started {
		defer s.move.advanceLocked(s)
	}
	if !s.drainedLocked() || s.unbound || s.opts.NoUnbind {
		return
	}
	s.unbound, s.timers.unboundAt = true, s.timers.clock
	s.requestLocked(&Unbind{}, func(_ Status, err error) {
		if errors.Is(err, ErrTimeout) {
			s.endAfterUnbind(err)
		}
	})
}

// unbindWait is how long a drain waits for unbind_resp. Some clients never send it, and a node that
// restarts keeps its port closed until the last session has ended.
const unbindWait = time.Second

// closeIfUnbindIgnoredLocked ends a drained session whose unbind has no response after unbindWait.
// A move alone keeps waiting, because it still accepts submits.
func (s *Session) closeIfUnbindIgnoredLocked() {
	t := &s.timers
	owesNothing := s.drainedLocked() && len(s.move.held) == 0 && !s.move.probing
	if !s.unbound || !s.move.revoked || !owesNothing || t.clock-t.unboundAt < unbindWait {
		return
	}
	s.finishLocked(endDrained, ErrTimeout)
	// Lingering protects responses that the ESME may not have read yet.
	if t.clock >= t.unreadUntil {
		t.waited = lingerTimeout
	}
}

// drainedLocked reports whether the session is draining and idle.
func (s *Session) drainedLocked() bool {
	return s.draining && s.state == stateBound && s.inflight == 0 && s.delivering == 0
}

// closeIfDrainedLocked ends a drained session with Options.NoUnbind. It waits until the reader
// wants more input, so that the requests that have already arrived get their refusals.
func (s *Session) closeIfDrainedLocked() {
	if s.opts.NoUnbind && s.drainedLocked() && inCall(s.reads.n.Load()) {
		s.finishLocked(endDrained, nil)
	}
}

// linger discards input until the ESME closes the connection or lingerTimeout passes. The
// writer goroutine has already closed the connection for writing.
func (s *Session) linger() {
	s.mu.Lock()
	closing := s.state == stateClosing
	if closing {
		_ = s.raw.SetReadDeadline(time.Time{}) // on error, io.Copy below returns immediately
	}
	s.mu.Unlock()
	if closing {
		_, _ = io.Copy(io.Discard, readOnly{s.raw})
	}
	s.abort(endNone, nil)
}

// readOnly exposes only the Read method of a connection. This makes io.Copy use a small buffer
// instead of splice(2).
type readOnly struct{ r io.Reader }

func (r readOnly) Read(p []byte) (int, error) { return r.r.Read(p) }
