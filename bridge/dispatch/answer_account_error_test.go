package dispatch

import (
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

var (
	noCredit     = provider.Answer{Kind: store.OutcomeRetry, Account: true, Code: "isv.AMOUNT_NOT_ENOUGH", Err: "045", Whole: true}
	centreError  = provider.Answer{Kind: store.OutcomeRetry, Outage: true, Declined: true, Code: "ESME_RSYSERR", Err: "021", Whole: true}
	serverError  = provider.Answer{Kind: store.OutcomeUncertain, Outage: true, Code: "server_error", Err: "021", Whole: true}
	noConnection = provider.Answer{Kind: store.OutcomeRetry, Outage: true, Code: "unreachable", Err: "097", Whole: true}
	oldToken     = provider.Answer{Kind: store.OutcomeRetry, Code: "InvalidSecurityToken.Expired", Err: "060", Whole: true}
)

// The API calls for 40 phone numbers keep failing with the same error. Messages to other
// numbers must still be sent without delay.
func TestManyRefusedPhones(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, tt := range []struct {
		name, prefix, text string
		answer             provider.Answer
		opens              bool
	}{
		{"abroad", "852", "知hello", noCredit, false},
		{"international numbers in batches", "852", "批hello", noCredit, false},
		{"international numbers refused by a message centre", "852", "知hello", centreError, false},
		{"international numbers with HTTP 5xx", "852", "知hello", serverError, true},
		{"mainland", "137", "知hello", noCredit, true},
		{"mainland numbers in batches", "137", "批hello", noCredit, true},
		{"mainland numbers refused by a message centre", "137", "知hello", centreError, true},
	} {
		inRefusingRig(t, tt.name, refusalPolicy, func(_ *testing.T, r *refusingRig) {
			r.fail(tt.answer, callsTo(tt.prefix))
			r.acceptWithPrefix(tt.prefix, tt.text, 40)
			pass(time.Second)
			r.wantOpen("a1", tt.opens)
			for range 8 {
				r.wantSent(atOnce, r.accept("main", "知hello", 5)...)
				pass(7 * time.Second)
			}
		})
	}
}

// Repeated failures for the same phone number count only once, so they do not open the route's
// circuit breaker.
func TestOnePhoneOpensNoCircuit(t *testing.T) {
	for _, a := range []provider.Answer{noCredit, centreError, serverError} {
		inRefusingRig(t, a.Code, refusalPolicy, func(_ *testing.T, r *refusingRig) {
			r.fail(a, allCalls)
			for range 10 {
				r.acceptTo("main", "知hello", 1)
				pass(time.Second)
				r.wantOpen("a1", false)
			}
		})
	}
}

// One refused phone number does not block the other messages of its batch.
func TestRefusedPhoneLeavesItsBatch(t *testing.T) {
	for a, within := range map[provider.Answer]time.Duration{noCredit: atOnce, oldToken: 4 * time.Second} {
		inRefusingRig(t, a.Code, refusalPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(a, callsTo("13900000000"))
			r.wantSent(within, r.accept("main", "批hello", 10)[1:]...)
			if len(r.sent) != 9 {
				t.Errorf("%d calls were accepted, want 9", len(r.sent))
			}
		})
	}
}

// While the provider account has no credit, the circuit breakers of its routes are open. The
// dispatcher then makes only a few API calls. Once the credit is restored, the retries of
// waiting messages must close the route's breaker. This must work even if the API still refuses
// the oldest messages.
func TestRefusedAccountIsBlockedAndRecovers(t *testing.T) {
	inRefusingRig(t, "no credit", refusalPolicy, func(_ *testing.T, r *refusingRig) {
		r.fail(noCredit, allCalls)
		r.acceptWithPrefix("137", "知hello", 10)
		pass(time.Second)
		waiting := r.accept("main", "知hello", 100)
		pass(2 * time.Minute)
		r.wantOpen("a1", true)
		r.wantOpen("a2", true)
		r.wantOpen("b1", false)
		r.wantFailedAtMost(110 + 120) // one API call per message, plus one retry per second
		r.fail(noCredit, callsTo("137"))
		r.wantSent(20*time.Second, waiting...)
		r.wantOpen("a1", false)
	})
}

