package upstream

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"strings"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/smpptext"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A Route describes a message centre that a Client binds to as a transceiver. Routes are
// compared with ==.
type Route struct {
	Name string
	// Account is the prefix for the centre's message_ids. Routes with the same Account can
	// receive each other's receipts.
	Account     string
	Endpoint    string // host[:port] (default port 2775, or 3550 with TLS)
	Credentials *Credentials
	QPS         int
	Timeout     time.Duration // timeout for a submit_sm_resp
	SMPP        configs.RouteSMPP
}

// These constants control the timing of binds.
const (
	bindTimeout      = 10 * time.Second // timeout for connecting, TLS and binding together
	minRebindBackoff = 500 * time.Millisecond
	maxRebindBackoff = time.Minute
	stableBindTime   = 10 * time.Second // a bind that lasts this long resets the backoff
)

// route is a Route with its connection state.
type route struct {
	Route
	c        *Client
	alphabet smpp.Alphabet
	// An incoming long message can split a character between two parts. tails holds the first
	// bytes of such characters. Only the reader goroutine uses it.
	tails map[partKey]string
	tried chan struct{} // closed when the first bind has succeeded or failed

	mu     sync.Mutex
	known  bool   // true after r.tried is closed (guarded by mu)
	link   *link  // the bound connection, or nil (guarded by mu)
	why    string // error code for submits while link is nil (guarded by mu)
	lastID uint8  // last concatenation reference (guarded by mu)
}

func (c *Client) newRoute(cfg Route) (*route, error) {
	alphabet, ok := smpptext.Alphabets[cfg.SMPP.Alphabet]
	switch {
	case !ok:
		return nil, fmt.Errorf("alphabet %q is not known", cfg.SMPP.Alphabet)
	case cfg.Credentials == nil:
		return nil, errors.New("no credentials for the message centre")
	case cfg.Endpoint == "" || cfg.QPS < 1 || cfg.Timeout <= 0:
		return nil, errors.New("endpoint, qps or timeout is missing")
	}
	return &route{Route: cfg, c: c, alphabet: alphabet, tried: make(chan struct{}), why: codeNotBound, lastID: uint8(rand.Uint32())}, nil
}

// run keeps the route bound until ctx ends.
func (r *route) run(ctx context.Context) {
	defer r.set(nil, codeCanceled)
	wait := minRebindBackoff
	for {
		lasted, err := r.session(ctx)
		if ctx.Err() != nil {
			return
		}
		if lasted >= stableBindTime {
			wait = minRebindBackoff
		}
		r.c.log.WarnContext(ctx, "upstream not bound", "route", r.Name, "retry_in", wait, "err", err)
		if !state.Sleep(ctx, wait-time.Duration(rand.Int64N(int64(wait)/4))) {
			return
		}
		wait = min(2*wait, maxRebindBackoff)
	}
}

// session runs one connection until it ends. It returns how long the route was bound.
func (r *route) session(ctx context.Context) (lasted time.Duration, err error) {
	l, err := r.bind(ctx)
	if err != nil {
		code, result := classifyBindError(err)
		if ctx.Err() == nil {
			r.c.metrics.bind(r.Name, result)
			r.set(nil, code)
		}
		return 0, err
	}
	r.c.metrics.bind(r.Name, bindDone)
	r.c.log.InfoContext(ctx, "upstream bound", "route", r.Name, "remote", l.conn.RemoteAddr().String(), "system_id", l.centre)
	r.set(l, "")
	since := time.Now()
	err = l.serve(ctx)
	r.set(nil, codeNotBound)
	return time.Since(since), err
}

// set stores the route's bound connection l. If l is nil, the argument "why" gives the cause as
// an error code.
func (r *route) set(l *link, why string) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.link, r.why = l, why
	if !r.known && why != codeCanceled {
		r.known = true
		close(r.tried)
	}
}

// acquireLink returns the route's connection and marks it as in use for one message. It waits
// for the result of the route's first bind, at most until the given deadline. If the route is
// not bound, acquireLink returns nil and an Answer that describes the failure.
func (r *route) acquireLink(ctx context.Context, before time.Time) (*link, provider.Answer) {
	select {
	case <-r.tried:
	default:
		waiting, cancel := context.WithDeadline(ctx, before)
		defer cancel()
		select {
		case <-r.tried:
		case <-waiting.Done():
		}
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.link != nil && r.link.use() {
		return r.link, provider.Answer{}
	}
	if ctx.Err() != nil {
		return nil, answers[codeCanceled]
	}
	a := answers[orNotBound(r.why)]
	if r.link != nil && r.link.isProbing() {
		a.Reconnector = probe{r.link} // Otherwise the circuit breaker's backoff would outlast the probe.
	}
	return nil, a
}

func orNotBound(why string) string {
	if why == "" { // the link exists, but is being probed or closed
		return codeNotBound
	}
	return why
}

// addr returns the endpoint with its port.
func (r *route) addr() string {
	if _, _, err := net.SplitHostPort(r.Endpoint); err == nil {
		return r.Endpoint
	}
	port := "2775"
	if r.SMPP.TLS {
		port = "3550"
	}
	return net.JoinHostPort(strings.Trim(r.Endpoint, "[]"), port)
}
