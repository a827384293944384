package smpp

import (
	"net"
	"sync/atomic"
)

const (
	// writeChunk is the maximum size of one Write. The write timeout applies to each chunk
	// separately, so a large batch on a slow but working link does not time out.
	writeChunk = 64 << 10
)

// write is the session's writer goroutine. It writes the queued output in batches until the
// session ends. On a graceful close, it writes the remaining output and then half-closes the
// connection.
func (s *Session) write() {
	defer close(s.writerDone)
	var batch []byte
	for {
		var mark uint64
		var ok bool
		if batch, mark, ok = s.nextBatch(batch); !ok {
			break
		}
		if err := s.writeAll(batch); err != nil {
			s.abort(endPeerClosed, err)
			return
		}
		s.written.Store(mark)
	}
	s.mu.Lock()
	closing := s.state == stateClosing
	s.mu.Unlock()
	if closing {
		s.closeWrite()
	}
}

// nextBatch waits for queued output and returns it. The argument is the previous batch, whose
// memory is reused. The result ok is false once the session is closed. A closing session first
// returns its remaining output.
func (s *Session) nextBatch(last []byte) (batch []byte, mark uint64, ok bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.spare, s.writing = last[:0], 0
	s.room.Signal() // The reader may be waiting for buffer space.
	for len(s.out) == 0 && s.state < stateClosing {
		s.writerIdle = true
		s.more.Wait()
		s.writerIdle = false
	}
	if len(s.out) == 0 || s.state == stateClosed {
		return nil, 0, false
	}
	batch = s.out
	s.out, s.spare, s.writing = s.spare, nil, len(batch)
	return batch, s.outMark, true
}

func (s *Session) writeAll(batch []byte) error {
	for len(batch) > 0 {
		chunk := batch[:min(len(batch), writeChunk)]
		s.writes.enter()
		_, err := s.conn.Write(chunk)
		s.writes.leave()
		if err != nil {
			return err
		}
		batch = batch[len(chunk):]
	}
	return nil
}

// closeWrite half-closes the connection. Before the end of a TLS handshake, it half-closes the
// underlying TCP connection instead. If neither is possible, it closes the whole connection.
func (s *Session) closeWrite() {
	for _, conn := range []net.Conn{s.conn, s.raw} {
		if c, ok := conn.(interface{ CloseWrite() error }); ok && c.CloseWrite() == nil {
			return
		}
	}
	s.abort(endNone, nil)
}

// queuedLocked wakes the writer, and must be called after each append to s.out. It closes the
// session if the queued output exceeds the hard output limit. A session rarely reaches that
// limit, because it stops reading requests much earlier.
func (s *Session) queuedLocked() {
	if len(s.out) > s.hardOutputLocked() {
		s.abortLocked(endSlow, nil)
		return
	}
	if s.writerIdle {
		s.writerIdle = false
		s.more.Signal()
	}
}

// hardOutputLocked returns the hard output limit in bytes. A session that queues more output is
// closed. The limit leaves room for a full output buffer, plus one response of maximum size for
// each window slot.
func (s *Session) hardOutputLocked() int {
	return 2*maxShare + MaxPDU + s.opts.Window*s.maxResponseSize
}

// respond queues a response without a body.
func (s *Session) respond(id CommandID, st Status, seq uint32) {
	s.sent(id, st, seq)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state < stateClosing {
		start := len(s.out)
		s.out = AppendHeader(s.out, id, st, seq)
		s.traceSent(s.out[start:])
		s.queuedLocked()
	}
}

// respondPDU queues a response with a body.
func (s *Session) respondPDU(st Status, seq uint32, p PDU) {
	s.sent(p.CommandID(), st, seq)
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state < stateClosing {
		start := len(s.out)
		s.out = Append(s.out, st, seq, p)
		s.traceSent(s.out[start:])
		s.queuedLocked()
	}
}

// A progress detects blocked I/O calls without a timer for each call. Its counter is
// incremented before and after each call. If periodic checks keep seeing the same odd value, a
// call is blocked.
type progress struct{ n atomic.Uint32 } // n is odd while a call is in progress.

func (p *progress) enter() { p.n.Add(1) }
func (p *progress) leave() { p.n.Add(1) }

// inCall reports whether the counter value n means that a call is in progress.
func inCall(n uint32) bool { return n%2 == 1 }
