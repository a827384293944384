package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"smppbridge/smpp"
)

// These limits apply at the start and the end of a load test. Both timeouts are capped at the
// value of --patience.
const (
	interruptTimeout = 2 * time.Second // how long to wait for responses after an interrupt
	unbindTimeout    = 3 * time.Second
	maxParallelDials = 32 // protects the server's listen backlog from overflowing
)

// fleetOptions holds the settings of one load test.
type fleetOptions struct {
	addr       string
	tls        tlsOptions
	systemID   string
	password   string
	version    byte // interface_version; 0 means SMPP 3.4
	pair       bool // replaces each transceiver with a transmitter and a receiver
	binds      int
	window     int
	first      int64
	schedule   schedule
	message    messageOptions
	reconnect  bool
	resubmit   bool          // sends unanswered submits again after a reconnect
	backoff    time.Duration // initial wait before a reconnect; 0 means defaultBackoff
	timeout    time.Duration // maximum time without any response from the server (--patience)
	receipts   time.Duration // how long to wait for receipts at the end; 0 means no wait
	expect     states        // expected final states
	strict     bool          // fails the load test on any wrong receipt
	series     bool          // records statistics for each second
	hold       bool          // keeps the sessions bound without submitting (--idle)
	progressTo io.Writer     // output for the "bound N sessions" line of --idle
}

// These defaults replace zero values in fleetOptions.
const (
	defaultVersion = 0x34 // SMPP 3.4, 5.2.4
	defaultBackoff = 100 * time.Millisecond
)

// A fleet holds all SMPP sessions of one load test.
type fleet struct {
	opts  fleetOptions
	run   *run
	binds []*bind
	over  chan struct{} // closed when all sessions have ended
}

// load binds all sessions, sends the messages and returns the results. If ctx is cancelled, it
// stops early and returns the results so far. It returns an error only if the load test could
// not start.
func load(ctx context.Context, o fleetOptions) (*summary, error) {
	f, err := newFleet(o)
	if err != nil {
		return nil, err
	}
	start := time.Now()
	f.run.clock = func() time.Duration { return time.Since(start) }
	if err := f.dial(ctx); err != nil {
		return nil, err
	}
	bound := time.Since(start)
	// Restart the clock to exclude the time spent on binding. This is safe, because no other
	// goroutine reads the clock yet.
	start = time.Now()
	cpu := cpuTime()
	reconnectCtx, cancel := context.WithCancel(ctx)
	defer cancel()
	var wg sync.WaitGroup
	for _, b := range f.binds {
		b.start(reconnectCtx, &wg)
	}
	go func() { wg.Wait(); close(f.over) }()
	var waited bool
	if o.hold {
		f.stayIdle(ctx, bound)
	} else {
		waited = f.wait(ctx)
	}
	cpu = cpuTime() - cpu
	cancel()
	f.unbindAll()
	<-f.over
	return f.summary(waited, cpu), nil
}

// newFleet validates o and creates the state that the binds share.
func newFleet(o fleetOptions) (*fleet, error) {
	o.schedule.binds = int64(o.binds)
	if o.version == 0 {
		o.version = defaultVersion
	}
	if o.backoff == 0 {
		o.backoff = defaultBackoff
	}
	t, err := newTexts(o.message, o.first)
	if err != nil {
		return nil, err
	}
	d, err := newDialer(o.addr, o.tls)
	if err != nil {
		return nil, err
	}
	var c *receiptChecker
	if o.message.registered {
		c = newChecks(t, o.expect)
	}
	var s *series
	if o.series {
		s = newSeries()
	}
	r := &run{
		dialer: d, texts: t, schedule: o.schedule, window: o.window, ledger: newLedger(c, s),
		reconnect: o.reconnect, resubmit: o.resubmit, backoff: o.backoff,
		request: smpp.Bind{SystemID: o.systemID, Password: o.password, InterfaceVersion: o.version},
	}
	if err := r.request.Check(); err != nil {
		return nil, err
	}
	return &fleet{opts: o, run: r, over: make(chan struct{})}, nil
}

// A role describes how a session binds and which messages it submits.
type role struct {
	kind      smpp.BindType
	bindIndex int64 // index among the submitting sessions, or -1 for other sessions
}

