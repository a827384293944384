package smpp

import (
	"cmp"
	"slices"
)

// A session's share is the number of output bytes that it may buffer. Half of
// Config.MaxBuffered is divided equally among the open sessions, within the limits minShare and
// maxShare.
//
// A session stops reading requests when its unwritten output reaches half of its share. The
// other half stays free for deliver_sm, so responses to a flood of submits cannot block
// receipts.
//
// The total of all buffers can still exceed MaxBuffered in three cases:
//
//   - A session queued its output when there were fewer sessions and its share was larger.
//   - A session has stopped reading, but the backend still responds to earlier requests.
//   - Long PDUs arrive slowly and stay in the read buffers.
//
// The server then closes the sessions with the largest buffers.
const (
	maxShare = 256 << 10
	minShare = 4 << 10
)

// shareLocked recomputes the share of each session.
func (s *Server) shareLocked() {
	share := s.cfg.MaxBuffered / 2 / max(1, len(s.sessions))
	s.share.Store(int64(min(max(share, minShare), maxShare)))
}

// heldLocked returns the number of unwritten bytes, including the writer's current batch.
func (s *Session) heldLocked() int { return len(s.out) + s.writing + len(s.early) }

// overShareLocked reports whether the unwritten output exceeds the session's share.
func (s *Session) overShareLocked() bool { return int64(s.heldLocked()) > s.srv.share.Load() }

// The held method returns how many of the session's bytes count towards MaxBuffered. It returns
// 0 for a closed session, whose buffers will soon be freed. Counting those buffers would make
// the server close more sessions than necessary.
func (s *Session) held() int64 {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.state == stateClosed {
		return 0
	}
	return int64(s.heldLocked() + s.frames.extraBufferSize())
}

// enforceBufferLimit runs periodically and adds up the buffered bytes of this listener's
// sessions. It closes sessions if the total of all listeners exceeds MaxBuffered.
func (v *serving) enforceBufferLimit(sessions []*Session) {
	var sum int64
	for _, sess := range sessions {
		sum += sess.held()
	}
	v.hold(sum)
	if v.srv.buffered.Load() > int64(v.srv.cfg.MaxBuffered) {
		v.hold(sum - v.srv.closeLargest(v))
	}
}

// closeLargest closes sessions until the total buffer size is within MaxBuffered. It starts
// with the sessions that have the largest buffers, on any listener. The result counts only the
// bytes freed on listener v.
func (s *Server) closeLargest(v *serving) (ours int64) {
	type holder struct {
		*Session
		size int64
	}
	s.mu.Lock()
	sessions := s.snapshotLocked()
	s.mu.Unlock()
	holders := make([]holder, 0, len(sessions))
	// The loop adds up the buffers again, because s.buffered may be out of date.
	over := -int64(s.cfg.MaxBuffered)
	for _, sess := range sessions {
		h := holder{sess, sess.held()}
		over += h.size
		holders = append(holders, h)
	}
	slices.SortFunc(holders, func(a, b holder) int { return cmp.Compare(b.size, a.size) })
	for _, h := range holders {
		if over <= 0 || h.size == 0 {
			break
		}
		h.abort(endBuffers, nil)
		over -= h.size
		if h.serving == v {
			ours += h.size
		}
	}
	return ours
}

// hold records this listener's buffered bytes, and updates the total in Server.buffered.
func (v *serving) hold(size int64) {
	sum := v.srv.buffered.Add(size - v.held)
	v.srv.metrics.buffered.Set(float64(sum))
	v.held = size
}
