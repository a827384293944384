package httpserver

import (
	"container/list"
	"context"
	"crypto/tls"
	"io"
	"net"
	"net/http"
	"sync"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// connections limits the number of open connections. At the limit, a new connection replaces
// the one that has been idle for the longest time. A connection counts as idle until the server
// has read a whole request from it. So a client that leaks connections or sends slowly cannot
// block other clients. If all connections are handling requests, the new connection is closed.
type connections struct {
	limit   int
	gauge   prometheus.Gauge
	dropped prometheus.Counter

	mu sync.Mutex
	// The field open maps each connection to its element in the idle list. The element is nil
	// while a request is being handled. Guarded by mu.
	open map[net.Conn]*list.Element
	idle list.List // connections without a complete request, oldest first (guarded by mu)
}

func newConnections(limit int, metrics promauto.Factory, prefix string) *connections {
	return &connections{
		limit: limit,
		open:  make(map[net.Conn]*list.Element),
		gauge: metrics.NewGauge(prometheus.GaugeOpts{Name: prefix + "_connections", Help: "Open HTTP connections."}),
		dropped: metrics.NewCounter(prometheus.CounterOpts{
			Name: prefix + "_connections_dropped_total", Help: "HTTP connections that were closed because of the connection limit."}),
	}
}

// stateComplete is an additional connection state. A connection moves from http.StateActive to
// stateComplete when the request's body has been read.
const stateComplete http.ConnState = -1

type connKey struct{}

// withConn is the server's ConnContext function.
func withConn(ctx context.Context, conn net.Conn) context.Context {
	return context.WithValue(ctx, connKey{}, conn)
}

// watchBody wraps the request's body. When the body has been read completely, the connection
// enters stateComplete.
func (c *connections) watchBody(r *http.Request) *http.Request {
	conn, _ := r.Context().Value(connKey{}).(net.Conn)
	complete := func() { c.track(conn, stateComplete) }
	if r.ContentLength == 0 {
		complete()
		return r
	}
	// Only a copy of r is changed, because net/http relies on the original r.Body.
	watched := *r
	watched.Body = watchedBody{r.Body, complete}
	return &watched
}

type watchedBody struct {
	io.ReadCloser
	atEOF func()
}

func (b watchedBody) Read(p []byte) (int, error) {
	n, err := b.ReadCloser.Read(p)
	if err == io.EOF {
		b.atEOF()
	}
	return n, err
}

// track is the server's ConnState function.
func (c *connections) track(conn net.Conn, state http.ConnState) {
	excess := c.update(conn, state)
	if excess == nil {
		return
	}
	// tls.Conn.Close writes to the client and could block, so close the underlying connection
	// instead.
	if t, ok := excess.(*tls.Conn); ok {
		excess = t.NetConn()
	}
	c.dropped.Inc()
	excess.Close()
}

// update records the state of conn. It returns the connection to close, or nil.
func (c *connections) update(conn net.Conn, state http.ConnState) (excess net.Conn) {
	c.mu.Lock()
	defer c.mu.Unlock()
	element, known := c.open[conn]
	if !known && state != http.StateNew { // already closed to enforce the limit
		return nil
	}
	if element != nil {
		c.idle.Remove(element)
	}
	switch state {
	case http.StateNew, http.StateIdle, http.StateActive:
		c.open[conn] = c.idle.PushBack(conn)
	case stateComplete:
		c.open[conn] = nil
	default:
		delete(c.open, conn)
	}
	if len(c.open) > c.limit {
		excess = c.idle.Remove(c.idle.Front()).(net.Conn)
		delete(c.open, excess)
	}
	c.gauge.Set(float64(len(c.open)))
	return excess
}
