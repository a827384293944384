package tracing

import (
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"smppbridge/configs"
	"smppbridge/store"
)

const traceparent = "00-7d1c52a09be34f68a1c05e92d7b3f410-5b2e9c07a41d86f3-01"

func newTracer(t testing.TB, percent float64, collector http.HandlerFunc) *Tracer {
	server := httptest.NewServer(collector)
	t.Cleanup(server.Close)
	tr := New(Options{Endpoint: server.URL + "/token", Node: func() string { return "n1" }, Leads: func() bool { return true }, Log: slog.New(slog.DiscardHandler)})
	tr.UsePolicy("cluster", &configs.Policy{Traces: configs.Traces{Percent: percent, ClientRate: 2}})
	return tr
}

func want[T comparable](t *testing.T, name string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s = %v, want %v", name, got, want)
	}
}

// deliver passes all events of one message to the Tracer, from the submit to the receipt.
func deliver(tr *Tracer, n store.Number) {
	if tr.Traces(n, "") {
		now := time.Now()
		tr.Accepted(Submit{"submit_sm shop", "shop", now, now, now}, n, "", n.String())
	}
	for _, kind := range [...]store.StepKind{store.StepAccepted, store.StepCall, store.StepAnswer, store.StepEnded, store.StepReceipt} {
		if tr.Selects(kind, n, store.AttemptID(n)) {
			tr.Observe(store.Step{Kind: kind, Number: n, At: time.Now().UnixMilli(), Attempt: store.AttemptID(n), Account: "shop", Route: "main",
				Outcome: store.OutcomeAccepted, Ending: store.EndDelivered, Sent: true})
		}
	}
}

func TestParseParent(t *testing.T) {
	const p = traceparent
	for s, valid := range map[string]bool{
		p: true, p + "\x00": true, p[:54] + "3": true, "01" + p[2:] + "-more": true,
		"": false, p[:54]: false, p[:54] + "0": false, p + "-more": false, "ff" + p[2:]: false, strings.ToUpper(p): false,
		"00-x" + p[4:]: false, "00-" + strings.Repeat("0", 32) + p[35:]: false, p[:36] + "0000000000000000-01": false,
	} {
		want(t, "validity of "+s, parseParent(s) != "", valid)
	}
}

func TestClientRateIsPerAccount(t *testing.T) {
	tr := newTracer(t, 0, nil)
	admit := func(account string, second int64) bool {
		return tr.Admit(account, traceparent, time.Unix(second, 0)) != ""
	}
	want(t, "admitted", [...]bool{admit("a", 1), admit("a", 1), admit("a", 1), admit("b", 1), admit("a", 2)}, [...]bool{true, true, false, true, true})
}

func TestOnePercentIsSampled(t *testing.T) {
	tr := newTracer(t, 1, nil)
	for n := range store.Number(100000) {
		deliver(tr, n+1)
	}
	if n := len(tr.queue); n < 4950 || n > 5050 {
		t.Errorf("spans = %d, want about 5000", n)
	}
}

func TestBatchHasSizeAndLinks(t *testing.T) {
	tr := newTracer(t, 0, nil)
	tr.Adopt(2, parseParent(traceparent).Echo())
	tr.Adopt(3, parseParent(traceparent).Echo())
	for _, kind := range []store.StepKind{store.StepCall, store.StepAnswer, store.StepAnswer} {
		for n := range store.Number(5) {
			if tr.Selects(kind, n, 7) {
				tr.Observe(store.Step{Kind: kind, Number: n, Attempt: 7, Outcome: store.OutcomeRetry, Code: "Throttling"})
			}
		}
	}
	if len(tr.queue) != 2 {
		t.Fatalf("spans = %d, want 2", len(tr.queue))
	}
	first, second := <-tr.queue, <-tr.queue
	body, _ := encode("n1", []*span{first})
	for _, text := range []string{`"intValue":"5"`, "Throttling", `"status":{"code":2}`, second.SpanID} {
		want(t, "span contains "+text, strings.Contains(string(body), text), true)
	}
}

