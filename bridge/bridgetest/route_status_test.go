package bridgetest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The provider is unreachable, so the circuit breaker of route a1 opens. Bridge.Routes and the
// metrics must show the open breaker. The metrics must also count the seven messages that now
// have no usable route.
func TestRoutesAreShown(t *testing.T) {
	reg := prometheus.NewRegistry()
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer { return unreachable }
		e := r.bind("main", smpp.Transmitter)
		r.Resume()
		pass(time.Second)
		e.submits("知hello", 7)
		pass(100 * time.Millisecond)
		list, ok := r.Routes()
		if !ok || len(list) != 8 {
			t.Fatalf("Routes returned %d routes and ok = %v, want 8 and true", len(list), ok)
		}
		got := list[0]
		if got.Name != "a1" || got.Account != "a" || got.Circuit != "open" || got.Code != "unreachable" || got.Running != 0 ||
			got.Until.Sub(got.Since) != 5*time.Second || got.Since.After(r.node.Now()) {
			t.Errorf("unexpected route status: %+v", got)
		}
		if _, err := testutil.GatherAndLint(reg); err != nil {
			t.Fatal(err)
		}
		text := metricsPage(t, reg)
		for _, want := range []string{
			`smppbridge_bridge_route_circuit{route="a1",state="open"} 1`,
			`smppbridge_bridge_route_circuit{route="a1",state="closed"} 0`,
			`smppbridge_bridge_route_circuit{route="b1",state="closed"} 1`,
			`smppbridge_bridge_route_rate{route="slow"} 2`,
			`smppbridge_bridge_route_calls{route="a1"} 0`,
			`smppbridge_bridge_stranded_messages 7`,
			fmt.Sprintf("smppbridge_bridge_call_messages_count %d", len(r.api.called())),
		} {
			if !strings.Contains(text, want+"\n") {
				t.Errorf("missing metric line: %s", want)
			}
		}
		r.stopRun()
		if _, ok := r.Routes(); ok {
			t.Error("Routes returned ok = true after the bridge stopped")
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// At a quiet site, no second message may come to confirm that the balance is empty.
func TestLoneRefusalCountsIfNothingIsAcceptedAfterIt(t *testing.T) {
	reg := prometheus.NewRegistry()
	inWays(t, func(t *testing.T, r *rig) {
		r.api.send = func(provider.Call) provider.Answer {
			if len(r.api.called()) <= 1 {
				return provider.Answer{Kind: store.OutcomeAccepted, BizID: "1^0"}
			}
			return provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045", Whole: true}
		}
		e := r.bind("main", smpp.Transmitter)
		r.Resume()
		e.submits("知hello", 1)
		pass(time.Second)
		e.submits("知hello", 1)
		for _, value := range []string{"0", "1"} {
			pass(2 * time.Minute)
			if want := `smppbridge_bridge_route_refused{route="a1"} ` + value; !strings.Contains(metricsPage(t, reg), want) {
				t.Errorf("missing metric line: %s", want)
			}
		}
	}, func(c *bridge.Config) { c.Registerer = reg })
}
