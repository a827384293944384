package outcome

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// If a delivery report is missing, the bridge polls the provider's API for the message's state.
// These are the possible results of a poll.
const (
	pollEnded   = "ended"
	pollWaiting = "waiting" // the API has no delivery result yet
	pollUnknown = "unknown" // the API has no record of the message
	pollFailed  = "failed"  // the query failed
)

// outcomeMetrics counts delivery reports. It also counts the messages whose report is missing.
type outcomeMetrics struct {
	reports    *prometheus.CounterVec
	unresolved prometheus.Counter
	noOutID    prometheus.Counter
	polls      *prometheus.CounterVec
	ages       *prometheus.CounterVec
}

func newOutcomeMetrics(reg prometheus.Registerer) *outcomeMetrics {
	f := promauto.With(reg)
	m := &outcomeMetrics{
		reports: f.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_reports_total", Help: "Delivery reports, by result."}, []string{"result"}),
		unresolved: f.NewCounter(prometheus.CounterOpts{
			Name: "smppbridge_bridge_unresolved_total",
			Help: "Messages that got the state UNKNOWN because the result of their API call could not be determined."}),
		noOutID: f.NewCounter(prometheus.CounterOpts{
			Name: "smppbridge_bridge_out_id_missing_total",
			Help: "Messages that got the state UNKNOWN because the API lists a fitting SMS without an OutId."}),
		polls: f.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_polls_total",
			Help: "Messages polled because their delivery report was missing, by result."}, []string{"result"}),
		ages: f.NewCounterVec(prometheus.CounterOpts{
			Name: "smppbridge_bridge_unreported_total",
			Help: "Sent messages that had no delivery report at the given age."}, []string{"age"}),
	}
	for _, r := range []string{"applied", "duplicate", "orphaned", "mismatch", "interim", "simulated"} {
		m.reports.WithLabelValues(r)
	}
	for _, result := range []string{pollEnded, pollWaiting, pollUnknown, pollFailed} {
		m.polls.WithLabelValues(result)
	}
	for _, after := range pollAfter {
		m.ages.WithLabelValues(after.label)
	}
	return m
}

// polled counts one poll with the given result.
func (m *outcomeMetrics) polled(result string) { m.polls.WithLabelValues(result).Inc() }

// unreported counts a message that still has no report at the given age.
func (m *outcomeMetrics) unreported(age time.Duration) { m.ages.WithLabelValues(ageLabel(age)).Inc() }

// ageLabel returns the metric label for a message's age. It rounds the age down to one of the
// polling times in pollAfter.
func ageLabel(age time.Duration) string {
	label := pollAfter[0].label
	for _, after := range pollAfter {
		if age >= after.age {
			label = after.label
		}
	}
	return label
}
