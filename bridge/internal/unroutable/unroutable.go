// Package unroutable has the counter of accepted messages that lose their template or their routes.
// Package bridge counts them when they end. But the stored result of a long text does not show whether
// it has ever matched a template, so package policy counts those when it matches them.
package unroutable

import (
	"errors"

	"github.com/prometheus/client_golang/prometheus"
)

// Counter returns the counter of a registry, and registers it at the first call. The registry may be nil.
func Counter(reg prometheus.Registerer) *prometheus.CounterVec {
	c := prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "smppbridge_bridge_unroutable_total",
		Help: "Accepted messages that failed because the policy lacks their template or a route for them.",
	}, []string{"template"})
	if reg == nil {
		return c
	}
	if earlier, ok := errors.AsType[prometheus.AlreadyRegisteredError](reg.Register(c)); ok {
		return earlier.ExistingCollector.(*prometheus.CounterVec)
	}
	return c
}
