package dispatch

import (
	"math/bits"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/store"
)

// goldenRatio is 2^64 divided by the golden ratio (Fibonacci hashing). Its multiples spread
// evenly over all uint64 values, so even a short run of messages is divided accurately.
const goldenRatio = 0x9E3779B97F4A7C15

// assignedRoute returns the route that message n must use while that route is healthy. It returns
// nil if the message is outside the percentages of all its routes.
//
// The choice depends only on the message number. So batches, full routes and a new leader do
// not change the percentages.
func assignedRoute(routes policy.RouteChoice, n store.Number) *policy.Route {
	percentile, _ := bits.Mul64(uint64(n)*goldenRatio, 100)
	sum := 0
	for r := range routes.All() {
		if r.Percent == nil {
			continue
		}
		if sum += *r.Percent; int(percentile) < sum {
			return r
		}
	}
	return nil
}

// priorityOf returns a route's priority value for the messages that are not assigned to it. A route
// with a percentage comes last, so it gets additional messages only if the other routes fail.
func priorityOf(r *policy.Route) int {
	if r.Percent != nil {
		return configs.MaxPriority + 1 + r.Priority
	}
	return r.Priority
}

// A PreferFunc returns the preferred route of a message, or nil. Unlike an assigned route, a
// preferred route does not override priorities, and the message does not wait for it.
type PreferFunc func(routes policy.RouteChoice, t *policy.Template, n store.Number, phone string) *policy.Route

// canUsePreferred reports whether a message's preferred route is healthy and has room. s.mu is held.
func (s *routeStates) canUsePreferred(p *plannedMessage, failed []string, now time.Time) bool {
	for r, x := range s.healthy(p.group(), failed) {
		if r == p.preferred {
			return x.room(r, now) > 0 && !s.paced(x, p.group())
		}
	}
	return false
}