// Failover to another route works even for a single message. A message without an alternative
// route waits until its own route works again.
func TestSingleMessageOutlastsAFault(t *testing.T) {
	for a, next := range map[provider.Answer]string{noCredit: "b1", centreError: "a2", noConnection: "a2"} {
		inRefusingRig(t, a.Code, refusalPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(a, func(c provider.Call) bool { return c.Route == "a1" })
			r.wantSent(atOnce, r.acceptTo("any", "知hello", 1))
			if got := r.sent[0].Route; got != next {
				t.Errorf("route of the message = %s, want %s", got, next)
			}
			n := r.acceptTo("main", "知hello", 1)
			pass(3 * time.Minute)
			r.wantOpen("a1", a == noConnection)
			r.fail(a, noCalls)
			r.wantSent(62*time.Second, n)
		})
	}
}

// A route's circuit breaker can open after failures of international messages only. Messages to
// mainland China may then still use the route, until one of them fails too.
func TestOutageAbroadAndOnTheMainland(t *testing.T) {
	inRefusingRig(t, "5xx", refusalPolicy, func(_ *testing.T, r *refusingRig) {
		r.fail(serverError, allCalls)
		r.acceptWithPrefix("852", "知hello", 5)
		for i := range 10 {
			pass(atOnce)
			r.acceptTo("main", "知hello", i)
		}
		r.wantFailedAtMost(6)
	})
}

// After an outage, the dispatcher tests the route with one message, the probe. The probe must
// be a new message, not one that the API has already refused.
func TestRefusedMessageIsNotTheProbe(t *testing.T) {
	inRefusingRig(t, "after an outage", refusalPolicy, func(_ *testing.T, r *refusingRig) {
		r.fail(noCredit, callsTo("137"))
		r.acceptWithPrefix("137", "批hello", 1)
		pass(atOnce)
		r.trip("a1")
		pass(2 * time.Second)
		r.fail(noConnection, func(c provider.Call) bool { return len(r.sent) == 0 && callsTo("137")(c) })
		r.wantSent(4*time.Second, r.accept("main", "知hello", 3)...)
	})
}

// After an outage, the dispatcher tests the route with one message, the probe. Here the probe
// fails for a reason unrelated to the route's health. The dispatcher must try another probe
// instead of reopening the circuit breaker.
func TestPostponedProbeIsReplaced(t *testing.T) {
	inRefusingRig(t, "retry", refusalPolicy, func(_ *testing.T, r *refusingRig) {
		r.trip("a1")
		r.fail(oldToken, callsTo("13900000000"))
		r.wantSent(firstOpenPeriod+atOnce, r.accept("main", "知hello", 4)[1:]...)
	})
}

// Retries of refused messages must not use up a route's rate limit (qps). When the API
// throttles a message, the dispatcher lowers the route's rate. If retries of that message are
// throttled too, the rate must not drop again.
func TestRetriesLeaveTheRateToOthers(t *testing.T) {
	inRefusingRig(t, "refused", strings.ReplaceAll(refusalPolicy, "qps: 1000", "qps: 20"), func(_ *testing.T, r *refusingRig) {
		r.fail(noCredit, callsTo("852"))
		r.acceptWithPrefix("852", "知hello", 200)
		pass(15 * time.Second)
		r.wantSent(atOnce, r.acceptTo("main", "知hello", 1))
	})
	inRefusingRig(t, "throttled", refusalPolicy, func(t *testing.T, r *refusingRig) {
		r.fail(provider.Answer{Kind: store.OutcomeRetry, Throttled: true, Err: "096", Whole: true}, allCalls)
		r.acceptTo("main", "知hello", 1)
		pass(7 * time.Second)
		if got := r.routes.states["a1"].rate.now(1000, r.node.Steady()); got != 1000 {
			t.Errorf("the rate is %v, want 1000", got)
		}
	})
}

