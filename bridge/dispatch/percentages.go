package dispatch

import (
	"math/bits"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// goldenRatio is 2^64 divided by the golden ratio (Fibonacci hashing). Its multiples spread
// evenly over all uint64 values, so even a short run of messages is divided accurately.
const goldenRatio = 0x9E3779B97F4A7C15

// assignedRoute returns the route that message n must use while that route is healthy. It returns
// nil unless the weights of the message's preferred routes are percentages.
//
// The choice depends only on the message number. So batches, full routes and a new leader do
// not change the percentages.
func assignedRoute(routes policy.RouteChoice, n store.Number) *policy.Route {
	if !hasPercentages(routes) {
		return nil
	}
	percentile, _ := bits.Mul64(uint64(n)*goldenRatio, 100)
	sum := 0
	for r := range routes.All() {
		if sum += r.Weight; int(percentile) < sum {
			return r
		}
	}
	return nil
}

// hasPercentages reports whether the routes with the lowest priority value include both a message
// centre and an SMS API, and have weights that add up to 100.
func hasPercentages(routes policy.RouteChoice) bool {
	var sum, centres, priority int
	for r := range routes.All() {
		if sum > 0 && r.Priority != priority {
			break
		}
		sum, priority = sum+r.Weight, r.Priority
		if r.TakesTexts() {
			centres += r.Weight
		}
	}
	return sum == 100 && centres > 0 && centres < sum
}
