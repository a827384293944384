package aliyunsim

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"slices"
	"sync"
	"time"
)

// An OutageKind says how an endpoint fails during an outage.
type OutageKind string

// These are the kinds of outages. No API call is executed during an outage.
const (
	// OutageRefuse closes the listener and all open connections.
	OutageRefuse OutageKind = "refuse"
	// OutageBlackHole accepts calls but never answers them. Their connections are closed when
	// the outage ends.
	OutageBlackHole OutageKind = "black_hole"
	// OutageError500 answers every call with InternalError and HTTP status 500.
	OutageError500 OutageKind = "error500"
	// OutageHTML502 answers every call with HTTP status 502 and the HTML page of a load
	// balancer.
	OutageHTML502 OutageKind = "html502"
	// OutageEmpty503 answers every call with HTTP status 503 and an empty body.
	OutageEmpty503 OutageKind = "empty503"
)

// An Outage makes an endpoint unavailable. The endpoint's control API under /sim/ keeps
// working, except with OutageRefuse. An OutageRefuse must therefore be ended in another way: by
// ForMS, through the control API of another endpoint, or with Server.EndOutages.
type Outage struct {
	Kind OutageKind `json:"kind"`
	// Endpoint is the affected host:port; empty means all endpoints.
	Endpoint string `json:"endpoint,omitempty"`
	// ForMS is the duration in milliseconds; 0 means no limit.
	ForMS int `json:"for_ms,omitempty"`
}

// outages tracks the endpoints and their current outages.
type outages struct {
	mu        sync.Mutex
	endpoints []*endpoint                 // guarded by mu
	active    map[*endpoint]*activeOutage // guarded by mu
}

// An activeOutage is the current outage of one endpoint.
type activeOutage struct {
	Outage
	over  chan struct{} // closed when the outage ends
	timer *time.Timer   // nil if the outage has no time limit
}

// An endpoint is a net.Listener that can stop listening and resume on the same address.
// http.Server does not notice the interruption.
type endpoint struct {
	addr net.Addr

	mu     sync.Mutex
	back   *sync.Cond            // uses mu; signalled when the endpoint listens again or is closed
	ln     net.Listener          // guarded by mu; nil while not listening
	closed bool                  // guarded by mu
	conns  map[net.Conn]struct{} // guarded by mu; open connections
}

func newEndpoint(ln net.Listener) *endpoint {
	e := &endpoint{addr: ln.Addr(), ln: ln, conns: map[net.Conn]struct{}{}}
	e.back = sync.NewCond(&e.mu)
	return e
}

// Accept waits for a connection. It keeps waiting while the endpoint is down.
func (e *endpoint) Accept() (net.Conn, error) {
	for {
		e.mu.Lock()
		for e.ln == nil && !e.closed {
			e.back.Wait()
		}
		ln := e.ln
		e.mu.Unlock()
		if ln == nil {
			return nil, net.ErrClosed
		}
		conn, err := ln.Accept()
		switch here := e.admit(ln, conn, err == nil); {
		case here && err == nil:
			return &endpointConn{conn, e}, nil
		case here:
			return nil, err
		}
	}
}

// admit reports whether ln is still the current listener. If so, it tracks the accepted
// connection. Otherwise it closes the connection.
func (e *endpoint) admit(ln net.Listener, conn net.Conn, connected bool) bool {
	e.mu.Lock()
	defer e.mu.Unlock()
	here := e.ln == ln
	switch {
	case connected && here:
		e.conns[conn] = struct{}{}
	case connected:
		_ = conn.Close()
	}
	return here
}

// Close closes the endpoint permanently.
func (e *endpoint) Close() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	e.closed = true
	e.back.Broadcast()
	if e.ln == nil {
		return nil
	}
	err := e.ln.Close()
	e.ln = nil
	return err
}

// Addr returns the endpoint's address, even during an outage.
func (e *endpoint) Addr() net.Addr { return e.addr }

// stopListening closes the listener and all connections.
func (e *endpoint) stopListening() {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.ln != nil {
		_ = e.ln.Close()
		e.ln = nil
	}
	for conn := range e.conns {
		_ = conn.Close()
	}
}

// resumeListening listens on the same address again.
func (e *endpoint) resumeListening() error {
	e.mu.Lock()
	defer e.mu.Unlock()
	if e.closed || e.ln != nil {
		return nil
	}
	ln, err := net.Listen(e.addr.Network(), e.addr.String())
	if err != nil {
		return fmt.Errorf("listen again: %w", err)
	}
	e.ln = ln
	e.back.Broadcast()
	return nil
}

// An endpointConn is a connection that its endpoint tracks.
type endpointConn struct {
	net.Conn
	of *endpoint
}

// Close closes the connection.
func (c *endpointConn) Close() error {
	c.of.mu.Lock()
	delete(c.of.conns, c.Conn)
	c.of.mu.Unlock()
	return c.Conn.Close()
}

// add wraps ln in an endpoint and registers it.
func (o *outages) add(ln net.Listener) *endpoint {
	e := newEndpoint(ln)
	o.mu.Lock()
	defer o.mu.Unlock()
	o.endpoints = append(o.endpoints, e)
	return e
}

