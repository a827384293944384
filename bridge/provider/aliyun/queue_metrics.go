package aliyun

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// reportDropped is a value of the metric label "result". It marks an invalid message that was
// deleted from an Alibaba Cloud message queue.
const reportDropped = "dropped"

// These are the values of the metric label "request".
const (
	requestToken   = "token"
	requestReceive = "receive"
	requestDelete  = "delete"
)

// These are the values of the label "result" in the metric that counts requests.
const (
	requestOK     = "ok"
	requestFailed = "failed"
)

// queueMetrics counts the requests to Alibaba Cloud's message queues, and the messages received
// from them.
type queueMetrics struct {
	messages *prometheus.CounterVec
	requests *prometheus.CounterVec
	failing  *prometheus.GaugeVec
}

// newQueueMetrics registers the counters; reg may be nil.
func newQueueMetrics(reg prometheus.Registerer) (*queueMetrics, error) {
	m := &queueMetrics{
		messages: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_aliyun_queue_messages_total",
			Help: "Messages received from message queues, by queue, kind and result.",
		}, []string{"queue", "kind", "result"}),
		requests: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_aliyun_queue_requests_total",
			Help: "Receive, delete and token requests for message queues, by result.",
		}, []string{"queue", "kind", "request", "result"}),
		failing: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "smppbridge_aliyun_queue_failing",
			Help: "1 if this node reads the message queue, and its latest try has failed.",
		}, []string{"queue", "kind"}),
	}
	return m, errors.Join(register(reg, &m.messages), register(reg, &m.requests), register(reg, &m.failing))
}

// add initializes the counters of a queue to 0.
func (m *queueMetrics) add(queue, kind string) {
	for _, result := range []string{reportTaken, reportPending, reportBad, reportRefused, reportDropped} {
		m.messages.WithLabelValues(queue, kind, result)
	}
	for _, request := range []string{requestToken, requestReceive, requestDelete} {
		for _, result := range []string{requestOK, requestFailed} {
			m.requests.WithLabelValues(queue, kind, request, result)
		}
	}
}

// polled records whether a poll got an answer from the queue.
func (m *queueMetrics) polled(r *queueReader, err error) {
	failing := 0.0
	if err != nil {
		failing = 1
	}
	m.failing.WithLabelValues(r.name, r.kind).Set(failing)
}

func (m *queueMetrics) count(r *queueReader, result string, n int) {
	m.messages.WithLabelValues(r.name, r.kind, result).Add(float64(n))
}

func (m *queueMetrics) request(r *queueReader, request string, err error) {
	result := requestOK
	if err != nil {
		result = requestFailed
	}
	m.requests.WithLabelValues(r.name, r.kind, request, result).Inc()
}
