package dispatch

import (
	"slices"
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

func TestAnyAnswerEndsASeriesOfFailures(t *testing.T) {
	for name, answer := range map[string]provider.Answer{
		"accepted":  {Kind: store.OutcomeAccepted},
		"rejected":  {Kind: store.OutcomeRejected},
		"throttled": {Kind: store.OutcomeRetry, Throttled: true},
	} {
		inRigWith(t, name, rigPolicy, func(t *testing.T, r *rig) {
			c := r.newCall(1)
			r.routes.learn(c, &noConnection)
			r.routes.learn(c, &answer)
			if got := r.stateOf("a1").circuit.failures; got != 0 {
				t.Errorf("failures in a row = %d, want 0", got)
			}
		})
	}
}

// A message with an exemption can use a half-open route beside the probe.
func TestOnlyTheProbeReopensACircuit(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.halfOpen("a1")
		r.routes.learn(r.newCall(1), &serverError)
		if got := r.stateOf("a1").circuit.state; got != circuitHalfOpen {
			t.Errorf("circuit = %v, want half-open", got)
		}
	})
}

// Any message of a batch may have caused its refusal.
func TestRefusedBatchDoesNotCountAgainstTheRoute(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.routes.learn(r.newCall(2), &noCredit)
		if got := r.stateOf("a1").refusals; len(got) > 0 {
			t.Errorf("refused phones = %v, want none", got)
		}
	})
}

func TestAccountFaultAffectsEachRouteOnce(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		if got := r.routes.affectedRoutes(r.newCall(1), &noCredit); !slices.Equal(got, []string{"a1", "a2"}) {
			t.Errorf("affected routes = %v, want a1 and a2", got)
		}
	})
}
