package dispatch

import (
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/smpp"
)

// These tests join the probe of package upstream with the circuit breaker.

// withBackup holds the settings of the route "carrier", and a second route.
const withBackup = `qps: 50, timeout: 5s}
  - {name: spare, kind: smpp, endpoint: "127.0.0.1:2", credentials: carrier, qps: 50, priority: 1`

// dropsSubmits is an overloaded SMSC, which responds only to enquire_link, after the given delay.
func dropsSubmits(enquiry time.Duration) func(smpp.CommandID) time.Duration {
	return func(id smpp.CommandID) time.Duration {
		switch id {
		case smpp.SubmitSMID:
			return never
		case smpp.EnquireLinkID:
			return enquiry
		}
		return 0
	}
}

// frozenFor is an SMSC that responds to everything when the freeze ends.
func frozenFor(d time.Duration) func(smpp.CommandID) time.Duration {
	thaw := time.Now().Add(d)
	return func(smpp.CommandID) time.Duration { return max(time.Until(thaw), 0) }
}

// codes submits n codes, and waits after each one.
func (r *partsRig) codes(n int, every time.Duration) {
	for range n {
		r.code(1)
		pass(every)
	}
}

func (s *limitedSMSC) messages() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return len(s.handsets)
}

// wantSubmits checks how many phones' messages were written to each SMSC.
func (r *partsRig) wantSubmits(primary, backup int) {
	r.t.Helper()
	if got, want := [2]int{r.smsc.messages(), r.backup.messages()}, [2]int{primary, backup}; got != want {
		r.t.Errorf("the primary and the backup got %v messages, want %v", got, want)
	}
}

func (r *partsRig) wantCircuit(state circuitState, failures int) {
	r.t.Helper()
	routes := r.dispatcher.leading.Load().routes
	routes.mu.Lock()
	defer routes.mu.Unlock()
	if c := routes.states["carrier"].circuit; c.state != state || c.failures != failures {
		r.t.Errorf("the circuit is %v with %d failures, want %v with %d", c.state, c.failures, state, failures)
	}
}

func TestProbeHidesNoTimeouts(t *testing.T) {
	for _, enquiry := range []time.Duration{time.Second, 2 * time.Second, 3 * time.Second, 4 * time.Second} {
		for _, every := range []time.Duration{1300 * time.Millisecond, 2 * time.Second} {
			name := fmt.Sprintf("enquire_link takes %v, and a code comes every %v", enquiry, every)
			inPartsRig(t, name, withBackup, unlimited, func(t *testing.T, r *partsRig) {
				r.smsc.stallWith(dropsSubmits(enquiry))
				r.codes(20, every)
				pass(time.Minute)
				lost := min(r.smsc.messages(), circuitFailures+1) // One more may be the circuit's probe.
				r.wantSubmits(lost, 20-lost)
			})
		}
	}
}

func TestCircuitAfterASilence(t *testing.T) {
	inPartsRig(t, "a freeze leaves the circuit closed", withBackup, unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(frozenFor(20 * time.Second))
		r.codes(2, 7*time.Second)
		r.wantCircuit(circuitOpen, 1)
		pass(time.Minute)
		r.wantCircuit(circuitClosed, 0)
		r.wantSubmits(1, 1)
	})
	inPartsRig(t, "late responses close the circuit after five timeouts", withBackup, unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(frozenFor(20 * time.Second))
		r.codes(6, 1100*time.Millisecond)
		pass(time.Minute)
		r.wantCircuit(circuitClosed, 0)
		r.wantSubmits(5, 1)
	})
	for _, tt := range []struct {
		timeouts int
		state    circuitState
		failures int
	}{{4, circuitClosed, 4}, {5, circuitHalfOpen, 0}} {
		name := fmt.Sprint(tt.timeouts, " timeouts count, and the calls that are turned away do not")
		inPartsRig(t, name, withBackup, unlimited, func(t *testing.T, r *partsRig) {
			r.smsc.stallWith(dropsSubmits(20 * time.Second))
			r.codes(1, 4*time.Second)
			r.codes(tt.timeouts-1, 100*time.Millisecond)
			pass(time.Second)
			r.smsc.stallWith(nil)
			r.notices(1, 1, 1) // The route's caution limits how many of them meet the probe.
			pass(30 * time.Second)
			r.wantCircuit(tt.state, tt.failures)
			r.wantSubmits(tt.timeouts, 3)
		})
	}
	inPartsRig(t, "a response to a call in flight ends the count", withBackup, unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(dropsSubmits(never))
		r.codes(1, 4*time.Second)
		r.smsc.stallWith(frozenFor(3 * time.Second))
		r.codes(2, 2*time.Second)
		r.wantCircuit(circuitClosed, 0)
		r.wantSubmits(2, 1)
	})
	inPartsRig(t, "one message tests a new bind", "qps: 50, timeout: 5s", unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(dropsSubmits(never))
		r.codes(1, 6*time.Second)
		r.codes(4, time.Second)
		pass(33 * time.Second)
		r.wantCircuit(circuitHalfOpen, 0)
		r.wantSubmits(2, 0)
	})
	inPartsRig(t, "a slow SMSC gets every message", "qps: 50, timeout: 5s", unlimited, func(t *testing.T, r *partsRig) {
		r.smsc.stallWith(func(smpp.CommandID) time.Duration { return 7 * time.Second })
		r.codes(20, 3*time.Second)
		r.wantSubmits(20, 0)
	})
}

func TestOnlyAClosedCircuitIsResumed(t *testing.T) {
	var c circuit
	now := time.Now()
	c.trip(now, "timeout")
	before := c
	c.disconnect(now, "not_bound")
	c.resume(now, &before)
	if c.state != circuitHalfOpen {
		t.Errorf("the circuit is %v, want half-open", c.state)
	}
}

func TestFiveTimeoutsDuringASuspensionNeedAProbe(t *testing.T) {
	for timeouts, want := range map[int]circuitState{4: circuitClosed, 5: circuitHalfOpen} {
		var x routeState
		now := time.Now()
		before := x.circuit
		x.circuit.suspend(now, "not_bound")
		for range timeouts {
			x.learnWhileSuspended(new(call), &provider.Answer{Outage: true})
		}
		x.circuit.resume(now, &before)
		if x.circuit.state != want {
			t.Errorf("after %d timeouts, the circuit is %v, want %v", timeouts, x.circuit.state, want)
		}
	}
}
