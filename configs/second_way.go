package configs

import (
	"slices"

	"smppbridge/configs/i18n"
)

// secondWayWarnings warns about accounts that set second_way but have only one provider. That
// option resends a one-time code through a second provider.
func secondWayWarnings(p *Policy) (w []error) {
	for i := range p.Accounts {
		a := &p.Accounts[i]
		if a.SecondWay > 0 && countProviders(p.Routes, a) < 2 {
			w = append(w, i18n.Errorf("accounts[%d].second_way: has no effect, because the account needs routes of two providers", i))
		}
	}
	return w
}

// countProviders returns the number of providers whose routes the account may use.
func countProviders(routes []Route, a *Account) int {
	companies := map[string]bool{}
	for i := range routes {
		r := &routes[i]
		if r.Name == a.Route || slices.Contains(a.Routes, r.Name) || a.Route == "" && len(a.Routes) == 0 && !r.OnlyNamed {
			companies[r.Company()] = true
		}
	}
	return len(companies)
}
