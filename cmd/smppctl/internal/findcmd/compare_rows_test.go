package findcmd

import (
	"fmt"
	"slices"
	"testing"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/journal"
	"smppbridge/configs"
)

func routeGroup(carrier, route, template string, ended, delivered int64) journal.Group {
	return journal.Group{
		Key:  map[string]string{"carrier": carrier, "route": route, "template": template},
		Sums: journal.Sums{Accepted: ended, Ended: ended, Delivered: delivered, Segments: 2 * ended, Cost: billing.AmountOf(1)},
	}
}

func TestRows(t *testing.T) {
	o := comparison{By: []string{"route", "carrier"}, SameTemplates: true, Prices: map[string]billing.Amount{"old": billing.AmountOf(0.05)}}
	if got, want := o.Query(journal.Filter{}).By, []string{"carrier", "route", "template"}; !slices.Equal(got, want) {
		t.Errorf("query columns = %v, want %v", got, want)
	}
	var got []string
	for _, r := range o.Rows([]journal.Group{
		routeGroup("mobile", "", "A", 70, 0),
		routeGroup("mobile", "api", "A", 30, 29),
		routeGroup("mobile", "api", "B", 20, 19),
		routeGroup("mobile", configs.RouteDryRun, "OTHER", 70, 70),
		routeGroup("mobile", "old", "A", 900, 882),
		routeGroup("mobile", "old", "B", 50, 49),
		routeGroup("mobile", "old", "OTHER", 500, 0),
		routeGroup("telecom", "api", "A", 100, 60),
		routeGroup("telecom", "old", "A", 100, 98),
	}) {
		got = append(got, fmt.Sprint(r.Key, r.Traffic, r.Delivered, r.Cost, r.Worse))
	}
	want := []string{
		"map[carrier:mobile route:api] 0.05 48 2.00 false",
		"map[carrier:mobile route:old] 0.95 931 95.00 false",
		"map[carrier:telecom route:api] 0.5 60 1.00 true",
		"map[carrier:telecom route:old] 0.5 98 10.00 false",
	}
	if !slices.Equal(got, want) {
		t.Errorf("rows = %q, want %q", got, want)
	}
}

func TestRouteWithoutReportsIsNotJudged(t *testing.T) {
	open, failing := journal.Sums{Accepted: 1000}, journal.Sums{Accepted: 1000, Ended: 1000, Delivered: 500}
	if journal.DeliversLess(open, failing) || journal.DeliversLess(failing, open) {
		t.Error("DeliversLess = true, want false: one of the routes has no finished messages")
	}
}
