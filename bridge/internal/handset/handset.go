// Package handset exports the time from the acceptance of a message to its delivery as a histogram.
package handset

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/configs"
)

// Times is the histogram of one node.
type Times struct{ seconds *prometheus.HistogramVec }

// NewTimes registers the histogram. The registry may be nil.
func NewTimes(reg prometheus.Registerer) *Times {
	return &Times{promauto.With(reg).NewHistogramVec(prometheus.HistogramOpts{
		Name: "smppbridge_bridge_handset_seconds",
		Help: "Time from acceptance to delivery, for the messages that were delivered while this node was the leader. " +
			"It includes waits for a schedule or for sending hours. Dry runs do not count.",
		Buckets: []float64{1, 2, 3, 5, 10, 20, 30, 60, 120, 300, 3600},
	}, []string{"class", "route"})}
}

// UsePolicy starts the policy's series at 0, so that rate() sees the first deliveries of a new leader.
func (t *Times) UsePolicy(p *configs.Policy) {
	classes := map[string]bool{}
	for i := range p.Templates {
		classes[p.Templates[i].Class] = true
	}
	for class := range classes {
		for i := range p.Routes {
			t.seconds.WithLabelValues(class, p.Routes[i].Name)
		}
	}
}

// ObserveHandset counts one delivery. store.ResultObserver describes the calls.
func (t *Times) ObserveHandset(class, route string, ms int64) {
	if route == configs.RouteDryRun {
		return
	}
	// An old cluster version does not record the class of a long message.
	t.seconds.WithLabelValues(cmp.Or(class, "other"), route).Observe(float64(ms) / 1000)
}
