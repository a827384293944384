package coverage

import (
	"cmp"
	"encoding/json"
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

// An Offer says what happens if the account gets an approved template.
type Offer struct {
	ClientText string      // the wording that the policy must match, if it is not the approved one
	Variables  []Variable  // only if the policy lacks the template
	Signatures []Signature // those of the texts; the account gets the ones that it lacks
	Amounts    []string    // the variables that reach the phone without their commas
	GivesCode  bool        // the template is a new notice with a code, so it can get the class otp
	KeepOTP    bool        // that class is preselected

	Change     *Change // nil if phones get all texts as they are
	Overfilled string  // the variable whose values break the attribute of its draft

	Accepts  int      // number of texts that the template would take
	Fallback int      // those of them that a template for any text takes now
	Misfits  int      // those of them that look like one-time codes or promotions of their own
	Takes    int      // number of texts that it would take from the account's other templates
	Others   []string // the other accounts that get the template
	Diverted []string // those of them that can send such texts with a template for any text now
	Overlaps []template.Overlap

	matching template.Template
}

// A Variable has the kind that its values suggest, followed by the other choices.
type Variable struct {
	Name  string
	Kinds []string
}

// offer completes the offers of groups, and the batch.
func (f *finder) offer(groups []*Group) {
	if len(groups) == 0 {
		return
	}
	offers := map[string]*Offer{}
	for _, g := range groups {
		g.Offer = cmp.Or(g.Offer, &Offer{})
		f.describe(g, g.Offer)
		offers[g.Template.Code] = g.Offer
		if g.OtherOffer != nil {
			f.describe(g, g.OtherOffer)
			f.compare(map[string]*Offer{g.Template.Code: g.OtherOffer})
		}
	}
	f.compare(offers)
	f.report.Batch = f.batch(groups)
}

// describe fills in what an offer means for the group's own texts.
func (f *finder) describe(g *Group, o *Offer) {
	t := g.Template
	o.matching = t.Template
	isDropped := func(name string) bool { return !slices.Contains(variablesOf(t.Approved), name) }
	if o.ClientText != "" {
		o.matching.Text, o.matching.Vars = o.ClientText, map[string]template.VarRule{}
		for _, name := range variablesOf(o.ClientText) {
			if isDropped(name) { // Alibaba Cloud never sees the value, so it can be an address.
				o.matching.Vars[name] = template.VarRule{Kind: template.Free}
			}
		}
	}
	alone := f.compile(o.matching)
	values := map[string][]string{}
	for _, m := range g.members {
		match, err := alone.match(m.text)
		if err != nil {
			continue
		}
		for name, value := range valuesOf(match.Params) {
			values[name] = append(values[name], value)
		}
		if sign := f.signature(match.SignName); (sign.Allowed || sign.Obtainable()) && !o.hasSignature(sign.Name) {
			o.Signatures = append(o.Signatures, sign)
		}
	}
	if !t.InPolicy {
		o.guessKinds(values, codeVariable(f.unadopted[t.Code]), f.filedAs[t.Code].filedAsOthers())
		for _, v := range o.Variables {
			if v.Kinds[0] == decimal && !isDropped(v.Name) {
				o.Amounts = append(o.Amounts, v.Name)
			}
		}
		hasCode := template.DoubtfulCode.In(t.Text)
		o.GivesCode = hasCode && t.Class == configs.ClassNotice
		asCode := drafts.Draft{Class: drafts.OTP, ClientText: o.matching.Text}
		o.KeepOTP = o.GivesCode && drafts.IsDraftName(t.Name) && !asCode.PrefersWhole()
		o.Others, o.Diverted = f.otherGainers()
	}
	o.Change = f.changeOf(o.matching, t.Approved, g.members)
}

// otherGainers returns the other accounts that get each new template, and those of them that have
// a template for any text.
func (k *known) otherGainers() (all, diverted []string) {
	hasCatchAll := slices.ContainsFunc(k.doc.Templates, func(t configs.Template) bool { return takesAnyText(t.Text) })
	for i := range k.doc.Accounts {
		a := &k.doc.Accounts[i]
		if len(a.Templates) > 0 || a.SystemID == k.account.SystemID {
			continue
		}
		all = append(all, a.SystemID)
		if hasCatchAll || a.FallbackTemplate != "" {
			diverted = append(diverted, a.SystemID)
		}
	}
	return all, diverted
}

func (o *Offer) hasSignature(name string) bool {
	return slices.ContainsFunc(o.Signatures, func(s Signature) bool { return s.Name == name })
}

func valuesOf(params string) (values map[string]string) {
	_ = json.Unmarshal([]byte(params), &values) // The matcher writes valid JSON.
	return values
}

const decimal = "decimal" // the kind that sends an amount without its commas

// widerKinds lists the steps between a kind and the kind "any".
var widerKinds = map[string][]string{decimal: {"number"}, codeAttribute: {"alnum"}}

func (o *Offer) guessKinds(values map[string][]string, codeVariable string, asOthers []string) {
	text := o.matching.Text
	o.matching.Vars = map[string]template.VarRule{}
	for _, name := range variablesOf(text) {
		var kind string
		keepsCommas := mayBeLists(values[name]) || slices.Contains(asOthers, name)
		switch {
		case name == codeVariable:
			kind = codeAttribute
		case !fitsKind(template.Any.String(), values[name]):
			kind = template.Free.String()
		case strings.HasPrefix(name, drafts.TextName): // An admin may have made it of a word that never changed.
			kind = template.Any.String()
		case fitsKind(decimal, values[name]) && isAmount(text, name, values[name]) && !keepsCommas:
			kind = decimal
		default:
			kind = guessKind(text, name, values[name])
		}
		if kind == decimal && keepsCommas { // The draft's commas were in the texts of another group.
			kind = template.Number.String()
		}
		o.matching.Vars[name], _ = template.ParseRule(kind, 0, 0) // These kinds are valid.
		kinds := slices.Concat([]string{kind}, widerKinds[kind], []string{template.Any.String()})
		if keepsCommas && isAmount(text, name, values[name]) {
			kinds = append(kinds, decimal)
		}
		o.Variables = append(o.Variables, Variable{name, slices.Compact(kinds)})
	}
}

// guessKind calls infer.GuessKind for a variable of a template's text.
func guessKind(text, name string, values []string) string {
	literals, i := drafts.Placeholder.Split(text, -1), slices.Index(variablesOf(text), name)
	return infer.GuessKind(literals[i], literals[i+1], values)
}

// isAmount reports whether numbers have fractions, or stand beside a word for money. Otherwise they
// can be lists, such as 101,102.
func isAmount(text, name string, numbers []string) bool {
	plain := make([]string, len(numbers))
	for i, n := range numbers {
		plain[i] = strings.TrimLeft(strings.ReplaceAll(strings.Map(textfile.HalfWidth, n), ",", ""), "+-")
	}
	return guessKind(text, name, plain) == decimal
}

var evenList = regexp.MustCompile(`^\d{3}(,\d{3})+$`)

// mayBeLists reports whether commas occur only in values such as 101,102. Among real amounts, some
// have a fraction or a shorter first group.
func mayBeLists(values []string) (found bool) {
	for _, value := range values {
		if value = strings.Map(textfile.HalfWidth, value); evenList.MatchString(value) {
			found = true
		} else if strings.ContainsAny(value, ",.") {
			return false
		}
	}
	return found
}

// fitsKind reports whether the bridge accepts all values with a valid kind.
func fitsKind(kind string, values []string) bool {
	rule, _ := template.ParseRule(kind, 0, 0)
	set, _ := template.New([]template.Template{{Code: kind, Text: "${v}", Vars: map[string]template.VarRule{"v": rule}}}, nil)
	return !slices.ContainsFunc(values, func(value string) bool {
		_, err := set.Params(kind, map[string]string{"v": value})
		return err != nil
	})
}

// compare fills in what offers mean for all texts, and for the templates of the policy.
func (f *finder) compare(offers map[string]*Offer) {
	var list []template.Template
	for code, t := range f.templates {
		if o := offers[code]; o != nil {
			list = append(list, o.matching)
		} else if t.InPolicy {
			list = append(list, t.Template)
		}
	}
	all := f.compile(list...)
	for _, m := range f.members {
		f.countAccepted(offers, all, m)
	}
	f.findOverlaps(offers, all.listing)
}

// countAccepted counts a text for each offer that would take it, because a more specific template
// may stay missing.
func (f *finder) countAccepted(offers map[string]*Offer, all matcher, m *member) {
	var counted []string
	rivals := all.only(func(code string) bool {
		return offers[code] != nil && !slices.Contains(counted, code) || code == m.today.code
	})
	for {
		match, err := rivals.matchIn(rivals.listing, m.text)
		if err != nil || match.Code == m.today.code {
			return
		}
		counted = append(counted, match.Code)
		o, t := offers[match.Code], f.templates[match.Code]
		if !f.signature(match.SignName).Allowed && !o.hasSignature(match.SignName) {
			continue
		}
		o.Accepts += m.count
		switch {
		case t.Abroad: // It takes no text to the mainland.
		case m.fallback:
			o.Fallback += m.count
		case f.templates[m.today.code] != nil:
			o.Takes += m.count
		}
		if hidesOtherClass(t, match) {
			o.Misfits += m.count
		}
	}
}

// findOverlaps compares each offered template with the other templates of the accounts that get it.
func (f *finder) findOverlaps(offers map[string]*Offer, all *template.Set) {
	meets := func(offered, other string) bool {
		o, t := offers[offered], f.templates[other]
		sameSide := t.Abroad == f.templates[offered].Abroad
		return o != nil && sameSide && (t.allowed || t.InPolicy && len(o.Others) > 0)
	}
	overlaps, _ := all.Overlaps(func(a, b string) bool { return meets(a, b) || meets(b, a) })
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