// roles returns the role of each session, in the order in which the sessions connect. Receivers
// connect first, so that they are ready for the first receipt.
func (f *fleet) roles() []role {
	var all []role
	kind := smpp.Transceiver
	if f.opts.pair {
		kind = smpp.Transmitter
		for range f.opts.binds {
			all = append(all, role{smpp.Receiver, -1})
		}
	}
	for i := range f.opts.binds {
		if f.opts.hold {
			i = -1
		}
		all = append(all, role{kind, int64(i)})
	}
	return all
}

// dial connects and binds all sessions. If any session fails, dial closes all other sessions.
func (f *fleet) dial(ctx context.Context) error {
	roles := f.roles()
	f.binds = make([]*bind, len(roles))
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(maxParallelDials)
	for i, r := range roles {
		g.Go(func() (err error) {
			if f.binds[i], err = dial(ctx, f.run, r.kind, r.bindIndex, i); err != nil {
				return fmt.Errorf("bind %d of %d to %s: %w", i+1, len(roles), f.run.dialer.addrs[i%len(f.run.dialer.addrs)], err)
			}
			return nil
		})
	}
	err := g.Wait()
	if err == nil {
		return nil
	}
	for _, b := range f.binds {
		if b != nil {
			// No lock is needed, because the session's goroutines have not started.
			b.conn.Close()
		}
	}
	return err
}

// stayIdle keeps the sessions open without submitting. It returns when ctx is cancelled, --duration
// has passed, or all sessions are lost.
func (f *fleet) stayIdle(ctx context.Context, bound time.Duration) {
	fmt.Fprintf(f.opts.progressTo, "bound %d sessions in %.3f s\n", len(f.binds), bound.Seconds())
	if d := f.opts.schedule.duration; d > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, d)
		defer cancel()
	}
	select {
	case <-ctx.Done():
	case <-f.over:
	}
}

// wait waits for all responses and receipts. It returns false if the wait for receipts was
// skipped or interrupted.
func (f *fleet) wait(ctx context.Context) bool {
	err := f.awaitResponses(ctx)
	if err != nil {
		for _, b := range f.binds {
			b.stop()
		}
		within, cancel := context.WithTimeout(context.WithoutCancel(ctx), min(interruptTimeout, f.opts.timeout))
		defer cancel()
		// The error is ignored, because the summary reports unanswered submits.
		_ = f.awaitResponses(within)
		return false
	}
	if f.opts.receipts == 0 || !f.opts.message.registered {
		return false
	}
	ctx, cancel := context.WithTimeout(ctx, f.opts.receipts)
	defer cancel()
	select {
	case <-f.run.ledger.await():
		return true
	case <-f.over:
		return true // No session is left to receive receipts.
	case <-ctx.Done():
		return errors.Is(ctx.Err(), context.DeadlineExceeded)
	}
}

// errStalled reports that the server has stopped responding.
var errStalled = errors.New("no answer for too long")

// awaitResponses waits until all messages are submitted and answered. It gives up if the server stops
// responding.
func (f *fleet) awaitResponses(ctx context.Context) error {
	ticker := time.NewTicker(f.opts.timeout)
	defer ticker.Stop()
	last := f.run.ledger.responseCount()
	for _, b := range f.binds {
		for idle := false; !idle; {
			select {
			case <-b.idle:
				idle = true
			case <-ticker.C:
				now := f.run.ledger.responseCount()
				if now == last && f.anyWaiting() {
					return errStalled
				}
				last = now
			case <-ctx.Done():
				return ctx.Err()
			}
		}
	}
	return nil
}

// anyWaiting reports whether any session waits for a response or a reconnect.
func (f *fleet) anyWaiting() bool {
	for _, b := range f.binds {
		b.mu.Lock()
		waits := b.unanswered > 0 || b.reconnecting || b.gotUnbind
		b.mu.Unlock()
		if waits {
			return true
		}
	}
	return false
}

// unbindAll unbinds all sessions. If a session does not end before the timeout, unbindAll
// closes its connection.
func (f *fleet) unbindAll() {
	for _, b := range f.binds {
		b.unbind()
	}
	timeout := time.NewTimer(min(unbindTimeout, f.opts.timeout))
	defer timeout.Stop()
	for _, b := range f.binds {
		select {
		case <-b.ended:
		case <-timeout.C:
			timeout.Reset(0) // Do not wait for the remaining sessions either.
			b.close()
		}
	}
}
