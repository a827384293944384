package dispatch

import (
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// The answer to a call does not affect a circuit that has changed since the call began.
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
