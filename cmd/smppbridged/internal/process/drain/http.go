package drain

import (
	"context"
	"net"
	"net/http"
	"sync/atomic"
	"time"

	"smppbridge/bridge/state"
)

// A draining node closes its HTTP port, waits for idleWait, and then closes the idle
// connections. During the wait, each response has "Connection: close", so active clients
// disconnect cleanly. Closing an idle connection is riskier, because the client may be just
// starting a request.
const idleWait = time.Second

// HTTPClients tracks the connections of an HTTP server, and closes them when the node is
// drained.
type HTTPClients struct {
	server      *http.Server
	moving      atomic.Bool
	connections atomic.Int64
}

// WatchHTTP wraps the Handler and ConnState of a server that has not started yet.
func WatchHTTP(server *http.Server) *HTTPClients {
	c := &HTTPClients{server: server}
	handler, track := server.Handler, server.ConnState
	server.Handler = http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if c.moving.Load() {
			w.Header().Set("Connection", "close")
		}
		handler.ServeHTTP(w, r)
	})
	server.ConnState = func(conn net.Conn, state http.ConnState) {
		switch state {
		case http.StateNew:
			c.connections.Add(1)
		case http.StateClosed, http.StateHijacked:
			c.connections.Add(-1)
		}
		if track != nil {
			track(conn, state)
		}
	}
	return c
}

// move makes the clients reconnect to another node. An active connection is closed after its
// next response. Idle connections are closed after idleWait.
func (c *HTTPClients) move(ctx context.Context) {
	c.moving.Store(true)
	if c.connections.Load() == 0 || state.Sleep(ctx, idleWait) {
		c.server.SetKeepAlivesEnabled(false)
	}
}

// The keep method reverses the move method, so that connections stay open again.
func (c *HTTPClients) keep() {
	c.moving.Store(false)
	c.server.SetKeepAlivesEnabled(true)
}
