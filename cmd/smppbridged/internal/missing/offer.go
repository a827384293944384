package missing

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
)

// An Offer says what happens if the account gets an approved template.
type Offer struct {
	ClientText string      // the wording that the policy must match, if it is not the approved one
	Variables  []Variable  // only if the policy lacks the template
	Signatures []Signature // the account gets them too

	Accepts  int      // number of texts in the sample that the template would take
	Fallback int      // those of them that a template for any text takes now
	Misfits  int      // those of them that look like one-time codes or promotions of their own
	Others   []string // the other accounts that get the template
	Overlaps []template.Overlap

	matching template.Template
}

// A Variable has the kind that its values in the sample suggest, followed by wider kinds.
type Variable struct {
	Name  string
	Kinds []string
}

// offer completes g.Offer, except for its overlaps.
func (f *finder) offer(g *Group) {
	g.Offer = cmp.Or(g.Offer, &Offer{})
	o := g.Offer
	o.matching = g.Template.Template
	o.matching.Text = cmp.Or(o.ClientText, o.matching.Text)
	alone := f.compile(o.matching)
	values := map[string][]string{}
	for _, m := range g.members {
		match, err := alone.match(m.text)
		if err != nil {
			continue
		}
		for name, value := range valuesOf(match) {
			values[name] = append(values[name], value)
		}
		if sign := f.signature(match.SignName); !sign.Allowed && sign.Obtainable() && !slices.Contains(o.Signatures, sign) {
			o.Signatures = append(o.Signatures, sign)
		}
	}
	if !g.Template.InPolicy {
		o.guessKinds(values)
		for i := range f.doc.Accounts {
			if a := &f.doc.Accounts[i]; len(a.Templates) == 0 && a.SystemID != f.account.SystemID {
				o.Others = append(o.Others, a.SystemID)
			}
		}
	}
	f.countAccepted(g.Template, o)
}

func valuesOf(match template.Match) (values map[string]string) {
	_ = json.Unmarshal([]byte(match.Params), &values) // The matcher writes valid JSON.
	return values
}

// widerKinds lists the steps between a kind and the kind "any".
var widerKinds = map[string][]string{"decimal": {"number"}}

func (o *Offer) guessKinds(values map[string][]string) {
	literals := drafts.Placeholder.Split(o.matching.Text, -1)
	o.matching.Vars = map[string]template.VarRule{}
	for i, name := range variablesOf(o.matching.Text) {
		kind := infer.GuessKind(literals[i], literals[i+1], values[name])
		o.matching.Vars[name], _ = template.ParseRule(kind, 0, 0) // The drafter names valid kinds.
		kinds := slices.Concat([]string{kind}, widerKinds[kind], []string{template.Any.String()})
		o.Variables = append(o.Variables, Variable{name, slices.Compact(kinds)})
	}
}

// countAccepted also counts texts of other groups, because a more specific template may stay missing.
func (f *finder) countAccepted(t *Template, o *Offer) {
	alone := f.compile(o.matching)
	for _, m := range f.lacking {
		match, err := alone.listing.Match(m.text, alone.options)
		if err != nil {
			continue
		}
		if sign := f.signature(match.SignName); !sign.Allowed && !slices.Contains(o.Signatures, sign) {
			continue
		}
		o.Accepts++
		if m.fallback {
			o.Fallback++
		}
		if hidesOtherClass(t, match) {
			o.Misfits++
		}
	}
}

// findOverlaps compares each offered template with the other templates of the accounts that get it.
func (f *finder) findOverlaps() {
	offers := map[string]*Offer{}
	var list []template.Template
	for _, g := range f.report.Groups {
		if g.Offer != nil {
			offers[g.Template.Code], list = g.Offer, append(list, g.Offer.matching)
		}
	}
	if len(offers) == 0 {
		return
	}
	for _, t := range f.templates {
		if t.InPolicy && offers[t.Code] == nil {
			list = append(list, t.Template)
		}
	}
	meets := func(offered, other string) bool {
		o, t := offers[offered], f.templates[other]
		return o != nil && (t.allowed || t.InPolicy && len(o.Others) > 0)
	}
	overlaps, _ := f.newSet(list, nil).Overlaps(func(a, b string) bool { return meets(a, b) || meets(b, a) })
	for _, pair := range overlaps {
		if meets(pair.Winner, pair.Loser) {
			offers[pair.Winner].Overlaps = append(offers[pair.Winner].Overlaps, pair)
		}
		if meets(pair.Loser, pair.Winner) {
			offers[pair.Loser].Overlaps = append(offers[pair.Loser].Overlaps, pair)
		}
	}
}

func variablesOf(text string) (names []string) {
	for _, found := range drafts.Placeholder.FindAllStringSubmatch(text, -1) {
		names = append(names, found[1])
	}
	return names
}

// clientText returns the clients' wording of a draft, with the variables' names in the text that
// was filed for it. It fails unless it is certain which value each of these variables gets.
func clientText(d *drafts.Draft, filed string) (_ string, fits bool) {
	taken := variablesOf(filed)
	old, renamed := variablesOf(d.Text), taken
	if wordingOf(filed) != wordingOf(d.Text) { // The order can have changed, so only names tell.
		old = slices.DeleteFunc(old, func(name string) bool { return slices.Contains(taken, name) })
		renamed = slices.DeleteFunc(slices.Clone(taken), d.Uses)
		switch {
		case len(renamed) == 0:
			return d.ForClients().Text, true
		case len(renamed) > 1 || len(old) != 1:
			return "", false
		}
	}
	return drafts.Placeholder.ReplaceAllStringFunc(d.ForClients().Text, func(placeholder string) string {
		name := strings.Trim(placeholder, "${}")
		if i := slices.Index(old, name); i >= 0 {
			return "${" + renamed[i] + "}"
		}
		for slices.Contains(renamed, name) {
			name += "_"
		}
		return "${" + name + "}"
	}), true
}
