package accounts

import (
	"strings"
	"testing"

	"smppbridge/bridge/billing"
)

func TestBudgetFinding(t *testing.T) {
	for _, c := range []struct {
		state            string
		stops, throttled bool
		want             string
	}{
		{billing.StateOK, true, false, ""},
		{billing.StateWarning, true, false, "The budget is almost spent"},
		{billing.StateSpent, false, false, "The budget is spent"},
		{billing.StateSpent, true, true, "The budget is spent"},
	} {
		var a Account
		a.setBudget(billing.Spending{State: c.state}, c.stops)
		var got string
		if finding := budgetFinding(&a); finding != nil {
			got = finding.Error()
		}
		if start, _, _ := strings.Cut(got, ":"); start != c.want || strings.Contains(got, "ESME_RTHROTTLED") != c.throttled {
			t.Errorf("unexpected budgetFinding %q for test case %+v", got, c)
		}
	}
}
