package dispatch

import (
	"testing"
	"time"
)

// Consecutive failures of API calls open a route's circuit breaker. The open period doubles
// each time the breaker reopens, up to a minute. The breaker closes after two successful trial
// calls (probes) in a row.
func TestCircuit(t *testing.T) {
	now := time.Date(2026, 11, 21, 8, 0, 0, 0, time.UTC)
	var c circuit
	for range 3 {
		for range circuitFailures - 1 {
			if c.failure(c.generation, now, "timeout") {
				t.Fatal("the circuit opened after too few consecutive failures")
			}
		}
		c.success(c.generation, now)
	}
	for i, want := range []time.Duration{5, 10, 20, 40, 60, 60} {
		want *= time.Second
		late := c.generation
		for range circuitFailures {
			c.failure(late, now, "timeout")
		}
		if c.state != circuitOpen || c.until.Sub(now) != want || c.code != "timeout" {
			t.Fatalf("cycle %d: state = %v, open period = %v, code = %q; want open, %v, timeout", i, c.state, c.until.Sub(now), c.code, want)
		}
		if c.success(late, now); c.state != circuitOpen {
			t.Fatal("an API call from before the circuit opened was able to close the circuit")
		}
		if c.tryHalfOpen(c.until.Add(-1)) || !c.tryHalfOpen(c.until) || !c.wantsProbe() {
			t.Fatal("the circuit did not become half-open exactly at the end of its open period")
		}
		now = c.until
	}
	if c.success(c.generation, now) || !c.success(c.generation, now) || !c.closed() {
		t.Fatalf("circuit is %v after two successful probes, want closed", c.state)
	}
	if c.trip(now, "keys"); c.until.Sub(now) != firstOpenPeriod {
		t.Errorf("next open period is %v, want %v", c.until.Sub(now), firstOpenPeriod)
	}
	c.tryHalfOpen(c.until)
	if c.noResult(c.generation, now); c.state != circuitOpen || c.openFor != firstOpenPeriod {
		t.Errorf("after a probe with an unknown outcome: state = %v, open period = %v; want open and an unchanged period", c.state, c.openFor)
	}
}
