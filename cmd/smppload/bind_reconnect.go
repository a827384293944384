package main

import (
	"cmp"
	"context"
	"math/rand/v2"
	"net"
	"slices"
	"time"
)

// maxBackoff is the longest wait before a reconnect, not counting jitter. The backoff is reset
// once a connection has stayed open for longer than maxBackoff.
const maxBackoff = 5 * time.Second

// A backoff computes the wait before a reconnect. The zero value is ready to use.
type backoff struct {
	wait  time.Duration
	since time.Duration // time from the test's start to the last successful reconnect
}

// next returns the delay before the next reconnect. The delay starts at "first" and doubles
// with each call. Jitter spreads the reconnects of different sessions over time.
func (r *backoff) next(first, now time.Duration) time.Duration {
	if r.wait == 0 || now-r.since > maxBackoff {
		r.wait = first
	} else {
		r.wait = min(2*r.wait, maxBackoff)
	}
	return r.wait/2 + rand.N(r.wait)
}

// breakLocked handles the failure of conn. Both the reader and the writer goroutine call it.
// After this client has sent unbind, a closed connection does not count as a failure.
func (b *bind) breakLocked(conn net.Conn, err error) {
	if conn != b.conn || b.reconnecting || b.phase == over {
		return // This failure was already handled.
	}
	conn.Close()
	if b.phase < unbinding {
		b.broken++
		if b.err == nil {
			b.err = err
		}
		b.run.ledger.recordDisconnect(b.batch.conn, b.run.clock())
	}
	if b.phase < unbinding && b.run.reconnect {
		b.reconnecting = true
		b.abandonLocked()
	} else {
		b.phase = over
	}
	b.signalDoneLocked()
	b.wakeLocked()
}

// abandonLocked handles the submits that had no response when the connection broke. It records
// their outcome as unknown. With --resubmit, it also queues them to be sent again.
func (b *bind) abandonLocked() {
	left := b.takeUnansweredLocked()
	keys := make([]submitKey, len(left))
	for i := range left {
		keys[i] = left[i].key
	}
	b.run.ledger.abandon(keys)
	b.replies = b.replies[:0]
	if b.run.resubmit {
		b.resubmits = append(left, b.resubmits...)
	}
}

// takeUnansweredLocked removes all unanswered requests from the ring buffer, and returns them
// in message order.
func (b *bind) takeUnansweredLocked() []request {
	var left []request
	for i := range b.ring {
		if b.ring[i].seq != 0 {
			left = append(left, b.ring[i])
			b.ring[i] = request{}
		}
	}
	b.unanswered = 0
	slices.SortFunc(left, func(x, y request) int { return cmp.Compare(x.key, y.key) })
	return left
}

// reconnectLocked tries to reconnect until it succeeds. It switches to the next server address
// after each failure. It returns false if ctx is cancelled or the load test ends.
func (b *bind) reconnectLocked(ctx context.Context) bool {
	for b.reconnecting && b.phase < unbinding && ctx.Err() == nil {
		if !b.pauseLocked(ctx, b.retry.next(b.run.backoff, b.run.clock())) {
			break
		}
		if err := b.connectLocked(ctx); err != nil {
			b.addrIndex++
			// This error is dropped. The test's summary shows only b.err, the error that first
			// broke the connection.
			continue
		}
		b.retry.since = b.run.clock()
		if b.phase >= unbinding {
			b.conn.Close() // The load test ended during the reconnect.
			break
		}
		b.reconnecting, b.gotUnbind = false, false
		b.reconnects++
		b.wakeLocked()
		return true
	}
	b.phase = over
	b.signalDoneLocked()
	b.wakeLocked()
	return false
}

// pauseLocked sleeps with the lock released. It returns false if ctx ends first.
func (b *bind) pauseLocked(ctx context.Context, wait time.Duration) bool {
	b.mu.Unlock()
	defer b.mu.Lock()
	timer := time.NewTimer(wait)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
