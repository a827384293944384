package httpcall

import (
	"context"
	"net/http"
	"slices"
	"sync"
	"time"

	"smppbridge/bridge/provider/fault"
)

const (
	// maxIdle is below the 5 s after which the quickest servers close a connection. Alibaba
	// Cloud's gateways forget one after about 10 s, and reset the next request on it.
	maxIdle = 4 * time.Second
	// maxAge makes busy connections follow an endpoint that has moved to another address.
	maxAge = time.Minute
	// renewAge is the age at which a connection's successor is begun, so that no call waits for it.
	renewAge = maxAge - connectTimeout
	// redialAfter is how long new requests rely on the attempts to connect that are under way.
	redialAfter = time.Second
)

// A conn is a connection that is ready for a request. Its fields belong to the request that has
// acquired it, and else to its pool.
type conn struct {
	http  *http.ClientConn
	guard *writeGuard

	made, idleSince time.Time
	used            bool // it has carried a request
	renewed         bool // its successor was begun
}

func anyConn(*conn) bool { return true }

func (c *conn) stale(now time.Time) bool {
	return Past(c.idleSince.Add(maxIdle), now) || Past(c.made.Add(maxAge), now)
}

// A pool holds the connections to one endpoint. A waiting request gets the first connection that is
// ready, whether it is new or another request has released it.
type pool struct {
	client *Client
	endpoint

	mu       sync.Mutex // guards the fields below
	idle     []*conn    // the newest is last
	busy     int        // acquired connections
	waiters  []*waiter  // the oldest is first
	attempts []*attempt // the oldest is first
	sweeping bool       // a timer will close stale connections
}

// A waiter is a request without a connection.
type waiter struct {
	done    chan struct{} // closed when the waiter has left pool.waiters
	conn    *conn
	failure *Failure // the last failure to connect during the wait
}

// acquire returns a connection, which the caller must release or drop. If none is ready in time,
// connecting goes on for the next request.
func (p *pool) acquire(ctx context.Context, wait time.Duration) (*conn, *Failure) {
	if ctx.Err() != nil {
		return nil, &Failure{Code: Unreachable, Detail: "no connection"}
	}
	p.mu.Lock()
	if c := p.takeIdleLocked(); c != nil {
		p.mu.Unlock()
		return c, nil
	}
	w := &waiter{done: make(chan struct{})}
	p.waiters = append(p.waiters, w)
	if n := len(p.attempts); n < len(p.waiters) || time.Since(p.attempts[n-1].began) > redialAfter {
		p.connectLocked()
	}
	p.mu.Unlock()

	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-w.done:
	case <-timer.C:
	case <-ctx.Done():
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if w.conn != nil {
		return w.conn, nil
	}
	if i := slices.Index(p.waiters, w); i >= 0 {
		p.waiters = slices.Delete(p.waiters, i, i+1)
	}
	f := Failure{Code: Unreachable, Detail: "no connection"}
	if w.failure != nil {
		f = *w.failure
	} else if len(p.attempts) > 0 {
		f = *p.attempts[0].failure(context.DeadlineExceeded)
	}
	f.pool = p
	return nil, &f
}

func (p *pool) takeIdleLocked() *conn {
	now := p.client.cfg.Now()
	for n := len(p.idle); n > 0; n-- {
		c := p.idle[n-1]
		p.idle = slices.Delete(p.idle, n-1, n)
		if p.takeLocked(c, now) {
			return c
		}
	}
	return nil
}

// takeLocked makes c busy. If c cannot be used any more, it closes c and returns false.
func (p *pool) takeLocked(c *conn, now time.Time) bool {
	if c.stale(now) || c.http.Reserve() != nil {
		_ = c.http.Close()
		return false
	}
	if !c.renewed && now.Sub(c.made) >= renewAge {
		c.renewed = true
		p.connectLocked()
	}
	p.busy++
	return true
}

// release returns a connection whose request was answered.
func (p *pool) release(c *conn) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy--
	c.idleSince = p.client.cfg.Now()
	if !p.offerLocked(c, c.idleSince) {
		p.replaceLocked()
	}
}

