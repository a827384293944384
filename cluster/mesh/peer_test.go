package mesh

import (
	"context"
	"errors"
	"io"
	"log/slog"
	"net"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	"github.com/hashicorp/yamux"
)

var (
	errTorn      = errors.New("the connection is torn")
	errElsewhere = errors.New("the request is no longer needed")
)

// A failingConn simulates a partial write. If the data starts with c.begins, Write sends only
// the first c.after bytes and returns an error.
type failingConn struct {
	net.Conn
	begins string
	after  int
	torn   func() // optional callback, run after the partial write
}

func (c *failingConn) Write(p []byte) (int, error) {
	if c.begins == "" || !strings.HasPrefix(string(p), c.begins) {
		return c.Conn.Write(p)
	}
	n, err := c.Conn.Write(p[:min(c.after, len(p))])
	if c.torn != nil {
		c.torn()
	}
	return n, errors.Join(errTorn, err)
}

// A testLink is a connection to a peer. The test controls the other end.
type testLink struct {
	mesh    *Mesh
	peer    *peer
	near    *failingConn
	session *yamux.Session // the other end

	whole chan struct{} // closed when the other end has read a whole request

	mu   sync.Mutex
	read string // data received on all streams, guarded by mu
}

func newTestLink(t *testing.T) *testLink {
	m, err := Listen(Options{
		Node: "n1", Addr: "127.0.0.1:0", HeartbeatTimeout: waitTimeout, Servers: func() []raft.Server { return nil }, Log: slog.New(slog.DiscardHandler),
	})
	if err != nil {
		t.Fatal(err)
	}
	a, b := net.Pipe()
	l := &testLink{mesh: m, peer: m.peer("n2"), near: &failingConn{Conn: a}, whole: make(chan struct{})}
	if l.peer.session, err = yamux.Client(l.near, &m.mux); err != nil {
		t.Fatal(err)
	}
	if l.session, err = yamux.Server(b, &m.mux); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = l.session.Close(); m.Close() })
	return l
}

// serve acts as the other node. It reads each whole request and passes the stream to the
// callback.
func (l *testLink) serve(request string, then func(*yamux.Stream)) {
	go func() { // the goroutine ends when the session is closed
		for {
			s, err := l.session.AcceptStream()
			if err != nil {
				return
			}
			b := make([]byte, len(encodeRequest("x", []byte(request))))
			n, err := io.ReadFull(s, b)
			l.mu.Lock()
			l.read += string(b[:n])
			l.mu.Unlock()
			if err == nil {
				close(l.whole)
				then(s)
			}
		}
	}()
}

func (l *testLink) arrived() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.read
}

