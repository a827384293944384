package dispatch

import (
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

func TestPromotionPostponedAtNightIsLoggedAsRetry(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	doc := strings.Replace(refusalPolicy, "SMS_2, class: single", "SMS_2, class: promotion", 1)
	// Promotions are forbidden from 22:00 China time. The fake clock starts at 08:00. The API
	// rejects one promotion at noon and one at 21:59:55. The rejection at noon is final. At
	// 21:59:55, the API's clock may already show 22:00, so the dispatcher retries the message
	// later.
	for want, after := range map[string]time.Duration{"rejected": 4 * time.Hour, "retry": 14*time.Hour - 5*time.Second} {
		inRefusingRig(t, want, doc, func(t *testing.T, r *refusingRig) {
			r.fail(provider.Answer{Kind: store.OutcomeRejected, Ending: store.EndRejected, Code: "other", Err: "199", Whole: true}, allCalls)
			pass(after)
			n := r.acceptTo("main", "知hello", 1)
			pass(atOnce)
			if got := r.status(n).State; (got == store.StateRetry) != (want == "retry") {
				t.Fatalf("message state = %v, want %s", got, want)
			}
			if got := testutil.ToFloat64(r.metrics.outcomes.WithLabelValues("a1", want)); got != 1 {
				t.Errorf("%v calls are counted as %s, want 1", got, want)
			}
			if got := r.log.String(); !strings.Contains(got, "outcome="+want) {
				t.Errorf("log = %q, want outcome=%s", got, want)
			}
		})
	}
}

// The answers in this test do not say that they concern all recipients.
func TestOutcomeOfABatch(t *testing.T) {
	refused := noCredit
	refused.Whole = false
	restAtOnce := strings.Replace(rigPolicy, "name: a1,", "name: a1, rest_at_once: true,", 1)
	for _, tt := range []struct {
		name, doc string
		answer    provider.Answer
		want      store.State
	}{
		{"accepted", rigPolicy, provider.Answer{Kind: store.OutcomeAccepted, BizID: "biz"}, store.StateSent},
		{"refused", rigPolicy, refused, store.StateUncertain},
		{"refused, with rest_at_once", restAtOnce, refused, store.StateRetry},
	} {
		inRefusingRig(t, tt.name, tt.doc, func(t *testing.T, r *refusingRig) {
			r.fail(tt.answer, allCalls)
			numbers := r.accept("main", "批hello", 2)
			pass(atOnce)
			if got := r.status(numbers[0]).State; got != tt.want {
				t.Errorf("state = %v, want %v", got, tt.want)
			}
		})
	}
}

func TestGatewayLimitOpensOnlyACircuitThatHelps(t *testing.T) {
	gatewayLimit := provider.Answer{Kind: store.OutcomeRetry, Throttled: true, Outage: true, Code: "proxy_limit", Whole: true}
	for _, tt := range []struct {
		name, account string
		sinceAnswer   time.Duration
		wantOpen      bool
	}{
		{"other calls pass", "main", 0, false},
		{"slow calls pass", "main", 3 * time.Second, false},
		{"no call passes", "main", time.Minute, true},
		{"a backup route can take them", "any", 0, true},
	} {
		inRefusingRig(t, tt.name, refusalPolicy, func(_ *testing.T, r *refusingRig) {
			r.wantSent(atOnce, r.accept(tt.account, "知hello", 1)...)
			pass(tt.sinceAnswer)
			r.fail(gatewayLimit, allCalls)
			r.accept(tt.account, "知hello", 2*circuitFailures)
			pass(atOnce)
			r.wantOpen("a1", tt.wantOpen)
		})
	}
}