func TestDeadCollector(t *testing.T) {
	tr := newTracer(t, 100, func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) })
	tr.retryFor = 0
	var log strings.Builder
	tr.opts.Log = slog.New(slog.NewTextHandler(&log, nil))
	const messages = 2*generation + 1
	// No spans are exported during this loop, so the span queue overflows.
	for n := range store.Number(messages) {
		deliver(tr, n+1)
	}
	tr.flush(t.Context())
	want(t, "remembered messages", len(tr.newer)+len(tr.older), generation+1)
	want(t, "length of an older trace id", len(tr.TraceID(generation+1)), 32)
	want(t, "dropped spans", testutil.ToFloat64(tr.dropped), 5*messages-maxQueued)
	want(t, "failed spans", testutil.ToFloat64(tr.failed), maxQueued)
	want(t, "log lines", strings.Count(log.String(), "\n"), 1)
	want(t, "log contains the URL", strings.Contains(log.String(), "token"), false)
}

// A scriptedCollector gives the answers in turn, and records when it was asked. Each answer is
// "STATUS|Retry-After|body". The status 0 breaks the connection.
type scriptedCollector struct {
	answers []string
	asked   []time.Time
}

func (c *scriptedCollector) RoundTrip(*http.Request) (*http.Response, error) {
	a := strings.Split(c.answers[min(len(c.asked), len(c.answers)-1)], "|")
	c.asked = append(c.asked, time.Now())
	status, _ := strconv.Atoi(a[0])
	if status == 0 {
		return nil, io.ErrUnexpectedEOF
	}
	return &http.Response{StatusCode: status, Header: http.Header{"Retry-After": {a[1]}}, Body: io.NopCloser(strings.NewReader(a[2]))}, nil
}

func TestExportRepeatsAsOTLPSpecifies(t *testing.T) {
	for _, tt := range []struct {
		answers  []string
		requests int
		wait     time.Duration // least time between the first and the last request
		failed   float64
	}{
		{[]string{"503|7|", "200||"}, 2, 7 * time.Second, 0},
		{[]string{"429|Sat, 01 Jan 2000 00:00:20 GMT|", "200||"}, 2, 20 * time.Second, 0},
		{[]string{"502||", "504|soon|", "0||", "200||{}"}, 4, 3500 * time.Millisecond, 0},
		{[]string{"503|40|"}, 3, 80 * time.Second, 5},
		{[]string{"500|1|"}, 1, 0, 5},
		{[]string{"400||"}, 1, 0, 5},
		{[]string{`200||{"partialSuccess":{"rejectedSpans":"2","errorMessage":"old"}}`}, 1, 0, 2},
		{[]string{`200||{"partialSuccess":{"rejectedSpans":99}}`}, 1, 0, 5},
	} {
		synctest.Test(t, func(t *testing.T) {
			tr, c := New(Options{Endpoint: "http://127.0.0.1/", Node: func() string { return "n1" }, Leads: func() bool { return true }, Log: slog.New(slog.DiscardHandler)}), &scriptedCollector{answers: tt.answers}
			tr.UsePolicy("cluster", &configs.Policy{Traces: configs.Traces{Percent: 100}})
			tr.client.Transport = c
			deliver(tr, 1)
			tr.flush(t.Context())
			failed, waited := testutil.ToFloat64(tr.failed), c.asked[len(c.asked)-1].Sub(c.asked[0])
			if len(c.asked) != tt.requests || waited < tt.wait || failed != tt.failed || testutil.ToFloat64(tr.exported) != 5-failed {
				t.Errorf("%+v: got %d requests in %v, and %v failed spans", tt, len(c.asked), waited, failed)
			}
		})
	}
}

// BenchmarkOnePercent measures the cost per message when 1% of the messages are traced. The
// result includes exporting the spans to a fake OpenTelemetry collector.
func BenchmarkOnePercent(b *testing.B) {
	tr := newTracer(b, 1, func(_ http.ResponseWriter, r *http.Request) { _, _ = io.Copy(io.Discard, r.Body) })
	for n := store.Number(1); b.Loop(); n++ {
		if deliver(tr, n); len(tr.queue) >= maxBatch-5 {
			tr.flush(b.Context())
		}
	}
}
