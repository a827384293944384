package dispatch

import (
	"math/bits"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/store"
)

// goldenRatio is 2^64 divided by the golden ratio (Fibonacci hashing). Its multiples spread
// evenly over all uint64 values. So assignedRoute divides even a small number of messages
// accurately among the routes.
const goldenRatio = 0x9E3779B97F4A7C15

// assignedRoute implements the route option "percent", which gives a route a fixed share of the
// messages. It returns the route that message n is assigned to, or nil. The message must use
// that route while the route is healthy.
//
// The choice depends only on the message number. So the shares are not affected by batching,
// busy routes or a leader change.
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

// priorityOf returns the priority of r. Lower values are tried first. A route with the option
// "percent" comes last, because it gets its share through assignedRoute. It gets further
// messages only if the other routes fail.
func priorityOf(r *policy.Route) int {
	if r.Percent != nil {
		return configs.MaxPriority + 1 + r.Priority
	}
	return r.Priority
}

// A PreferFunc returns the preferred route of a message, or nil. Both assignedRoute and the
// route priorities take precedence over this preference. If the preferred route is busy, the
// message uses another route.
type PreferFunc func(routes policy.RouteChoice, t *policy.Template, n store.Number, phone string) *policy.Route

// canUsePreferred reports whether a message's preferred route is healthy and has capacity for
// another API call. The caller must hold s.mu.
func (s *routeStates) canUsePreferred(p *plannedMessage, now time.Time) bool {
	for r, x := range s.healthy(p.group(), avoidFailed) {
		if r == p.preferred {
			return s.takes(p, r, x, now)
		}
	}
	return false
}
