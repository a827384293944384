package dispatch

import (
	"time"

	"smppbridge/configs"
	"smppbridge/store"
)

// When the provider throttles a call, the route's rate is halved. The rate then grows each
// second by a tenth of the configured qps.
const (
	rateScale        = 1000                   // the store needs integer limits, so rates are given to it in calls per 1,000 seconds
	rateIncrease     = 0.1                    // increase per second, as a fraction of qps
	minRate          = 0.01                   // lowest rate, as a fraction of qps; a lower rate would recover too slowly
	throttleTogether = 500 * time.Millisecond // after the rate is halved, further throttled calls are ignored for this long
)

// rate is the number of calls per second that a route may make. It drops below the route's qps
// after throttling. The zero value allows the full qps.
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

// halve halves the rate after the provider has throttled a call.
func (t *rate) halve(qps int, at time.Time) {
	if t.halved && at.Sub(t.at) < throttleTogether {
		return
	}
	t.base, t.at, t.halved = max(t.now(qps, at)/2, minRate*float64(qps)), at, true
}

// charge returns the store.Charge that counts one call against the route's rate limit. The
// replicated store enforces the limit, so it applies to the whole cluster. The Charge also
// contains the value of the limit, because the store does not read the policy.
func (s *routeStates) charge(r *configs.Route) []store.Charge {
	s.mu.Lock()
	perSecond := float64(r.QPS)
	if x := s.states[r.Name]; x != nil {
		perSecond = x.rate.now(r.QPS, s.node.Steady())
	}
	s.mu.Unlock()
	return []store.Charge{{Key: "route/" + r.Name, Amount: 1, Rules: []store.Rule{{
		Kind: store.RuleBucket, Limit: max(1, uint32(perSecond*rateScale)), Period: rateScale * time.Second.Milliseconds(),
		Burst: max(1, uint32(perSecond/10))}}}}
}
