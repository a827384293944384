package billing

import (
	"slices"

	"smppbridge/configs"
)

// Unpriced returns the sorted classes whose messages cost nothing, although the policy has other
// prices. Bills and budgets do not count these messages. It considers only the given templates, or
// all if there are none.
func Unpriced(p *configs.Policy, codes []string) (classes []string) {
	hasPrices := slices.ContainsFunc(p.Routes, func(r configs.Route) bool { return r.Cost > 0 })
	for _, class := range p.Classes {
		hasPrices = hasPrices || class.Cost > 0
	}
	if !hasPrices {
		return nil
	}
	hasFreeRoute := p.RoutedTemplates(func(r *configs.Route) bool { return r.Cost == 0 })
	for i := range p.Templates {
		t := &p.Templates[i]
		wanted := len(codes) == 0 || slices.Contains(codes, t.Code)
		if wanted && p.Classes[t.Class].Cost == 0 && hasFreeRoute(t.Code) {
			classes = append(classes, t.Class)
		}
	}
	slices.Sort(classes)
	return slices.Compact(classes)
}
