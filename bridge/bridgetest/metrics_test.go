package bridgetest

import (
	"errors"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestMetrics lets the SMS API give every kind of answer. The resulting metrics must be well
// formed and correct. They must not reveal a message text or a phone number.
func TestMetrics(t *testing.T) {
	reg := prometheus.NewRegistry()
	inRig(t, func(t *testing.T, r *rig) {
		answers := []provider.Answer{
			{Kind: store.OutcomeRejected, Ending: store.EndRejected, Err: "033", Code: "isv.X", Cause: errors.New("redacted")},
			{Kind: store.OutcomeRetry}, {Kind: store.OutcomeUncertain}, {Kind: store.OutcomeAccepted, BizID: "biz^1"},
		}
		r.api.send = func(c provider.Call) provider.Answer { return answers[len(r.api.called())%len(answers)] }
		e := r.bind("any", smpp.Transceiver)
		for range answers {
			e.accepted("hello")
			pass(100 * time.Millisecond)
		}
		e.submit("hello", func(m *smpp.SubmitSM) { m.DestinationAddr = "13800138000x" })
		e.Next()
		pass(10 * time.Second)
		checkMetrics(t, reg)
	}, func(c *bridge.Config) { c.Registerer = reg })
}

// metricsPage returns the metrics in the Prometheus text format.
func metricsPage(t *testing.T, reg *prometheus.Registry) string {
	t.Helper()
	page := httptest.NewRecorder()
	promhttp.HandlerFor(reg, promhttp.HandlerOpts{}).ServeHTTP(page, httptest.NewRequest("GET", "/metrics", nil))
	return page.Body.String()
}

func checkMetrics(t *testing.T, reg *prometheus.Registry) {
	t.Helper()
	problems, err := testutil.GatherAndLint(reg)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		t.Errorf("%s: %s", p.Metric, p.Text)
	}
	text := metricsPage(t, reg)
	for _, want := range []string{
		`smppbridge_bridge_submits_total{account="any",status="ESME_ROK"} 4`,
		`smppbridge_bridge_submits_total{account="any",status="ESME_RINVDSTADR"} 1`,
		`smppbridge_bridge_queue_bytes 0`,
		`smppbridge_bridge_outcomes_total{outcome="rejected",route="main"} 1`,
		`smppbridge_bridge_outcomes_total{outcome="rejected",route="slow"} 0`,
		`smppbridge_bridge_receipts_total{result="delivered"} 0`,
	} {
		if !strings.Contains(text, want+"\n") {
			t.Errorf("missing metric line: %s", want)
		}
	}
	for _, private := range []string{"138001", "hello"} {
		if strings.Contains(text, private) {
			t.Errorf("the metrics contain a message text or a phone number")
		}
	}
}
