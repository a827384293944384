package smpp

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"time"
)

// serving holds the state of one call of Serve.
type serving struct {
	srv *Server
	wg  sync.WaitGroup // counts the running sessions

	mu       sync.Mutex
	sessions map[*Session]struct{} // guarded by mu

	held int64 // bytes buffered by this listener's sessions (owned by the ticker goroutine)
}

// Serve accepts connections on l until ctx ends or Drain is called. Then it closes l and waits
// for its goroutines. If ctx ends, the sessions are closed immediately. After Drain, they can
// finish their pending requests. Serve may be called for several listeners.
//
// Serve returns ErrServerClosed if the server is already draining. It returns the listener's
// error if Accept fails permanently. Otherwise it returns nil.
func (s *Server) Serve(ctx context.Context, l net.Listener) error {
	select {
	case <-s.drain:
		l.Close()
		return ErrServerClosed
	default:
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	v := &serving{srv: s, sessions: make(map[*Session]struct{})}
	var helpers sync.WaitGroup
	accepted, idle := make(chan struct{}), make(chan struct{})
	helpers.Go(func() { v.tick(idle) })
	helpers.Go(func() {
		select {
		case <-ctx.Done():
		case <-s.drain:
		case <-accepted:
		}
		l.Close()
	})
	err := v.accept(ctx, l)
	close(accepted)
	if err != nil {
		cancel()
	}
	helpers.Go(func() {
		select {
		case <-ctx.Done():
			v.abortAll(ctx.Err())
		case <-idle:
		}
	})
	v.wg.Wait()
	close(idle)
	helpers.Wait()
	v.hold(0)
	return err
}

// accept starts a session for each connection until the listener is closed. Other errors, such
// as too many open files, are retried with backoff.
func (v *serving) accept(ctx context.Context, l net.Listener) error {
	const maxBackoff = time.Second
	wait := 5 * time.Millisecond
	for {
		conn, err := l.Accept()
		if err == nil {
			wait = 5 * time.Millisecond
			v.start(ctx, conn)
			continue
		}
		if v.stopping(ctx) {
			return nil
		}
		if errors.Is(err, net.ErrClosed) {
			return fmt.Errorf("accept on %s: %w", l.Addr(), err)
		}
		v.srv.log.Warn("cannot accept a connection", "err", err)
		select {
		case <-time.After(wait):
		case <-ctx.Done():
		case <-v.srv.drain:
		}
		wait = min(2*wait, maxBackoff)
	}
}

func (v *serving) stopping(ctx context.Context) bool {
	select {
	case <-ctx.Done():
		return true
	case <-v.srv.drain:
		return true
	default:
		return false
	}
}

// start runs a session for conn. It closes conn instead if a connection limit is reached or the
// server is draining.
func (v *serving) start(ctx context.Context, conn net.Conn) {
	sess := newSession(v, conn)
	if why := v.srv.add(sess); why != admitted {
		v.srv.metrics.refused[why].Inc()
		v.srv.log.Debug("connection refused", "remote", conn.RemoteAddr().String(), "reason", why.String())
		// Close the socket directly, because closing the TLS layer could block.
		sess.raw.Close()
		return
	}
	tune(conn)
	v.mu.Lock()
	v.sessions[sess] = struct{}{}
	v.mu.Unlock()
	v.wg.Go(func() { sess.run(ctx) })
}

// remove forgets a session whose goroutines have ended.
func (v *serving) remove(sess *Session, wasBound bool) {
	v.mu.Lock()
	delete(v.sessions, sess)
	v.mu.Unlock()
	v.srv.remove(sess, wasBound)
}

func (v *serving) abortAll(why error) {
	for _, sess := range v.snapshot(nil) {
		sess.abort(endServer, why)
	}
}

func (v *serving) snapshot(into []*Session) []*Session {
	v.mu.Lock()
	defer v.mu.Unlock()
	for sess := range v.sessions {
		into = append(into, sess)
	}
	return into
}

// tick periodically checks the timeouts of all sessions until stop is closed.
func (v *serving) tick(stop <-chan struct{}) {
	every := v.srv.cfg.tick()
	ticker := time.NewTicker(every)
	defer ticker.Stop()
	var sessions []*Session
	last := time.Now()
	for {
		select {
		case <-stop:
			return
		case <-ticker.C:
		}
		now := time.Now()
		// After this process has been suspended, all clients appear to have been silent. Cap
		// the elapsed time, so that their sessions do not time out.
		elapsed := min(now.Sub(last), 4*every)
		last = now
		sessions = v.snapshot(sessions[:0])
		for _, sess := range sessions {
			sess.tick(elapsed)
		}
		v.enforceBufferLimit(sessions)
		clear(sessions) // Let ended sessions be garbage collected.
	}
}

// tune enables TCP_NODELAY and keep-alive on the underlying TCP connection.
func tune(conn net.Conn) {
	if tcp, ok := rawConn(conn).(*net.TCPConn); ok {
		// Without TCP_NODELAY, a response can wait 40 ms for an ACK. Setting these options
		// fails only on a broken connection. The errors are ignored, because the next read
		// fails too.
		_ = tcp.SetNoDelay(true)
		_ = tcp.SetKeepAliveConfig(net.KeepAliveConfig{
			Enable: true, Idle: 60 * time.Second, Interval: 15 * time.Second, Count: 4,
		})
	}
}
