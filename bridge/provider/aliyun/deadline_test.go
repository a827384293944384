package aliyun

import (
	"crypto/tls"
	"net"
	"net/http"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/store"
)

// A hookListener runs a function before the handshake of its first connection.
type hookListener struct {
	net.Listener
	first atomic.Bool
	then  func()
}

func (l *hookListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err == nil && l.first.CompareAndSwap(false, true) {
		l.then()
	}
	return conn, err
}

// A process can be frozen while it connects to the API. If the deadline of the API call passes
// meanwhile, another node may send the message. So the process must not send its request after
// waking up. The test simulates the freeze by advancing the clock before the TLS handshake.
func TestFrozenWhileDialling(t *testing.T) {
	tests := []struct {
		name   string
		frozen time.Duration
		kind   store.OutcomeKind
		code   string
		served int32
	}{
		{"a slow network", 10 * time.Second, store.OutcomeAccepted, "OK", 1},
		{"frozen", 23 * time.Second, store.OutcomeRetry, "too_late", 0},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			var passed atomic.Int64 // duration added to the real time
			var served atomic.Int32
			inner, err := tls.Listen("tcp", "127.0.0.1:0", trustedTLS())
			if err != nil {
				t.Fatal(err)
			}
			listener := &hookListener{Listener: inner, then: func() { passed.Store(int64(tt.frozen)) }}
			server := &http.Server{Handler: http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				served.Add(1)
				respond(200, okBody)(w, r)
			})}
			ended := make(chan struct{})
			go func() { defer close(ended); _ = server.Serve(listener) }()
			t.Cleanup(func() { _ = server.Close(); <-ended })
			route := tlsRoute(t, "https://"+inner.Addr().String())
			route.ConnectTimeout = 20 * time.Second
			c, err := New(Config{Routes: []Route{route}, Now: func() time.Time { return time.Now().Add(time.Duration(passed.Load())) }})
			if err != nil {
				t.Fatal(err)
			}
			call := testCall()
			call.Before = time.Now().Add(20 * time.Second)
			if a := send(t, c, call); a.Kind != tt.kind || a.Code != tt.code {
				t.Errorf("answer = %+v, want kind %d and code %s", a, tt.kind, tt.code)
			}
			if got := served.Load(); got != tt.served {
				t.Errorf("the server received %d requests, want %d", got, tt.served)
			}
			// The first call's deadline must not affect the next call.
			call.Before = c.now().Add(20 * time.Second)
			if a := send(t, c, call); a.Kind != store.OutcomeAccepted {
				t.Errorf("next call: answer = %+v, want accepted", a)
			}
		})
	}
}

// The write deadline of one API call must not affect the next call on the same connection.
func TestKeptConnectionHasNoDeadline(t *testing.T) {
	if testing.Short() {
		t.Skip("depends on real time; runs with LONG=1")
	}
	conns := make(map[string]bool)
	server := serve(t, func(w http.ResponseWriter, r *http.Request) {
		// The API calls are sequential, so the map needs no lock.
		conns[r.RemoteAddr] = true
		respond(200, okBody)(w, r)
	})
	route := plainRoute(t, server.URL)
	route.ConnectTimeout = time.Millisecond
	c := newClient(t, nil, route)
	call := testCall()
	call.Before = time.Now().Add(2 * time.Second)
	if a := send(t, c, call); a.Kind != store.OutcomeAccepted {
		t.Fatalf("first call: answer = %+v, want OutcomeAccepted", a)
	}
	<-time.After(time.Until(call.Before.Add(50 * time.Millisecond)))
	call.Before = time.Time{}
	if a := send(t, c, call); a.Kind != store.OutcomeAccepted || len(conns) != 1 {
		t.Errorf("second call: answer = %+v, connections = %d; want accepted and 1", a, len(conns))
	}
}
