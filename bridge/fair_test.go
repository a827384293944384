package bridge

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestSlowRouteHoldsUpNobody checks that a backlog on a slow route does not delay a message on
// another route.
func TestSlowRouteHoldsUpNobody(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.bind("slow", smpp.Transmitter).submits("知hello", 600)
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		pass(10 * time.Second)
		n := e.accepted("知hello")
		pass(100 * time.Millisecond)
		if st := r.status(n); st.State != store.StateSent {
			t.Errorf("message state while another route has a backlog = %v, want sent", st.State)
		}
		if got := r.callsOn("slow"); got < 18 || got > 22 {
			t.Errorf("%d calls on the slow route in 10 s, want about 20", got)
		}
	})
}

// TestFullRouteHoldsUpNobody checks that a route whose workers are all busy does not delay
// other routes.
func TestFullRouteHoldsUpNobody(t *testing.T) {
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
			t.Errorf("message state while another route is full = %v, want sent", st.State)
		}
		answer()
		pass(10 * time.Second)
		if got := r.callsOn("one"); got != 300 {
			t.Errorf("calls after the route was unblocked = %d, want 300", got)
		}
	})
}

// TestAccountsTakeTurns checks that one account's backlog does not delay another account on the
// same route.
func TestAccountsTakeTurns(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(c provider.Call) provider.Answer { time.Sleep(100 * time.Millisecond); return goesWell(c) }
		r.bind("one", smpp.Transmitter).submits("知hello", 300)
		e := r.bind("other", smpp.Transmitter)
		r.Resume()
		pass(5 * time.Second)
		numbers := e.submits("知hello", 5)
		pass(1100 * time.Millisecond) // time for eleven calls, which alternate between the accounts
		for _, n := range numbers {
			if st := r.status(n); st.State == store.StateAccepted {
				t.Errorf("message %s waits behind another account's backlog", n)
			}
		}
	})
}

// TestMixedWays gives an account 3,000 messages for a route that is down. They do not delay the
// account's messages on other routes, and are sent when the route recovers.
func TestMixedWays(t *testing.T) {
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
				t.Errorf("state of a message for another route = %v, want sent", st.State)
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
			t.Errorf("messages sent after the route recovered = %d, want %d", sent, n)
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
			t.Errorf("urgent calls among the first 24 = %d, total calls = %d; want at least 19 and 120; order: %s", got, len(order), order)
		}
	})
}

// TestNoRoundWithoutAReason checks that the dispatcher does not run in a busy loop while
// messages cannot be sent.
func TestNoRoundWithoutAReason(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		release, _ := r.gate()
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "one" {
				<-release
			}
			return unreachable
		}
		r.bind("one", smpp.Transmitter).submits("知hello", 50)  // These messages wait because all workers of their route are busy.
		r.bind("main", smpp.Transmitter).submits("知hello", 50) // These wait because the circuit breaker is open.
		r.bind("slow", smpp.Transmitter).submits("推hello", 50) // These wait for the rate limit or for the permitted sending hours.
		r.Resume()
		pass(20 * time.Second)
		before := r.metric("dispatch_rounds_total")
		pass(20 * time.Second)
		// A round is one pass of the dispatcher's loop. The limit allows one round per second,
		// plus the rounds that calls, probes and retries cause.
		if got := r.metric("dispatch_rounds_total") - before; got > 20*12 {
			t.Errorf("dispatch rounds in 20 s = %v, want at most 240", got)
		}
	})
}
