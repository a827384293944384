package dispatch

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/fault"
	"smppbridge/store"
)

// An outage is a network path that has no connection until a given time.
type outage struct {
	until   time.Time
	refuses bool // connecting fails at once instead of hanging
	probes  atomic.Int32
}

func (o *outage) Reconnect(ctx context.Context) (string, bool) {
	o.probes.Add(1)
	if !o.refuses {
		select {
		case <-time.After(time.Until(o.until)):
		case <-ctx.Done():
		}
	}
	return fault.DNS, !time.Now().Before(o.until)
}

// cutOff makes route a1 fail to connect for the duration d.
func (r *refusingRig) cutOff(d time.Duration, refuses bool) *outage {
	o := &outage{until: time.Now().Add(d), refuses: refuses}
	r.fail(provider.Answer{Kind: store.OutcomeRetry, Code: "unreachable", Outage: true, Whole: true, Fault: fault.DNS, Reconnector: o},
		func(c provider.Call) bool { return c.Route == "a1" && time.Now().Before(o.until) })
	return o
}

func (r *refusingRig) wantCalls(accepted, failed int, circuit circuitState) {
	r.t.Helper()
	r.mu.Lock()
	defer r.mu.Unlock()
	r.routes.mu.Lock()
	defer r.routes.mu.Unlock()
	if got := r.routes.states["a1"].circuit.state; len(r.sent) != accepted || r.failed != failed || got != circuit {
		r.t.Errorf("%d accepted and %d failed calls, circuit %v; want %d, %d and %v", len(r.sent), r.failed, got, accepted, failed, circuit)
	}
}

func TestRouteWithoutAConnection(t *testing.T) {
	inRefusingRig(t, "a late connection wakes the message", refusalPolicy, func(t *testing.T, r *refusingRig) {
		r.cutOff(300*time.Millisecond, false)
		r.accept("main", "知hello", 1)
		pass(299 * time.Millisecond)
		r.wantCalls(0, 1, circuitOpen)
		pass(2 * time.Millisecond)
		r.wantCalls(1, 1, circuitClosed)
		if r.sent[0].Probe {
			t.Error("a short gap left the route half-open")
		}
	})
	inRefusingRig(t, "a long outage is probed every 2 s without messages", refusalPolicy, func(t *testing.T, r *refusingRig) {
		o := r.cutOff(99*time.Second, true)
		for i := range 10 {
			r.acceptTo("main", "知hello", i)
			pass(9900 * time.Millisecond)
		}
		r.wantCalls(0, 1, circuitOpen)
		pass(reconnectEvery)
		r.wantCalls(10, 1, circuitClosed)
		if got := o.probes.Load(); got != 51 || !r.sent[0].Probe || r.sent[1].Probe {
			t.Errorf("%d connections, calls %+v; want 51, and only the first call as a probe", got, r.sent[:2])
		}
		if got := strings.Count(r.log.String(), fault.Advice(fault.DNS)); got != 2 {
			t.Errorf("the advice was logged %d times, want once a minute", got)
		}
	})
	inRefusingRig(t, "messages take another route", refusalPolicy, func(t *testing.T, r *refusingRig) {
		r.cutOff(time.Hour, false)
		for i := range 3 {
			r.acceptTo("any", "知hello", i)
			pass(100 * time.Millisecond)
		}
		r.wantCalls(3, 1, circuitOpen)
	})
	inRefusingRig(t, "connections that no call can use cause no busy loop", refusalPolicy, func(t *testing.T, r *refusingRig) {
		r.cutOff(0, true)
		r.fail(r.answer, allCalls)
		r.accept("main", "知hello", 1)
		pass(9 * time.Second)
		r.wantCalls(0, 6, circuitOpen)
	})
	inRefusingRig(t, "a corrected endpoint is tried", refusalPolicy, func(t *testing.T, r *refusingRig) {
		r.cutOff(time.Hour, true)
		r.accept("main", "知hello", 1)
		pass(time.Minute)
		r.fail(provider.Answer{}, noCalls)
		doc := strings.NewReplacer("HASH", testHash, `"127.0.0.1:1"`, `"127.0.0.1:11"`).Replace(refusalPolicy)
		if _, err := r.cluster.Apply(&store.PutPolicy{Doc: []byte(doc), Base: 1}); err != nil {
			t.Fatal(err)
		}
		if err := r.current.Reload(); err != nil {
			t.Fatal(err)
		}
		pass(reconnectEvery)
		r.wantCalls(1, 1, circuitClosed)
	})
}

// A route keeps its fault until a call shows another one, or reaches the API.
func TestFaultOfARoute(t *testing.T) {
	cause := errors.New("the call has failed")
	for _, tt := range []struct {
		name   string
		answer provider.Answer
		want   string
	}{
		{"a success", provider.Answer{}, ""},
		{"an error from the API", provider.Answer{Cause: cause, RequestID: "id"}, ""},
		{"an error from anywhere", provider.Answer{Cause: cause}, fault.DNS},
		{"another fault", provider.Answer{Cause: cause, Fault: fault.ProxyLogin}, fault.ProxyLogin},
	} {
		inRigWith(t, tt.name, rigPolicy, func(t *testing.T, r *rig) {
			r.stateOf("a1").fault = fault.DNS
			r.watchConnection(t.Context(), r.newCall(1), &tt.answer)
			if got := r.stateOf("a1").fault; got != tt.want {
				t.Errorf("fault = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestEndpointHasChanged(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		removed, plain := *r.route("a1"), *r.route("a1")
		removed.Name, plain.Plain = "removed", true
		if !r.routes.endpointChanged(&removed) {
			t.Error("the endpoint of a removed route counts as unchanged")
		}
		if !r.routes.endpointChanged(&plain) {
			t.Error("an endpoint that has changed to TLS counts as unchanged")
		}
	})
}