// ErrNotSent guarantees that the other node received no part of the request. Callers rely on
// this guarantee when they tell a client that its message was refused.
func TestErrNotSentMeansNothingWasReceived(t *testing.T) {
	const request = "the octets"
	whole := string(encodeRequest("x", []byte(request)))
	silent := func(*yamux.Stream) {}
	hangUp := func(s *yamux.Stream) { _ = s.Close() }
	tests := []struct {
		name    string
		sure    bool
		arrives bool                                           // the whole request arrives
		then    func(*yamux.Stream)                            // runs at the other node
		prepare func(l *testLink, c *call, cancel func(error)) // may be nil
	}{
		{name: "backoff after a failed dial", sure: true, prepare: func(l *testLink, _ *call, _ func(error)) {
			l.peer.drop()
			l.peer.err, l.peer.retryAt = errTorn, time.Now().Add(waitTimeout)
		}},
		{name: "the node stops before it dials", sure: true, prepare: func(l *testLink, _ *call, _ func(error)) {
			l.peer.drop()
			l.mesh.closed = true
		}},
		{name: "the node stops while connected", sure: true, then: hangUp, prepare: func(l *testLink, _ *call, _ func(error)) {
			l.mesh.closed = true
		}},
		{name: "cancelled before the first byte", sure: true, then: hangUp, prepare: func(_ *testLink, c *call, _ func(error)) {
			c.state.Store(callGivenUp)
		}},
		{name: "the connection fails before the stream is opened", sure: true, prepare: func(l *testLink, _ *call, _ func(error)) {
			l.near.begins, l.near.after = "\x00\x01", 0 // header of the stream's first yamux frame
		}},
		{name: "write error after half of the request", prepare: func(l *testLink, _ *call, _ func(error)) {
			l.near.begins, l.near.after = whole, len(whole)/2
		}},
		{name: "write error after the whole request", arrives: true, prepare: func(l *testLink, _ *call, _ func(error)) {
			l.near.begins, l.near.after = whole, len(whole)
			l.near.torn = func() { <-l.whole }
		}},
		{name: "cancelled while the handler runs", arrives: true, prepare: func(l *testLink, _ *call, cancel func(error)) {
			go func() {
				<-l.whole
				cancel(errElsewhere)
			}()
		}},
		{name: "the connection ends instead of an answer", arrives: true, then: func(s *yamux.Stream) { _ = s.Session().Close() }},
		{name: "the stream ends instead of an answer", arrives: true, then: hangUp},
		{name: "half of an answer", arrives: true, then: func(s *yamux.Stream) {
			b := encodeAnswer([]byte("an answer"), nil)
			_, _ = s.Write(b[:len(b)-2])
			_ = s.Close()
		}},
		{name: "an answer with an unknown status", arrives: true, then: func(s *yamux.Stream) { _, _ = s.Write([]byte{9, 0, 0, 0, 0}) }},
		{name: "the handler returns ErrNotSent", arrives: true, then: func(s *yamux.Stream) {
			_, _ = s.Write(encodeAnswer(nil, ErrNotSent))
		}},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			t.Parallel()
			l := newTestLink(t)
			then := test.then
			if then == nil {
				then = silent
			}
			l.serve(request, then)
			ctx, cancel := context.WithCancelCause(t.Context())
			defer cancel(nil)
			c := l.mesh.newCall("x", []byte(request))
			if test.prepare != nil {
				test.prepare(l, c, cancel)
			}
			l.peer.slots <- struct{}{}
			_, err := l.mesh.await(ctx, c, l.peer.exchange)
			if err == nil || errors.Is(err, ErrNotSent) != test.sure {
				t.Errorf("error = %v, want a non-nil error with errors.Is(err, ErrNotSent) = %t", err, test.sure)
			}
			<-c.done // wait until the sending goroutine has finished
			l.peer.drop()
			<-l.session.CloseChan()
			if got := l.arrived(); got == whole != test.arrives {
				t.Errorf("the other node received %q (complete request expected: %t)", got, test.arrives)
			} else if test.sure && got != "" {
				t.Errorf("%q arrived despite ErrNotSent", got)
			}
			if len(l.peer.slots) != 0 {
				t.Error("the finished request did not release its slot in peer.slots")
			}
		})
	}
}

// Only a limited number of requests to a peer can be in progress. This test cancels a request
// that is waiting for a free slot. The error must wrap both ErrNotSent and the cause of the
// cancellation. The caller needs both to decide whether to retry with a new leader.
func TestCancelWhileWaitingForARequestSlot(t *testing.T) {
	l := newTestLink(t)
	for range cap(l.peer.slots) {
		l.peer.slots <- struct{}{}
	}
	ctx, cancel := context.WithCancelCause(t.Context())
	cancel(errElsewhere)
	if _, err := l.mesh.Ask(ctx, "n2", "x", nil); !errors.Is(err, ErrNotSent) || !errors.Is(err, errElsewhere) {
		t.Errorf("Ask = %v, want ErrNotSent and the cause", err)
	}
	if _, err := l.mesh.Ask(t.Context(), "n2", "x", make([]byte, maxBodyBytes+1)); !errors.Is(err, ErrNotSent) {
		t.Errorf("Ask with an oversized request = %v, want ErrNotSent", err)
	}
	for range cap(l.peer.slots) {
		<-l.peer.slots
	}
}
