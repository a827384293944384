package providertest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
)

// The test runs once for each of three providers. The policy prefers the other two providers,
// but they refuse all API calls. The provider under test must then deliver every one-time code.
func TestEachProviderAloneWhileOthersRefuse(t *testing.T) {
	forEachProvider(t, RunInFakeTime, "priority: 0", func(t *testing.T, r *providersRig) {
		r.Start()
		r.connect()
		for _, p := range r.others {
			p.refuse()
		}
		for _, c := range r.sendCodes(0, 20) {
			r.wantResult(c, "DELIVRD with 1 SMS")
		}
	})
}

// The policy prefers two providers that never answer. The node sends one-time codes to these
// providers until their circuit breakers open. Those messages can get the final state UNKNOWN.
// The third provider must deliver all other messages.
func TestEachProviderAloneWhileOthersAreSilent(t *testing.T) {
	forEachProvider(t, RunInFakeTime, "priority: 0, timeout: 500ms", func(t *testing.T, r *providersRig) {
		r.Start()
		r.connect()
		for _, p := range r.others {
			Want(t, "error of SetFaults", p.setFaults(aliyunsim.Faults{{Kind: aliyunsim.FaultBlackHole}}), nil)
		}
		var codes []*testCode
		unsent := func(c *testCode) bool { return r.tested.smsCount(c.phone) == 0 }
		r.entry.Eventually("the remaining provider sends ten codes in a row", func() bool {
			batch := r.sendCodes(len(codes), 10)
			codes = append(codes, batch...)
			return !slices.ContainsFunc(batch, unsent)
		})
		for _, c := range codes {
			r.wantResult(c, "DELIVRD with 1 SMS", "UNKNOWN with 0 SMS")
		}
	})
}

// sendCodes submits one-time codes and waits for the API calls. It uses the ESME account "once".
// Only the other account, "twice", allows a duplicate SMS through a second provider.
func (r *providersRig) sendCodes(firstIndex, count int) (codes []*testCode) {
	for i := range count {
		codes = append(codes, newTestCode("once", firstIndex+i))
		r.submit(codes[i])
	}
	for _, c := range codes {
		r.awaitCall(c)
	}
	return codes
}

func (r *providersRig) wantResult(c *testCode, allowed ...string) {
	r.T.Helper()
	state, alibaba, tencent := r.result(c)
	if got := fmt.Sprintf("%s with %d SMS", state, alibaba+tencent); !slices.Contains(allowed, got) || max(alibaba, tencent) > 1 {
		r.T.Errorf("account %s, fault %q, executed = %v: result = %s (%d through Tencent); want one of %q, and at most one SMS per company",
			c.account, c.fault.Kind, c.fault.Executed, got, tencent, allowed)
	}
}

// wantResultOfUncertainCall checks the result for a one-time code whose API call got no usable
// answer. The expected results come from the table "Calls without an answer" in
// cmd/manual/en/promises.md.
func (r *providersRig) wantResultOfUncertainCall(c *testCode) {
	r.T.Helper()
	switch {
	case c.account == "twice" || r.tested.kind == configs.KindDysmsapi:
		r.wantDelivered(c)
	case !c.fault.Executed:
		r.wantResult(c, "UNKNOWN with 0 SMS")
	// The international API omits OutId from delivery reports for mainland China. The node then
	// cannot match a report to its message.
	case r.tested.kind == configs.KindAliyunIntl:
		r.wantResult(c, "UNKNOWN with 1 SMS")
	// With the remaining provider, the delivery report decides.
	case CurrentBubble.Load() != nil:
		r.wantResult(c, "DELIVRD with 1 SMS")
	default: // In real time, the node may stop waiting before the report arrives.
		r.wantResult(c, "DELIVRD with 1 SMS", "UNKNOWN with 1 SMS")
	}
}

