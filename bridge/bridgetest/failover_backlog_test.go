package bridgetest

import (
	"fmt"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestRetryWhileTheOtherRouteIsFull uses two routes. On the first route, half of the API calls
// fail. The second route has no free worker. Failed messages must be retried with a backoff.
// They must neither wait forever for the second route nor block later messages.
func TestRetryWhileTheOtherRouteIsFull(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	inWays(t, func(t *testing.T, r *rig) {
		hang, _ := r.gate()
		tries := make(map[string][]time.Time)
		calls := 0
		r.api.send = func(c provider.Call) provider.Answer {
			if c.Route == "two" {
				<-hang
				return goesWell(c)
			}
			r.api.mu.Lock()
			defer r.api.mu.Unlock()
			phone := c.Recipients[0].Phone
			list := append(tries[phone], time.Now())
			tries[phone] = list
			// The dispatcher may schedule a retry without backoff, expecting to use the second
			// route. So the test measures the time across three attempts instead of two.
			if n := len(list); n > 2 && list[n-1].Sub(list[n-3]) < outcome.FirstRetry/2 {
				t.Errorf("one message had three API calls within %v, want a longer backoff", list[n-1].Sub(list[n-3]))
			}
			if calls++; calls%2 == 0 {
				return goesWell(c)
			}
			return unreachable
		}
		numbers := r.bind("shared", smpp.Transmitter).submits("知hello", 1100)
		r.Resume()
		pass(40 * time.Second)
		sent := 0
		for _, n := range numbers {
			if r.status(n).State == store.StateSent {
				sent++
			}
		}
		// Allow 2% unsent messages: one API call hangs, and some messages are still waiting for
		// a retry.
		if sent < len(numbers)*49/50 {
			t.Errorf("sent %d of %d messages, want at least 98 percent", sent, len(numbers))
		}
		if got := r.metric("dispatch_rounds_total"); got > 20_000 {
			t.Errorf("dispatch rounds = %v, want at most 20,000", got)
		}
	})
}

// crowd returns waysPolicy with n additional accounts that use the given routes. It also adds
// the account "lone", whose only route is given by the argument of the same name.
func crowd(n int, routes, lone string) string {
	var doc strings.Builder
	doc.WriteString(waysPolicy)
	for i := range n {
		fmt.Fprintf(&doc, "  - {system_id: crowd%d, password_hash: \"HASH\", sign_name: 测试, routes: [%s]}\n", i, routes)
	}
	fmt.Fprintf(&doc, "  - {system_id: lone, password_hash: \"HASH\", sign_name: 测试, route: %s}\n", lone)
	return doc.String()
}

// The dispatcher tests a failed route by sending a waiting message as a probe. Here 50 accounts
// wait for a route that stays down. The account "lone" waits for a second route, which
// recovers. The dispatcher must find a message of "lone" to use as the probe. In the case
// "shared route", the 50 accounts list the second route too, but their messages cannot use it.
func TestProbeIsFoundAmongManyAccounts(t *testing.T) {
	for _, tt := range []struct{ name, routes, lone string }{
		{"separate routes", "rest", "b1"},
		{"shared route", "part, rest", "part"},
	} {
		t.Run(tt.name, func(t *testing.T) { probeInACrowd(t, crowd(50, tt.routes, tt.lone), tt.lone) })
	}
}

func probeInACrowd(t *testing.T, doc, route string) {
	t.Helper()
	inWays(t, func(t *testing.T, r *rig) {
		r.putPolicy(doc)
		pass(time.Second)
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if down.Load() || c.Route == "rest" {
				return unreachable
			}
			return goesWell(c)
		}
		lone := r.bind("lone", smpp.Transmitter)
		lone.submits("知hello", 5)
		r.Resume()
		pass(2 * time.Second) // by now, the calls of the account "lone" have failed
		for i := range 50 {
			r.bind(fmt.Sprintf("crowd%d", i), smpp.Transmitter).submits("批hello", 1)
		}
		down.Store(false)
		numbers := lone.submits("知hello", 5)
		pass(20 * time.Second)
		for _, n := range numbers {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("state of message %s = %v, want sent (circuit = %s)", n, st.State, r.circuitOf(route))
			}
		}
	})
}

// In TestProbeIsFoundBehindOthers, two routes fail and only one recovers. Three messages for
// the recovered route are queued behind 100 messages for the other route. The dispatcher must
// still find and send those three.
func TestProbeIsFoundBehindOthers(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		var down atomic.Bool
		down.Store(true)
		r.api.send = func(c provider.Call) provider.Answer {
			if down.Load() || c.Route == "part" {
				return unreachable
			}
			return goesWell(c)
		}
		r.putPolicy(strings.ReplaceAll(waysPolicy, "validity: 1m", "validity: 24h"))
		pass(time.Second)
		e := r.bind("mixed", smpp.Transmitter)
		e.submits("知hello", 100)
		numbers := e.submits("批hello", 3)
		r.Resume()
		pass(100 * time.Second)
		down.Store(false)
		pass(70 * time.Second)
		for _, n := range numbers {
			if st := r.status(n); st.State != store.StateSent {
				t.Errorf("state of message %s = %v, want sent (circuit = %s)", n, st.State, r.circuitOf("rest"))
			}
		}
	})
}

// In this test, the routes a1 and a2 share an Alibaba Cloud account. The circuit breaker of a1
// opens during a slow API call on that route. The call then fails with "balance too low". The
// message must be retried on another Alibaba Cloud account, not on a2. The circuit breaker of
// a2 must stay closed.
func TestLateAccountFaultMovesToAnotherAccount(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		late, answer := r.gate()
		r.api.send = func(c provider.Call) provider.Answer {
			switch phone := c.Recipients[0].Phone; {
			case c.Route == "a1" && phone == "13900000099":
				<-late
				return provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045", Whole: true}
			case c.Route == "a1" && phone != "13900000098":
				return unreachable
			}
			return goesWell(c)
		}
		e := r.bind("any", smpp.Transmitter)
		r.Resume()
		e.accepted("知hello", to(98)) // ends the caution of a1
		pass(time.Millisecond)
		n := e.accepted("知hello", to(99))
		pass(time.Millisecond)
		e.submits("知hello", 10)
		pass(time.Second)
		if got := r.circuitOf("a1"); got != "open" {
			t.Fatalf("circuit of a1 = %s, want open", got)
		}
		before := r.callsOn("a2")
		answer()
		pass(time.Second)
		if got := r.callsOn("a2") - before; got != 0 {
			t.Errorf("got %d new API calls on route a2, want 0", got)
		}
		if st := r.status(n); st.State != store.StateSent || r.circuitOf("a2") != "closed" {
			t.Errorf("message state = %v, circuit of a2 = %s; want sent and closed", st.State, r.circuitOf("a2"))
		}
	})
}
