package policy

import (
	"slices"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/store"
)

// This file has the limits of the copies that an operator's resend makes. The limits of submits do not count a
// copy, because its original has passed them. Of the limits that count each SMS, copies leave half to the client.

// rulesOfCopy returns the limits per phone for a copy. They are rounded up, so that a limit of 1 allows it.
func rulesOfCopy(rules []store.Rule) []store.Rule {
	rules = slices.Clone(rules)
	for i := range rules {
		rules[i].Limit = (rules[i].Limit + 1) / 2
	}
	return rules
}

// BudgetOfCopies returns half of what the account's budgets still allow, if one can stop template t.
func (a *Account) BudgetOfCopies(t *Template, now time.Time) (rest billing.Amount, isLimited bool) {
	if !a.Budget.Limited() || !a.budgetStops(t) {
		return 0, false
	}
	s := a.Meter.Spending(now)
	for _, u := range []billing.Usage{s.Day, s.Month} {
		if u.Budget > 0 && (!isLimited || u.Budget-u.Spent < rest) {
			rest, isLimited = u.Budget-u.Spent, true
		}
	}
	return rest / 2, isLimited
}
