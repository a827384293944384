package bridgetest

import (
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestOutageMovesTraffic makes the preferred route fail. New messages and retries must move to
// the next route immediately. After the preferred route has recovered, new messages must use it
// again.
func TestOutageMovesTraffic(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "a1" && down.Load() {
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		pass(time.Second)
		numbers := e.submits("知hello", 50)
		pass(500 * time.Millisecond)
		for _, n := range numbers {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("0.5 s after the outage began: state of message %s = %v, want sent", n, st.State)
			}
		}
		if a, b := r.circuitOf("a1"), r.callsOn("a1"); a != "open" || b > 12 {
			t.Errorf("the failing route got %d API calls, and its circuit breaker is %s; want at most 12 and open", b, a)
		}
		if got := r.callsOn("b1"); got != 0 {
			t.Errorf("got %d API calls on the lowest-priority route, want 0 while route a2 works", got)
		}
		down.Store(false)
		// Supply some messages, which the dispatcher uses to test whether route a1 works again.
		for range 6 {
			e.accepted("知hello")
			pass(2 * time.Second)
		}
		before := r.callsOn("a2")
		e.submits("知hello", 20)
		pass(time.Second)
		if a, moved := r.circuitOf("a1"), r.callsOn("a2")-before; a != "closed" || moved != 0 {
			t.Errorf("12 s after the outage, the circuit breaker of a1 is %s, and a2 got %d API calls; want closed and 0", a, moved)
		}
	})
}

// TestAccountFaultMovesToAnotherAccount covers an error that affects a whole Alibaba Cloud
// account. The message must not be retried on another route of that account.
func TestAccountFaultMovesToAnotherAccount(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(c provider.Call) provider.Answer {
			if strings.HasPrefix(c.Route, "a") {
				return provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045", Whole: true}
			}
			return goesWell(c)
		}
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		pass(time.Second)
		numbers := e.submits("知hello", 50)
		pass(500 * time.Millisecond)
		for _, n := range numbers {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("message %s has the state %v, want it sent through the other Alibaba Cloud account", n, st.State)
			}
		}
		if a1, a2 := r.callsOn("a1"), r.callsOn("a2"); a1 == 0 || a1 > 8 || a2 != 0 {
			t.Errorf("%d calls on route a1 and %d on a2, want 1 to 8 and 0", a1, a2)
		}
		for _, route := range []string{"a1", "a2"} {
			if got := r.circuitOf(route); got != "open" {
				t.Errorf("circuit of route %s = %s, want open", route, got)
			}
		}
		if got := r.circuitOf("b1"); got != "closed" {
			t.Errorf("the circuit breaker of route b1 is %s, want closed", got)
		}
	})
}

// If all routes fail, the dispatcher tries each route once for a message. It then waits before
// it tries again.
func TestHopsAreBounded(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer { return unreachable }
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		pass(time.Second)
		e.accepted("知hello")
		pass(500 * time.Millisecond)
		if got := r.order(func(c provider.Call) string { return c.Route }); got != "a1a2b1" {
			t.Errorf("within 0.5 s, the dispatcher tried the routes %s, want a1a2b1", got)
		}
	})
}

// The dispatcher tests a failed route by sending a real message, called a probe. If the route
// is still down, that message is delayed. The dispatcher must therefore prefer less urgent
// messages to one-time codes.
func TestProbePrefersLessUrgentMessages(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if down.Load() {
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("main", smpp.Transmitter)
		e.submits("知hello", 5)
		r.Resume()
		pass(time.Second)
		if got := r.circuitOf("a1"); got != "open" {
			t.Fatalf("after five errors the circuit is %s, want open", got)
		}
		e.submits("码4711", 20)
		e.submits("知hello", 20)
		for i := range 20 {
			e.accepted("批hello", to(100+i))
		}
		down.Store(false)
		before := len(r.api.called())
		pass(7 * time.Second)
		calls := r.api.called()[before:]
		if len(calls) < 2 {
			t.Fatalf("got %d API calls after the route recovered, want at least 2", len(calls))
		}
		for _, c := range calls[:2] {
			if c.Template != "SMS_3" || len(c.Recipients) != 1 {
				t.Errorf("probe: template = %s, recipients = %d; want SMS_3 and 1", c.Template, len(c.Recipients))
			}
		}
	})
}

