package kept

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// RefusedCounter returns the registry's counter of the unmatched texts that are not kept. It registers
// the counter at the first call. The registry may be nil.
func RefusedCounter(reg prometheus.Registerer) *prometheus.CounterVec {
	counter := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_bridge_refused_texts_total",
		Help: "Like smppbridge_bridge_unmatched_total, without the texts that keep_unmatched has kept."}, []string{"account"})
	if reg == nil {
		return counter
	}
	if earlier, ok := errors.AsType[prometheus.AlreadyRegisteredError](reg.Register(counter)); ok {
		return earlier.ExistingCollector.(*prometheus.CounterVec)
	}
	return counter
}

// IsOffer reports whether err is an [Offer].
func IsOffer(err error) bool {
	_, ok := err.(*Offer)
	return ok
}