// The method "of" returns the current outage of e, or nil.
func (o *outages) of(e *endpoint) *activeOutage {
	o.mu.Lock()
	defer o.mu.Unlock()
	return o.active[e]
}

// check validates an outage and returns the affected endpoints. The caller holds mu.
func (o *outages) check(out Outage) (list []*endpoint, err error) {
	for _, e := range o.endpoints {
		if out.Endpoint == "" || e.addr.String() == out.Endpoint {
			list = append(list, e)
		}
	}
	switch {
	case !slices.Contains([]OutageKind{OutageRefuse, OutageBlackHole, OutageError500, OutageHTML502, OutageEmpty503}, out.Kind):
		return nil, fmt.Errorf("unknown kind of outage %q", out.Kind)
	case out.ForMS < 0:
		return nil, errors.New("for_ms is negative")
	case len(list) == 0:
		return nil, fmt.Errorf("no endpoint %q", out.Endpoint)
	}
	return list, nil
}

// begin starts an outage. It replaces any current outage of the affected endpoints.
func (o *outages) begin(out Outage, failed func(error)) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	list, err := o.check(out)
	if err != nil {
		return err
	}
	for _, e := range list {
		if err := o.end(e); err != nil {
			return err
		}
		a := &activeOutage{Outage: out, over: make(chan struct{})}
		a.Endpoint = e.addr.String()
		if out.Kind == OutageRefuse {
			e.stopListening()
		}
		if out.ForMS > 0 {
			a.timer = time.AfterFunc(time.Duration(out.ForMS)*time.Millisecond, func() { o.expire(e, a, failed) })
		}
		if o.active == nil {
			o.active = map[*endpoint]*activeOutage{}
		}
		o.active[e] = a
	}
	return nil
}

// expire ends the given outage, unless it has already ended or been replaced.
func (o *outages) expire(e *endpoint, a *activeOutage, failed func(error)) {
	o.mu.Lock()
	defer o.mu.Unlock()
	if o.active[e] == a {
		if err := o.end(e); err != nil {
			failed(err)
		}
	}
}

func (o *outages) endAll() error {
	o.mu.Lock()
	defer o.mu.Unlock()
	var errs []error
	for _, e := range o.endpoints {
		errs = append(errs, o.end(e))
	}
	return errors.Join(errs...)
}

// end ends the outage of e, if any. The caller holds mu.
func (o *outages) end(e *endpoint) error {
	a := o.active[e]
	if a == nil {
		return nil
	}
	delete(o.active, e)
	if a.timer != nil {
		a.timer.Stop()
	}
	close(a.over)
	return e.resumeListening()
}

// list returns the current outages in the order of the endpoints.
func (o *outages) list() []Outage {
	o.mu.Lock()
	defer o.mu.Unlock()
	out := []Outage{}
	for _, e := range o.endpoints {
		if a := o.active[e]; a != nil {
			out = append(out, a.Outage)
		}
	}
	return out
}

// replace ends all outages and starts the listed ones, for a request to the control API. It
// calls answered() to send the response to that request. An OutageRefuse starts only
// afterwards, because it could close the request's connection.
func (o *outages) replace(list []Outage, failed func(error), answered func()) error {
	o.mu.Lock()
	for _, out := range list {
		if _, err := o.check(out); err != nil {
			o.mu.Unlock()
			return err
		}
	}
	o.mu.Unlock()
	if err := o.endAll(); err != nil {
		return err
	}
	begin := func(refuse bool) (errs error) {
		for _, out := range list {
			if (out.Kind == OutageRefuse) == refuse {
				errs = errors.Join(errs, o.begin(out, failed))
			}
		}
		return errs
	}
	if err := begin(false); err != nil {
		return err
	}
	answered()
	if err := begin(true); err != nil {
		failed(err)
	}
	return nil
}

// BeginOutage takes one or all endpoints down. Call it while Run is running.
func (s *Server) BeginOutage(out Outage) error {
	return s.outages.begin(out, s.outageFailed)
}

func (s *Server) outageFailed(err error) {
	s.cfg.Log.Error("cannot start or end an outage", "err", err)
}

// EndOutages ends all outages.
func (s *Server) EndOutages() error { return s.outages.endAll() }

// Outages returns the current outages.
func (s *Server) Outages() []Outage { return s.outages.list() }

// serveOutage answers a call to an endpoint that is down.
func (s *Server) serveOutage(w http.ResponseWriter, r *http.Request, a *activeOutage) {
	s.counters.answer("other", "outage_"+string(a.Kind))
	switch a.Kind {
	case OutageError500:
		bad := gatewayError(http.StatusInternalServerError, "InternalError", "The request processing has failed due to some unknown error.")
		id := s.ids.request()
		out := bad.answer(id)
		out.setHeader(w.Header(), id)
		w.WriteHeader(out.status)
		_, _ = w.Write(out.body)
	case OutageHTML502:
		sendHTML(w, http.StatusBadGateway, htmlError)
	case OutageEmpty503:
		w.WriteHeader(http.StatusServiceUnavailable)
	default: // OutageBlackHole, or a call that arrived just before OutageRefuse began
		if a.Kind == OutageBlackHole {
			select {
			case <-a.over:
			case <-r.Context().Done():
			case <-s.calls.stop:
			}
		}
		closeConn(w)
	}
}
