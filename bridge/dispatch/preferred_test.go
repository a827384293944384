package dispatch

import (
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// preferCentre is a PreferFunc. It selects the route "api" for every fifth message. For all
// other messages, it selects the SMSC route.
func preferCentre(routes policy.RouteChoice, _ *policy.Template, n store.Number, _ string) *policy.Route {
	for r := range routes.All() {
		if (r.Name == "api") == (n%5 == 1) {
			return r
		}
	}
	return nil
}

func TestPreferredRoute(t *testing.T) {
	for _, tt := range []struct {
		name, centre, api, broken    string
		messages, minCount, maxCount int
	}{
		{"batching respects the preference of each message", "", "weight: 9", "", 5, 1, 1},
		{"priority takes precedence", "priority: 1", "weight: 1", "", 20, 20, 20},
		{"percent takes precedence", "", "percent: 100", "", 20, 20, 20},
		{"failover", "", "weight: 1", "old", 20, 20, 20},
		{"another route is used if the preferred route is busy", "", "weight: 1", "", 400, 200, 400},
	} {
		inRefusingRig(t, tt.name, movePolicy(tt.centre, tt.api), func(_ *testing.T, r *refusingRig) {
			synctest.Wait()
			r.planner.prefer = preferCentre
			r.fail(provider.Answer{Kind: store.OutcomeRetry, Outage: true}, func(c provider.Call) bool { return c.Route == tt.broken })
			r.wantSent(3*time.Second, r.accept("main", "批1", tt.messages)...)
			r.wantSentByAPI(tt.minCount, tt.maxCount)
		})
	}
}
