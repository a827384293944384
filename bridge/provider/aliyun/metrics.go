package aliyun

import (
	"errors"
	"time"

	"github.com/prometheus/client_golang/prometheus"
)

// callMetrics holds the Client's metrics.
type callMetrics struct {
	calls   *prometheus.CounterVec
	seconds *prometheus.HistogramVec
	finds   *prometheus.CounterVec
}

// Values of the result label for Find.
const (
	findKnown   = "known"
	findUnknown = "unknown"
	findError   = "error"
)

// newCallMetrics registers the Client's metrics; reg may be nil.
func newCallMetrics(reg prometheus.Registerer) (*callMetrics, error) {
	m := &callMetrics{
		calls: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_aliyun_calls_total",
			Help: "SendSms and SendBatchSms calls, by route and result code.",
		}, []string{"route", "code"}),
		seconds: prometheus.NewHistogramVec(prometheus.HistogramOpts{
			Name:    "smppbridge_aliyun_call_seconds",
			Help:    "Duration of SendSms and SendBatchSms calls, including unanswered calls.",
			Buckets: []float64{.005, .01, .025, .05, .1, .25, .5, 1, 2.5, 5, 10},
		}, []string{"route"}),
		finds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_aliyun_finds_total",
			Help: "Queries whether an uncertain call was executed, by route and result.",
		}, []string{"route", "result"}),
	}
	err := errors.Join(register(reg, &m.calls), register(reg, &m.seconds), register(reg, &m.finds))
	return m, err
}

// addRoute initializes a route's counters to 0, so that Prometheus sees the first error as an
// increase.
func (m *callMetrics) addRoute(name string, t *Table) {
	for _, list := range [][]row{t.rows, t.families} {
		for _, r := range list {
			m.calls.WithLabelValues(name, r.code)
		}
	}
	m.calls.WithLabelValues(name, codeOther)
	m.calls.WithLabelValues(codeOther, codeNoRoute)
	m.seconds.WithLabelValues(name)
	for _, result := range []string{findKnown, findUnknown, findError} {
		m.finds.WithLabelValues(name, result)
	}
}

func (m *callMetrics) count(route, code string) { m.calls.WithLabelValues(route, code).Inc() }

func (m *callMetrics) observe(route string, took time.Duration) {
	m.seconds.WithLabelValues(route).Observe(took.Seconds())
}

// These are the values of the "result" label for pushed delivery reports. Alibaba Cloud pushes
// the reports over HTTP.
const (
	reportTaken     = "taken"     // committed to the store, or saved for a later commit
	reportPending   = "pending"   // a report without a final state
	reportBad       = "bad"       // a JSON array element that is not a report
	reportRefused   = "refused"   // not committed, so Alibaba Cloud is told to retry
	reportForbidden = "forbidden" // a push, or a test of a callback URL, lacks the correct secret
	reportMalformed = "malformed" // a request with an unreadable body
)

// pushMetrics records the number and duration of Alibaba Cloud's HTTP callbacks.
type pushMetrics struct {
	reports, messages *prometheus.CounterVec
	seconds           prometheus.Histogram
}

// newPushMetrics registers the push handler's metrics; reg may be nil.
func newPushMetrics(reg prometheus.Registerer) (*pushMetrics, error) {
	reports := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_aliyun_reports_total",
		Help: "Pushed delivery reports, by result. The results forbidden and malformed count requests.",
	}, []string{"result"})
	messages := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_aliyun_incoming_total",
		Help: "Pushed incoming messages, by result. The result malformed counts requests.",
	}, []string{"result"})
	seconds := prometheus.NewHistogram(prometheus.HistogramOpts{
		Name:    "smppbridge_aliyun_callback_seconds",
		Help:    "Time to answer a push or a check of the callback URL. Alibaba Cloud waits 0.7 seconds.",
		Buckets: []float64{.005, .01, .025, .05, .1, .2, .35, .5, .7, 1, 2.5},
	})
	err := errors.Join(register(reg, &reports), register(reg, &messages), register(reg, &seconds))
	for _, result := range []string{
		reportTaken, reportPending, reportBad, reportRefused, reportForbidden, reportMalformed,
	} {
		reports.WithLabelValues(result)
	}
	for _, result := range []string{reportTaken, reportBad, reportRefused, reportMalformed} {
		messages.WithLabelValues(result)
	}
	return &pushMetrics{reports: reports, messages: messages, seconds: seconds}, err
}

// countCommit adds n to the "taken" counter if err is nil, and to the "refused" counter
// otherwise.
func countCommit(c *prometheus.CounterVec, n int, err error) {
	result := reportTaken
	if err != nil {
		result = reportRefused
	}
	c.WithLabelValues(result).Add(float64(n))
}

// register registers *c. If an equal collector is already registered, *c is set to that
// collector.
func register[C prometheus.Collector](reg prometheus.Registerer, c *C) error {
	if reg == nil {
		return nil
	}
	err := reg.Register(*c)
	if twice := new(prometheus.AlreadyRegisteredError); errors.As(err, twice) {
		if existing, same := twice.ExistingCollector.(C); same {
			*c = existing
			return nil
		}
	}
	return err
}
