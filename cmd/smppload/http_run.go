package main

import (
	"context"
	"fmt"
	"net/http"
	"strconv"
	"sync"
	"time"
)

// An httpRun is one load test of the HTTP API. Each connection has its own goroutine, which
// takes messages from the channel "due" and submits them. The load test ends if any connection
// breaks.
type httpRun struct {
	start time.Time
	due   chan dueMessage
	timed bool // true if messages have fixed send times (--rate)

	mu            sync.Mutex     // guards the fields below
	statuses      map[int]uint64 // number of responses by HTTP status
	latency, late histogram
	lastOK, gap   time.Duration
	broken        []error // one error for each broken connection
}

// A dueMessage is a message's number and its intended send time.
type dueMessage struct {
	n  int64
	at time.Duration
}

// loadHTTP opens the connections, sends the messages and returns the results.
func loadHTTP(ctx context.Context, o *httpOptions, d *dialer) (*summary, error) {
	conns := make([]*httpConn, o.connections)
	for i := range conns {
		addr := d.addrs[i%len(d.addrs)]
		dialing, cancel := context.WithTimeout(ctx, o.timeout)
		conn, err := d.dial(dialing, i)
		cancel()
		if err != nil {
			return nil, err
		}
		defer conn.Close()
		conns[i] = newHTTPConn(conn, addr, o)
		if err := conns[i].logIn(); err != nil {
			return nil, fmt.Errorf("connection %d of %d to %s: %w", i+1, len(conns), addr, err)
		}
	}
	cpu := cpuTime()
	s := sendAll(ctx, conns, o.schedule)
	s.CPU = float64((cpuTime() - cpu).Microseconds()) / float64(max(s.Submitted, 1))
	s.Config = config{
		HTTP: true, Addr: o.addr, TLS: d.tls != nil, SystemID: o.systemID,
		Duration: o.schedule.duration.Seconds(), Limit: o.schedule.messages, Texts: 1,
	}
	return s, nil
}

// sendAll sends the scheduled messages and waits for their responses.
func sendAll(ctx context.Context, conns []*httpConn, times schedule) *summary {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	r := &httpRun{start: time.Now(), due: make(chan dueMessage), timed: times.timed(), statuses: make(map[int]uint64)}
	var wg sync.WaitGroup
	for _, c := range conns {
		wg.Go(func() {
			defer cancel()
			r.serve(c)
		})
	}
	r.pace(ctx, times)
	wg.Wait()
	s := r.summary()
	s.Binds, s.Window, s.Rate = len(conns), 1, times.rate
	return s
}

// pace waits until each message's send time, and then passes the message to the next free
// connection.
func (r *httpRun) pace(ctx context.Context, times schedule) {
	defer close(r.due)
	for n := int64(0); ctx.Err() == nil; n++ {
		now := time.Since(r.start)
		at, ok := times.at(n, now)
		if !ok {
			return
		}
		// The sleep can ignore ctx. It lasts at most one second, because --rate is at least 1.
		time.Sleep(at - now)
		select {
		case r.due <- dueMessage{n, at}:
		case <-ctx.Done():
		}
	}
}

// serve sends messages until the run ends or the connection breaks.
func (r *httpRun) serve(c *httpConn) {
	for m := range r.due {
		written := time.Since(r.start)
		if !r.timed {
			m.at = written
		}
		status, err := c.send(m.n)
		r.record(m, written, status, err)
		if err != nil {
			return
		}
	}
}

// record counts the result of one request.
func (r *httpRun) record(m dueMessage, written time.Duration, status int, err error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if err != nil {
		r.broken = append(r.broken, err)
		return
	}
	now := time.Since(r.start)
	r.statuses[status]++
	r.latency.add(now - m.at)
	r.late.add(written - m.at)
	if status == http.StatusOK {
		r.gap, r.lastOK = max(r.gap, now-r.lastOK), now
	}
}

// summary computes the results. Call it only after all goroutines of the load test have ended.
func (r *httpRun) summary() *summary {
	ok, unanswered := r.statuses[http.StatusOK], uint64(len(r.broken))
	s := &summary{
		Messages: r.latency.count + unanswered, Submitted: r.latency.count + unanswered,
		Seconds: r.lastOK.Seconds(), OK: ok, OKRate: perSecond(ok, r.lastOK), Gap: ms(r.gap),
		Unanswered: unanswered, SessionsLost: len(r.broken), Broken: len(r.broken),
		Statuses: make(map[string]uint64),
	}
	s.setLatencies(&r.latency, &r.late)
	for status, n := range r.statuses {
		s.Statuses["HTTP_"+strconv.Itoa(status)] = n
	}
	if len(r.broken) > 0 {
		s.LostBecause = r.broken[0].Error()
	}
	return s
}
