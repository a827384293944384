// Package templatecheck answers questions about a policy's templates for smppctl and the console:
// which template hides another, and which variables may be shortened. It asks the matcher that
// the nodes use.
package templatecheck

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs"
)

// ByDestination corrects overlaps for each template's effective "numbers". It drops the pairs that
// share no destination, and a Loser is Hidden only if the Winner allows all its destinations.
func ByDestination(p *configs.Policy, overlaps []template.Overlap) (list []template.Overlap) {
	numbers := make(map[string]string, len(p.Templates))
	for _, t := range p.Templates {
		numbers[t.Code] = cmp.Or(t.Numbers, p.Classes[t.Class].Numbers, configs.NumbersMainland)
	}
	for _, o := range overlaps {
		winsEverywhere := numbers[o.Winner] == configs.NumbersAny || numbers[o.Winner] == numbers[o.Loser]
		if winsEverywhere || numbers[o.Loser] == configs.NumbersAny {
			o.Hidden = o.Hidden && winsEverywhere
			list = append(list, o)
		}
	}
	return list
}

// Hidden returns the pairs of a valid policy in which the given template hides another or is hidden.
func Hidden(p *configs.Policy, code string) (list []adminapi.HiddenTemplate) {
	set, err := compile(p, withFixedTextOf(p, code)...)
	if err != nil {
		return nil
	}
	overlaps, _ := set.Overlaps(func(a, b string) bool { return a == code || b == code })
	for _, o := range ByDestination(p, overlaps) {
		if !o.Hidden {
			continue
		}
		if pair := withAccounts(p, o); len(pair.Accounts) > 0 {
			list = append(list, pair)
		}
	}
	return list
}

var variable = regexp.MustCompile(`\$\{[^}]*\}`)

// SameWording reports whether two texts of templates differ at most in the names of their variables.
func SameWording(a, b string) bool {
	return slices.Equal(variable.Split(strings.TrimSpace(a), -1), variable.Split(strings.TrimSpace(b), -1))
}

// withFixedTextOf returns the templates with the same fixed text as the given one. No others can
// hide each other, so a large policy need not be compiled.
func withFixedTextOf(p *configs.Policy, code string) (list []configs.Template) {
	own, _ := adminapi.TemplateOf(p, code)
	fixed := variable.Split(strings.TrimSpace(own.Text), -1)
	for _, t := range p.Templates {
		text := strings.TrimSpace(t.Text)
		if strings.HasPrefix(text, fixed[0]) && slices.Equal(variable.Split(text, -1), fixed) {
			list = append(list, t)
		}
	}
	return list
}

func withAccounts(p *configs.Policy, o template.Overlap) adminapi.HiddenTemplate {
	pair := adminapi.HiddenTemplate{Template: o.Loser, By: o.Winner}
	winner, _ := adminapi.TemplateOf(p, o.Winner)
	loser, _ := adminapi.TemplateOf(p, o.Loser)
	for _, id := range winner.Accounts {
		if _, hasBoth := slices.BinarySearch(loser.Accounts, id); hasBoth {
			pair.Accounts = append(pair.Accounts, id)
		} else {
			pair.Lacking = append(pair.Lacking, id)
		}
	}
	return pair
}

// compile compiles some templates with the classes of p.
func compile(p *configs.Policy, templates ...configs.Template) (*template.Set, error) {
	part := &configs.Policy{Templates: templates, Classes: p.Classes, Reconcile: p.Reconcile}
	x, err := policy.NewExplainer(part, "", "")
	if err != nil {
		return nil, err
	}
	return x.Account().TemplateSet, nil
}