// drop closes a connection whose request has failed.
func (p *pool) drop(c *conn) {
	_ = c.http.Close()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy--
	p.replaceLocked()
}

// replaceLocked connects for the waiters that relied on a busy connection which has ended.
func (p *pool) replaceLocked() {
	for len(p.attempts) < len(p.waiters) {
		p.connectLocked()
	}
}

// offerLocked gives c to the oldest waiter, or keeps it. It returns false if c was of no use to
// that waiter.
func (p *pool) offerLocked(c *conn, now time.Time) bool {
	if len(p.waiters) == 0 {
		p.idle = append(p.idle, c)
		p.sweepLaterLocked()
		return true
	}
	if !p.takeLocked(c, now) {
		return false
	}
	p.waiters[0].conn = c
	p.wakeLocked()
	return true
}

func (p *pool) wakeLocked() {
	close(p.waiters[0].done)
	p.waiters = slices.Delete(p.waiters, 0, 1)
}

// connectLocked begins an attempt to connect. Its goroutine ends within Config.ConnectTimeout. The
// context is left to expire, so that a slow DNS lookup can still update the kept addresses.
func (p *pool) connectLocked() {
	ctx, cancel := context.WithTimeout(context.Background(), p.client.cfg.ConnectTimeout)
	a := &attempt{began: time.Now(), cancel: cancel, proxied: p.client.cfg.Proxy != nil}
	p.attempts = append(p.attempts, a)
	go func() {
		c, f := p.client.connect(ctx, a, p.endpoint)
		p.mu.Lock()
		defer p.mu.Unlock()
		p.finishLocked(a, c, f)
	}()
}

func (p *pool) finishLocked(a *attempt, c *conn, f *Failure) {
	i := slices.Index(p.attempts, a)
	if i < 0 { // stopConnecting has cancelled it
		if c != nil {
			_ = c.http.Close()
		}
		return
	}
	p.attempts = slices.Delete(p.attempts, i, i+1)
	if f == nil {
		if p.offerLocked(c, p.client.cfg.Now()) {
			return
		}
		f = &Failure{Code: Unreachable, Detail: "the new connection was closed", fault: fault.Refused}
	}
	for _, w := range p.waiters {
		w.failure = f
	}
	// A gateway may limit the number of connections. So the waiters stay while one is busy.
	for p.busy == 0 && len(p.waiters) > len(p.attempts) {
		p.wakeLocked()
	}
}

// stopConnecting cancels the attempts under way, unless a request waits for them.
func (p *pool) stopConnecting() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.waiters) > 0 {
		return
	}
	for _, a := range p.attempts {
		a.cancel()
	}
	p.attempts = nil
}

// sweepLaterLocked makes sure that idle connections are closed without another request.
func (p *pool) sweepLaterLocked() {
	if p.sweeping || len(p.idle) == 0 {
		return
	}
	p.sweeping = true
	time.AfterFunc(maxIdle/4, func() {
		now := p.client.cfg.Now()
		p.closeIdle(func(c *conn) bool { return c.stale(now) })
		p.mu.Lock()
		defer p.mu.Unlock()
		p.sweeping = false
		p.sweepLaterLocked()
	})
}

func (p *pool) closeIdle(selects func(*conn) bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.idle = slices.DeleteFunc(p.idle, func(c *conn) bool {
		if !selects(c) {
			return false
		}
		_ = c.http.Close()
		return true
	})
}

// Reconnect implements provider.Reconnector.
func (p *pool) Reconnect(ctx context.Context) (name string, ok bool) {
	c, f := p.acquire(ctx, p.client.cfg.ConnectTimeout)
	if f != nil {
		return f.fault, false
	}
	c.http.Release()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.busy--
	// Unlike release, this keeps the idle time, because nothing has crossed the connection.
	if !p.offerLocked(c, p.client.cfg.Now()) {
		p.replaceLocked()
	}
	return "", true
}
