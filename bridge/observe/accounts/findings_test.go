package accounts

import (
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/feature/billing"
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

func TestFindingNamesTheFirstSessionsWithTheOldPassword(t *testing.T) {
	const session = "a, since 1970-01-01 08:00 UTC+8"
	for n, want := range map[int]string{
		1: "1 session still uses the old password: " + session + ".",
		6: "6 sessions still use the old password: " + strings.Repeat(session+"; ", 4) + session + ".",
	} {
		binds := slices.Repeat([]Bind{{Address: "a", Since: time.Unix(0, 0), OldPassword: true}, {Address: "b"}}, n)
		if got := passwordFinding(&Account{Binds: binds}).Error(); got != want {
			t.Errorf("finding = %q, want %q", got, want)
		}
	}
}
