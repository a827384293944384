package dispatch

import (
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// When the provider throttles an API call, the route's rate is halved. Each second, the rate
// then grows by a tenth of the route's qps setting (calls per second).
const (
	// The store accepts only integer limits, so rates are converted to API calls per rateScale
	// seconds.
	rateScale        = 1000
	rateIncrease     = 0.1                    // increase per second, as a fraction of qps
	minRate          = 0.01                   // lowest rate, as a fraction of qps
	throttleTogether = 500 * time.Millisecond // minimum time between two halvings
)

// A rate is the number of API calls per second that a route may currently make. After
// throttling, this number is below the route's qps. A zero-valued struct allows the full qps.
type rate struct {
	base   float64
	at     time.Time // time when the field "base" was set
	halved bool
}

// now returns the rate at the given time.
func (t *rate) now(qps int, at time.Time) float64 {
	if !t.halved {
		return float64(qps)
	}
	return min(float64(qps), t.base+rateIncrease*float64(qps)*at.Sub(t.at).Seconds())
}

// halve halves the rate after the provider has throttled an API call.
func (t *rate) halve(qps int, at time.Time) {
	if t.halved && at.Sub(t.at) < throttleTogether {
		return
	}
	t.base, t.at, t.halved = max(t.now(qps, at)/2, minRate*float64(qps)), at, true
}

// charge returns the store.Charge that counts one API call against the route's rate limit. The
// replicated store enforces this limit for the whole cluster. The store does not read the
// policy, so the Charge also carries the limit's value.
func (s *routeStates) charge(r *configs.Route) []store.Charge {
	s.mu.Lock()
	perSecond := float64(r.QPS)
	if x := s.states[r.Name]; x != nil {
		perSecond = x.rate.now(r.QPS, s.node.Steady())
	}
	s.mu.Unlock()
	return []store.Charge{{Key: "route/" + r.Name, Amount: 1, Rules: []store.Rule{{
		Kind: store.RuleBucket, Limit: max(1, uint32(perSecond*rateScale)), Period: rateScale * time.Second.Milliseconds(),
		Burst: burst(perSecond)}}}}
}

// burst returns how many calls may start together at the given rate.
func burst(perSecond float64) uint32 { return max(1, uint32(perSecond/10)) }
