package dispatch

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Routes a1 and a2 share a provider account, so an account error normally opens both circuit
// breakers. Here the breaker of a2 becomes half-open after the failing calls began. Their
// errors are out of date for a2, and must not open its breaker again.
func TestOldAccountFault(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.accept("main", "知hello", circuitFailures)
		r.current.Load().Routes["a1"].Workers = circuitFailures
		calls := r.planRound(64).calls
		pass(time.Second)
		other := r.trip("a2")
		other.tryHalfOpen(other.until)
		for _, c := range calls {
			r.routes.learn(c, &provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH"})
		}
		if a1 := r.routes.states["a1"].circuit.state; a1 != circuitOpen || other.state != circuitHalfOpen {
			t.Errorf("circuit of a1 = %v, circuit of a2 = %v; want open and half-open", a1, other.state)
		}
	})
}