// In this test, all messages are one-time codes. The dispatcher must eventually use one of them
// to probe the failed route.
func TestProbeUsesAOneTimeCodeAsLastResort(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if down.Load() && c.Route == "a1" {
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		e.submits("码4711", 5)
		pass(time.Second)
		down.Store(false)
		before := r.callsOn("a1")
		pass(5 * time.Second)
		e.accepted("码4711")
		pass(time.Second)
		if got := r.callsOn("a1") - before; got != 0 {
			t.Errorf("a one-time code was used as a probe at once, although another route works")
		}
		pass(10 * time.Second)
		for range 3 {
			e.accepted("码4711")
			pass(time.Second)
		}
		if got := r.circuitOf("a1"); got != "closed" {
			t.Errorf("the circuit breaker of a1 is still %s, want one-time codes to have closed it", got)
		}
	})
}

// Routes with the same priority must get API calls in proportion to their weights.
func TestWeights(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		e := r.bind("shared", smpp.Transmitter)
		r.Resume()
		for i := range 40 {
			e.accepted("知hello", to(i))
			pass(10 * time.Millisecond)
		}
		if one, two := r.callsOn("one"), r.callsOn("two"); one != 30 || two != 10 {
			t.Errorf("the two routes got %d and %d API calls, want 30 and 10", one, two)
		}
	})
}

// A throttling error from the provider halves a route's sending rate. Errors from concurrent
// API calls count as one error. Each second, the rate then rises by 10% of the route's qps
// setting.
func TestThrottling(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		var throttled atomic.Bool
		throttled.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if throttled.Load() {
				return provider.Answer{Kind: store.OutcomeRetry, Throttled: true, Code: "Throttling.User", Whole: true}
			}
			return goesWell(c)
		}
		e := r.bind("main", smpp.Transmitter)
		r.Resume()
		pass(time.Second)
		e.submits("知hello", 4)
		pass(10 * time.Millisecond)
		throttled.Store(false)
		rate := func() float64 {
			list, _ := r.Routes()
			return list[0].Rate
		}
		if got := rate(); got < 500 || got > 510 {
			t.Errorf("after four concurrent throttling errors, the rate is %v, want about 500", got)
		}
		pass(2 * time.Second)
		if got := rate(); got < 690 || got > 710 {
			t.Errorf("rate two seconds later = %v, want about 700", got)
		}
		pass(4 * time.Second)
		wantValue(t, "rate six seconds later", rate(), 1000)
		if got := r.circuitOf("a1"); got != "closed" {
			t.Errorf("circuit of a throttled route = %s, want closed", got)
		}
	})
}

// TestExpiredMessageKeepsItsLastError lets a message expire while it is being retried. The
// message must keep the error code of its last attempt.
func TestExpiredMessageKeepsItsLastError(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer { return unreachable }
		n := r.bind("main", smpp.Transmitter).accepted("知hello")
		r.Resume()
		pass(70 * time.Second)
		if st := r.status(n); st.Ending != store.EndExpired || st.Err != "097" {
			t.Errorf("Ending = %d, Err = %q; want expired and 097", st.Ending, st.Err)
		}
	})
}

// TestMessageExpiresWhileTheCircuitIsOpen checks that messages expire even while their route
// has no free worker.
func TestMessageExpiresWhileTheCircuitIsOpen(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		hang, _ := r.gate()
		r.api.send = func(c provider.Call) provider.Answer { <-hang; return goesWell(c) }
		numbers := r.bind("one", smpp.Transmitter).submits("知hello", 300)
		r.Resume()
		pass(70 * time.Second)
		// Sort the message numbers, because concurrent submits can be committed in any order.
		slices.Sort(numbers)
		// Skip the first message, whose API call occupies the only worker.
		for _, n := range numbers[1:] {
			if st := r.status(n); st.Ending != store.EndExpired || st.Err != policy.ErrCodeExpired {
				t.Fatalf("message %s: State = %v, Ending = %d, Err = %q; want final, expired and 117", n, st.State, st.Ending, st.Err)
			}
		}
	})
}

// TestHours submits a promotional SMS and an ordinary notice at night. Promotions may be sent
// only during certain hours, so the promotional SMS must wait until the morning.
func TestHours(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		night := r.node.Now().Truncate(24 * time.Hour).Add(24*time.Hour + 20*time.Hour) // 4:00 in UTC+8
		r.node.Ahead.Store(int64(time.Until(night)))
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		ad, notice := e.accepted("推hello"), e.accepted("知hello")
		pass(time.Second)
		if st := r.status(ad); st.State != store.StateAccepted {
			t.Errorf("at night, the promotion has the state %v, want accepted", st.State)
		}
		if st := r.status(notice); st.State != store.StateSent {
			t.Errorf("at night, the notice has the state %v, want sent", st.State)
		}
		r.jump(1, 4*time.Hour)
		if st := r.status(ad); st.State != store.StateSent {
			t.Errorf("in the morning, the promotion has the state %v, want sent", st.State)
		}
	})
}