func (r *providersRig) wantDelivered(c *testCode) {
	r.T.Helper()
	if c.account == "twice" {
		r.wantResult(c, "DELIVRD with 1 SMS", "DELIVRD with 2 SMS")
	} else {
		r.wantResult(c, "DELIVRD with 1 SMS")
	}
}

// codesWithFaults returns a one-time code for each combination of ESME account and fault. It
// also returns the faults to set in the simulator. Each fault is limited to the first API call
// for one phone number.
func codesWithFaults(faults ...aliyunsim.Fault) (codes []*testCode, limited aliyunsim.Faults) {
	for _, f := range faults {
		for _, account := range []string{"once", "twice"} {
			c := newTestCode(account, len(codes))
			f.Suffix, f.Count = c.phone, 1
			c.fault = f
			codes, limited = append(codes, c), append(limited, f)
		}
	}
	return codes, limited
}

func TestEachProviderUnderFaults(t *testing.T) {
	var faults aliyunsim.Faults
	uncertain := []aliyunsim.FaultKind{"drop", "reset", "redirect", "error500", "html502", "empty503", "business", "truncated", "garbage"}
	for _, kind := range uncertain {
		faults = append(faults, aliyunsim.Fault{Kind: kind}, aliyunsim.Fault{Kind: kind, Executed: true})
	}
	for kind := range strings.FieldsSeq("latency hang slow_body report_duplicate report_late report_early report_no_out_id report_unlisted throttle") {
		faults = append(faults, aliyunsim.Fault{Kind: aliyunsim.FaultKind(kind), DelayMS: 20})
	}
	forEachProvider(t, RunInFakeTime, "priority: 2, timeout: 1m", func(t *testing.T, r *providersRig) {
		r.Start()
		r.connect()
		codes, limited := codesWithFaults(faults...)
		Want(t, "error of SetFaults", r.tested.setFaults(limited), nil)
		for pair := range slices.Chunk(codes, 2) {
			for _, c := range pair {
				r.submit(c)
				r.awaitCall(c)
			}
			// Make a successful API call between the faults, so that the circuit breaker stays
			// closed.
			codes = append(codes, r.sendCodes(len(codes), 1)...)
		}
		Want(t, "all faults have occurred", r.tested.faultsUsed(len(limited)), true)
		for _, c := range codes {
			if slices.Contains(uncertain, c.fault.Kind) {
				r.wantResultOfUncertainCall(c)
			} else {
				r.wantDelivered(c)
			}
		}
	})
}

// The leader is killed while it waits for the answers to four API calls. The provider has
// already executed two of these calls.
func TestEachProviderWhenTheLeaderIsKilled(t *testing.T) {
	LeaveToSimulation(t)
	t.Parallel()
	forEachProvider(t, RunInRealTime, "priority: 2, timeout: 1m", func(t *testing.T, r *providersRig) {
		leader := r.startWithLeaderProcess()
		r.connect()
		codes, faults := codesWithFaults(
			aliyunsim.Fault{Kind: aliyunsim.FaultHang, Executed: true, DelayMS: 120_000}, aliyunsim.Fault{Kind: aliyunsim.FaultBlackHole})
		// Until its first answer, the leader would start these calls 2 s apart.
		r.wantDelivered(r.sendCodes(len(codes)+1, 1)[0])
		withhold := aliyunsim.Fault{Kind: aliyunsim.FaultReportWithhold, Count: 1}
		faults = append(faults, withhold, withhold)
		Want(t, "error of SetFaults", r.tested.setFaults(faults), nil)
		for _, c := range codes {
			r.submit(c)
		}
		r.entry.Eventually("all calls have reached the provider", func() bool { return r.tested.faultsUsed(len(faults)) })
		Want(t, "error of Kill", leader.Process.Kill(), nil)
		r.tested.releaseReports()
		for _, c := range codes {
			r.wantResultOfUncertainCall(c)
		}
		r.wantDelivered(r.sendCodes(len(codes), 1)[0])
	})
}
