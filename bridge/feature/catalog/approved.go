package catalog

import (
	"maps"
	"slices"
	"sync"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
)

// Approved returns the approved templates and signatures of each Alibaba Cloud account, ready for
// matching. It implements policy.Hooks.Approved.
func (a *Accounts) Approved() (sets []*template.Set) {
	approved := a.known.Load().approved
	for _, account := range slices.Sorted(maps.Keys(approved)) {
		if set := approved[account](); set != nil {
			sets = append(sets, set)
		}
	}
	return sets
}

// compileOnDemand returns a function that compiles the approved part of a catalog once. Only a
// refused text needs the result. It leaves out what a policy could not use either.
func compileOnDemand(c provider.Catalog) func() *template.Set {
	return sync.OnceValue(func() *template.Set {
		var templates []template.Template
		for _, t := range c.Templates {
			one := []template.Template{{Code: t.Code, Text: t.Text}}
			if _, err := template.New(one, nil); err == nil && t.State.Passed() {
				templates = append(templates, one...)
			}
		}
		var signatures []string
		for _, s := range c.Signatures {
			if _, err := template.New(nil, []string{s.Name}); err == nil && s.State.Passed() {
				signatures = append(signatures, s.Name)
			}
		}
		set, _ := template.New(templates, signatures) // After an error, there is only no advice.
		return set
	})
}
