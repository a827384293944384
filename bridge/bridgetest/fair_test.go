package bridgetest

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestSlowRouteDelaysNoOtherRoute checks that a backlog on a slow route does not delay a message on
// another route.
func TestSlowRouteDelaysNoOtherRoute(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.bind("slow", smpp.Transmitter).submits("知hello", 600)
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		pass(10 * time.Second)
		n := e.accepted("知hello")
		pass(100 * time.Millisecond)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("message state = %v, want sent despite the backlog on another route", st.State)
		}
		if got := r.callsOn("slow"); got < 18 || got > 22 {
			t.Errorf("%d calls on the slow route in 10 s, want about 20", got)
		}
	})
}

// TestFullRouteDelaysNoOtherRoute keeps all workers of one route busy. Messages on other routes
// must not be delayed.
func TestFullRouteDelaysNoOtherRoute(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		answered, answer := r.gate()
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "one" {
				<-answered
			}
			return goesWell(c)
		}
		r.bind("one", smpp.Transmitter).submits("知hello", 300)
		r.Resume()
		pass(time.Second)
		n := r.bind("any", smpp.Transmitter).accepted("知hello")
		pass(100 * time.Millisecond)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("message state = %v, want sent although another route is full", st.State)
		}
		answer()
		pass(10 * time.Second)
		if got := r.callsOn("one"); got != 300 {
			t.Errorf("got %d API calls after the route was unblocked, want 300", got)
		}
	})
}

// In TestAccountsTakeTurns, two ESME accounts share a route. The backlog of one account must
// not delay the other account.
func TestAccountsTakeTurns(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(c provider.Call) provider.Answer { time.Sleep(100 * time.Millisecond); return goesWell(c) }
		r.bind("one", smpp.Transmitter).submits("知hello", 300)
		e := r.bind("other", smpp.Transmitter)
		r.Resume()
		pass(5 * time.Second)
		numbers := e.submits("知hello", 5)
		pass(1100 * time.Millisecond) // time for eleven API calls, alternating between the accounts
		for _, n := range numbers {
			if st := r.status(n); st.State == store.StateAccepted {
				t.Errorf("message %s waits behind another account's backlog", n)
			}
		}
	})
}

// In TestBacklogOfAFailedRouteDelaysNoOtherRoute, an ESME submits 3,000 messages for a route
// that is down. This backlog must not delay the same ESME's messages on other routes. The
// backlog is sent when the route recovers.
func TestBacklogOfAFailedRouteDelaysNoOtherRoute(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inWays(t, func(t *testing.T, r *rig) {
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "part" && down.Load() {
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("mixed", smpp.Transmitter)
		const n = 3000
		e.submits("知hello", n)
		r.Resume()
		pass(3 * time.Second)
		if got := r.circuitOf("part"); got != "open" {
			t.Fatalf("circuit of the failing route = %s, want open", got)
		}
		for range 5 {
			m := e.accepted("批hello")
			pass(200 * time.Millisecond)
			if st := r.status(m); st.State != store.StateSent {
				t.Errorf("a message for another route has the state %v, want sent", st.State)
			}
		}
		down.Store(false)
		pass(30 * time.Second)
		sent := 0
		for i := range n {
			if r.status(store.Number(i+1)).State == store.StateSent {
				sent++
			}
		}
		if sent != n {
			t.Errorf("%d messages were sent after the route recovered, want %d", sent, n)
		}
	})
}

// TestLanesTakeTurnsAcrossAccounts checks that urgent messages are sent before another
// account's backlog.
func TestLanesTakeTurnsAcrossAccounts(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.bind("one", smpp.Transmitter).submits("知hello", 100)
		r.bind("other", smpp.Transmitter).submits("码4711", 20)
		r.Resume()
		pass(10 * time.Second)
		order := r.order(func(c provider.Call) string { return c.Template[4:] })
		if got := strings.Count(order[:24], "1"); len(order) != 120 || got < 19 {
			t.Errorf("%d of the first 24 API calls were urgent, want at least 19; got %d calls in total, want 120; order: %s", got, len(order), order)
		}
	})
}

// TestBlockedMessagesCauseNoBusyLoop checks that the dispatcher does not run in a busy loop while
// messages cannot be sent.
func TestBlockedMessagesCauseNoBusyLoop(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		release, _ := r.gate()
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "one" {
				<-release
			}
			return unreachable
		}
		r.bind("one", smpp.Transmitter).submits("知hello", 50)  // blocked by busy workers
		r.bind("main", smpp.Transmitter).submits("知hello", 50) // blocked by an open circuit breaker
		r.bind("slow", smpp.Transmitter).submits("推hello", 50) // blocked by the rate limit or the sending hours
		r.Resume()
		pass(20 * time.Second)
		before := r.metric("dispatch_rounds_total")
		pass(20 * time.Second)
		// A round is one pass of the dispatcher's loop. Expect one round per second, plus extra
		// rounds for API calls, probes and retries.
		if got := r.metric("dispatch_rounds_total") - before; got > 20*12 {
			t.Errorf("dispatch rounds in 20 s = %v, want at most 240", got)
		}
	})
}
