package bridge

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"

	"smppbridge/configs"
)

// handsetTimes exports the time from the acceptance of a message to its delivery.
type handsetTimes struct{ seconds *prometheus.HistogramVec }

// newHandsetTimes registers the histogram. The registry may be nil.
func newHandsetTimes(reg prometheus.Registerer) *handsetTimes {
	return &handsetTimes{promauto.With(reg).NewHistogramVec(prometheus.HistogramOpts{
		Name: "smppbridge_bridge_handset_seconds",
		Help: "Time from acceptance to delivery, for the messages that were delivered while this node was the leader. " +
			"It includes waits for a schedule or for sending hours. Dry runs do not count.",
		Buckets: []float64{1, 2, 3, 5, 10, 20, 30, 60, 120, 300, 3600},
	}, []string{"class", "route"})}
}

// usePolicy starts the policy's series at 0, so that rate() sees the first deliveries of a new leader.
func (t *handsetTimes) usePolicy(p *configs.Policy) {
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

// observe counts one delivery. store.ResultObserver describes the calls.
func (t *handsetTimes) observe(class, route string, ms int64) {
	if route == configs.RouteDryRun {
		return
	}
	// A long message that an old release has stored has no class.
	t.seconds.WithLabelValues(cmp.Or(class, "other"), route).Observe(float64(ms) / 1000)
}
