package monitoringtest

import (
	"fmt"
	"testing"

	"smppbridge/cmd/internal/alerts"
)

// wantCondition checks whether an alert's condition holds at the given time.
func wantCondition(t *testing.T, alert string, series map[string]string, at string, holds bool) {
	t.Helper()
	want := 0.0
	if holds {
		want = 1
	}
	expr := fmt.Sprintf("count(%s) or vector(0)", alerts.Of(alert).Prometheus.Expr)
	s := &site{t: t, dir: t.TempDir()}
	s.promtool(nil, series, wantSample(expr, at, "{}", want))
}

// Each site has applied ten reports a minute for 1,000 minutes.
func TestPollingWarnsOnlyWhereReportsAreExpected(t *testing.T) {
	needPrograms(t)
	const (
		always  = "0+10x1000"
		never   = "0x1000"
		reports = `smppbridge_aliyun_queue_requests_total{kind="SmsReport"}`
		replies = `smppbridge_aliyun_queue_requests_total{kind="SmsUp"}`
		tencent = `smppbridge_tencent_queue_requests_total`
	)
	for name, c := range map[string]struct {
		polled, queue, requests string
		warns                   bool
	}{
		"only polls":               {polled: always},
		"pushes work":              {polled: never},
		"pushes stop after 11%":    {polled: "0x109 0+10x890", warns: true},
		"pushes stop after 9%":     {polled: "0x89 0+10x910"},
		"queue works":              {never, reports, always, false},
		"queue is empty":           {always, reports, always, true},
		"queue was removed":        {always, reports, "7x1000", false},
		"queue is for replies":     {always, replies, always, false},
		"Tencent's queue is empty": {always, tencent, always, true},
	} {
		t.Run(name, func(t *testing.T) {
			series := map[string]string{
				`smppbridge_bridge_reports_total{result="applied"}`: always,
				`smppbridge_bridge_polls_total{result="ended"}`:     c.polled,
			}
			if c.queue != "" {
				series[c.queue] = c.requests
			}
			wantCondition(t, "ReportsOnlyOnRequest", series, "1000m", c.warns)
		})
	}
}

func TestSlowAPINeedsAShareAndANumberOfCalls(t *testing.T) {
	needPrograms(t)
	for name, c := range map[string]struct {
		fast, slow float64 // calls a minute
		oneSecond  string  // the bucket's label
		warns      bool
	}{
		"4% are slow":  {960, 40, "1", false},
		"6% are slow":  {940, 60, "1", true},
		"nine calls":   {0, 1.8, "1", false},
		"ten calls":    {0, 2, "1", true},
		"Prometheus 3": {0, 2, "1.0", true},
	} {
		for _, provider := range []string{"aliyun", "tencent"} {
			t.Run(provider+"/"+name, func(t *testing.T) {
				series := map[string]string{}
				for le, calls := range map[string]float64{c.oneSecond: c.fast, "10": c.fast + c.slow, "+Inf": c.fast + c.slow} {
					bucket := fmt.Sprintf(`smppbridge_%s_call_seconds_bucket{route="r",le=%q}`, provider, le)
					series[bucket] = fmt.Sprintf("0+%vx10", calls)
				}
				wantCondition(t, "ApiSlow", series, "10m", c.warns)
			})
		}
	}
}

func TestRejectedCallsNeedAShareAndANumber(t *testing.T) {
	needPrograms(t)
	for name, c := range map[string]struct {
		rejectedOnA, rejectedOnB, accepted int // in the eighth minute
		warns                              bool
	}{
		"one of four":        {1, 0, 3, false},
		"two of two":         {2, 0, 0, false},
		"three of 29":        {3, 0, 26, true},
		"three of 31":        {3, 0, 28, false},
		"three on two nodes": {2, 1, 0, true},
	} {
		t.Run(name, func(t *testing.T) {
			const counter = `smppbridge_bridge_outcomes_total{route="r",instance=%q,outcome=%q}`
			step := func(calls int) string { return fmt.Sprintf("0x7 %dx2", calls) }
			wantCondition(t, "CallsRejected", map[string]string{
				fmt.Sprintf(counter, "a", "rejected"): step(c.rejectedOnA),
				fmt.Sprintf(counter, "b", "rejected"): step(c.rejectedOnB),
				fmt.Sprintf(counter, "a", "accepted"): step(c.accepted),
			}, "10m", c.warns)
		})
	}
}
