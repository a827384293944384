package dispatch

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Routes a1 and a2 share a provider account. An error such as "insufficient balance" therefore
// normally opens the circuit breakers of both routes.
//
// In this test, API calls start on a1, and then the breaker of a2 becomes half-open. When those
// older calls fail, the breaker of a2 must stay half-open.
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