// With the route option rest_at_once, a single "no credit" error blocks all routes of the
// Alibaba Cloud account.
func TestRestAtOnce(t *testing.T) {
	doc := strings.Replace(refusalPolicy, "name: a1,", "name: a1, rest_at_once: true,", 1)
	inRefusingRig(t, "no credit", doc, func(_ *testing.T, r *refusingRig) {
		r.fail(noCredit, allCalls)
		first := r.acceptTo("main", "知hello", 1)
		pass(time.Second)
		second := r.acceptTo("main", "知hello", 2)
		pass(time.Second)
		r.wantOpen("a2", true)
		r.wantFailedAtMost(1)
		r.fail(noCredit, noCalls)
		r.wantSent(firstOpenPeriod, first, second)
	})
}

// If the AccessKey lacks the permission for SendBatchSms, the dispatcher logs one warning and
// sends the messages one by one. Batching resumes after the permission is granted.
func TestKeysWithoutBatches(t *testing.T) {
	const line = "may not call SendBatchSms"
	batches := func(c provider.Call) bool { return len(c.Recipients) > 1 }
	for code, status := range map[string]int{
		"isp.RAM_PERMISSION_DENY": http.StatusOK, "Forbidden.RAM": http.StatusForbidden, "NoPermission": http.StatusForbidden,
	} {
		denied := apiAnswer(t, code, status, 2)
		inRefusingRig(t, code, refusalPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(denied, batches)
			for range 3 {
				r.wantSent(atOnce, r.accept("main", "批hello", 50)...)
			}
			r.wantFailedAtMost(4) // one API call per worker
			if got := strings.Count(r.log.String(), line); got != 1 || len(r.sent) != 150 {
				t.Errorf("accepted calls = %d, warnings = %d; want 150 and 1", len(r.sent), got)
			}
			r.fail(denied, noCalls)
			pass(10 * time.Minute)
			r.wantSent(atOnce, r.accept("main", "批hello", 10)...)
			if !slices.ContainsFunc(r.sent, batches) {
				t.Error("no batch was sent after the permission was given")
			}
		})
		inRefusingRig(t, code+" for all calls", refusalPolicy, func(t *testing.T, r *refusingRig) {
			r.fail(denied, allCalls)
			waiting := r.accept("main", "批hello", 10)
			pass(time.Second)
			r.wantOpen("a1", true)
			r.fail(denied, noCalls)
			r.wantSent(firstOpenPeriod, waiting...)
			if strings.Contains(r.log.String(), line) {
				t.Error("the log blames a missing SendBatchSms permission, although SendSms was denied too")
			}
		})
	}
}

// When the API refuses a batch, some of the messages may still have been sent. So the outcome
// of each message is unknown. The dispatcher must then stop batching. Otherwise, a lack of
// credit at the provider would give every waiting message an unknown outcome.
func TestRefusedBatchStopsBatches(t *testing.T) {
	inRefusingRig(t, "no credit", refusalPolicy, func(t *testing.T, r *refusingRig) {
		partly := noCredit
		partly.Whole = false
		r.fail(partly, allCalls)
		// Ignore the first 40 messages. The 4 workers send them in batches of 10, which the API
		// refuses.
		waiting := r.accept("main", "批hello", 100)[40:]
		pass(time.Second)
		r.wantOpen("a1", true)
		r.fail(partly, noCalls)
		r.wantSent(firstOpenPeriod, waiting...)
		r.wantSent(atOnce, r.acceptWithPrefix("137", "批hello", 10)...)
		if got := len(r.sent[len(r.sent)-1].Recipients); got != 10 {
			t.Errorf("the last call has %d messages, want a batch of 10", got)
		}
	})
}
