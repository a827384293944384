package main

import (
	"sync/atomic"
	"testing"
	"time"
)

// A pausableClock replaces a node's wall clock, so that a test can stop time. During a pause,
// the rate limiters do not refill their token buckets.
type pausableClock struct {
	settableClock
	node   *system
	paused atomic.Pointer[time.Time] // nil while the clock runs
}

func startWithPausableClock(t *testing.T, change func(*options)) (*system, *pausableClock) {
	c := new(pausableClock)
	c.node = startSystem(t, change, func(o *options) { o.Now = c.now })
	t.Cleanup(c.resume)
	return c.node, c
}

func (c *pausableClock) now() time.Time {
	if at := c.paused.Load(); at != nil {
		return *at
	}
	return c.settableClock.now()
}

// pauseAfter advances the clock by d and pauses it.
func (c *pausableClock) pauseAfter(d time.Duration) {
	c.paused.Store(new(c.node.cluster.Now().Add(d).Round(0)))
}

func (c *pausableClock) resume() {
	c.set(time.Until(c.now()))
	c.paused.Store(nil)
}

// moved reports whether the node's time has advanced despite the pause. To the node, a long
// pause looks like a clock that was set back, so the node corrects its time. This can happen on
// a slow machine, and the test must then try again.
func (c *pausableClock) moved() bool { return c.node.cluster.Now().Sub(c.now()) > time.Millisecond }

func TestHTTPRateLimit(t *testing.T) {
	t.Parallel()
	s, clock := startWithPausableClock(t, devAccounts(t))
	var responses []smsResponse
	s.eventually("six requests complete while the node's time is paused", func() bool {
		clock.pauseAfter(time.Second)
		responses = sendConcurrently(6, plainSMS, newApplication(s, "slow"))
		return !clock.moved()
	})
	refused := 0
	for _, r := range responses {
		if r.status != 200 {
			want(t, "Retry-After", r.is(429, 88).header.Get("Retry-After"), "1")
			refused++
		}
	}
	want(t, "refused requests", refused, 1)
}

func TestHTTPRepeatCompletesAThrottledList(t *testing.T) {
	t.Parallel()
	s, clock := startWithPausableClock(t, devAccounts(t))
	app, body := newApplication(s, "slow"), "ref=private-1&content=private&phone="+phoneList(8)
	first := app.send(body).is(200, 0)
	want(t, "first response", first.summary(), "5 [{13700000005 88} {13700000006 88} {13700000007 88}]")
	clock.set(time.Second)
	second := app.send(body).is(200, 0)
	want(t, "second response", second.summary(), "8 []")
	want(t, "delivered SMS of the first request", app.awaitFinal(first.id()).Data.Delivered, 5)
	want(t, "delivered SMS of the second request", app.awaitFinal(second.id()).Data.Delivered, 3)
	want(t, "message id in the third response", app.send(body).id(), first.id())
	wantSMS(s, 8)
}
