package smpp

import (
	"context"
	"slices"
	"time"
)

// AwaitBinds waits until every open connection has completed its bind or is closing. It also
// returns when ctx ends. Drain refuses binds that are in progress, so call AwaitBinds first,
// with a short timeout. Stop accepting connections before either call.
func (s *Server) AwaitBinds(ctx context.Context) {
	s.mu.Lock()
	waiting := s.snapshotLocked()
	s.mu.Unlock()
	for {
		waiting = slices.DeleteFunc(waiting, func(sess *Session) bool {
			sess.mu.Lock()
			defer sess.mu.Unlock()
			return sess.state != stateOpen && sess.state != stateBinding
		})
		if len(waiting) == 0 {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-time.After(5 * time.Millisecond):
		}
	}
}
