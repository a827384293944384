package coverage

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
)

// draftVariants returns drafts for the texts whose value a template refuses, and enters them in
// draftOf. A text keeps the draft that it has, if that has another wording, takes it, and has no error.
func (f *finder) draftVariants(members []*member, draftOf map[string]*drafts.Draft) (list []*drafts.Draft) {
	matchers := map[*drafts.Draft]matcher{}
	carries := func(d *drafts.Draft, m *member) bool {
		if _, ok := matchers[d]; !ok {
			matchers[d] = f.compileDraft(d)
		}
		match, err := matchers[d].match(m.text)
		values := valuesOf(match.Params)
		return err == nil && !slices.ContainsFunc(variablesOf(d.Text), func(name string) bool { return template.HasURL(values[name]) })
	}
	faulty := map[*drafts.Draft]bool{}
	refused := map[string][]*member{}
	for _, m := range members {
		d, t := draftOf[m.text], f.templates[m.refusal.code]
		if t == nil {
			continue
		}
		if _, checked := faulty[d]; !checked && d != nil {
			faulty[d] = check.Draft(d).HasError()
		}
		isUseless := d == nil || repeats(d, t) || !carries(d, m)
		if isUseless {
			delete(draftOf, m.text)
		}
		// With more fixed text, a variant would claim texts that t sends today, and treat them differently.
		mayDisplace := (t.hasSettings || t.Class != t.variantClass()) && m.refusal.cause != KindRefuses
		if t.mayHaveVariants() && !mayDisplace && (isUseless || faulty[d]) {
			refused[t.Code] = append(refused[t.Code], m)
		}
	}
	taken := map[string]bool{}
	for _, t := range f.templates {
		if t.InPolicy {
			taken[t.Approved] = true
		}
	}
	for _, code := range slices.Sorted(maps.Keys(refused)) {
		t := f.templates[code]
		read := f.readValues(t, refused[code])
		for i, d := range originalOf(t, taken).Variants(read.values) {
			if d == nil || !carries(d, read.members[i]) {
				continue
			}
			if draftOf[read.members[i].text] = d; !f.variants[d] {
				f.variants[d], d.Signature, list = true, read.signs[i], append(list, d)
			}
		}
	}
	return list
}

// mayHaveVariants is false for codes and for abroad, because other rules apply to their wording.
func (t *Template) mayHaveVariants() bool {
	return !t.Abroad && t.Class != drafts.OTP && t.listedAs != drafts.OTP
}

func (t *Template) variantClass() string {
	if cmp.Or(t.listedAs, t.Class) == drafts.Promotion {
		return drafts.Promotion
	}
	return drafts.Notice
}

// repeats reports whether a draft has the wording and the type of a template.
func repeats(d *drafts.Draft, t *Template) bool {
	return wordingOf(t.Text) == wordingOf(d.ForClients().Text) && !needsNotice(d, t)
}

// needsNotice reports whether d is a notice for codes that are too long for t, a template for codes.
func needsNotice(d *drafts.Draft, t *Template) bool {
	return t.listedAs == drafts.OTP && d.Class != drafts.OTP
}

func originalOf(t *Template, taken map[string]bool) infer.Original {
	o := infer.Original{Text: t.Text, Approved: t.Approved, Class: t.variantClass(), Rules: map[string]template.VarRule{}, Taken: taken}
	if len(Dropped(t.Approved, t.Text)) > 0 { // It is not known which value such a variable gets.
		o.Approved = t.Text
	}
	for _, name := range variablesOf(t.Text) {
		o.Rules[name] = t.Vars[name]
	}
	return o
}

// A reading has the values and the signature of each of its members.
type reading struct {
	members []*member
	values  []map[string]string
	signs   []string
}

// readValues leaves out the texts in which a value hides a one-time code or an opt-out notice.
func (k *known) readValues(t *Template, members []*member) (r reading) {
	loose := k.loosen(t.Template)
	for _, m := range members {
		for _, one := range loose {
			match, err := one.match(m.text)
			if err != nil {
				continue
			}
			if !hidesOtherClass(t, match) {
				r.members = append(r.members, m)
				r.values = append(r.values, valuesOf(match.Params))
				r.signs = append(r.signs, k.signature(match.SignName).Name)
			}
			break
		}
	}
	return r
}

// loosen returns matchers in which one variable takes anything, then all of them, and then one is
// empty. The remaining rules tell where a value ends.
func (k *known) loosen(t template.Template) (list []matcher) {
	add := func(text string, free ...string) {
		rules := map[string]template.VarRule{}
		for _, name := range variablesOf(text) {
			if rules[name] = t.Vars[name]; slices.Contains(free, name) {
				rules[name] = template.VarRule{Kind: template.Free}
			}
		}
		list = append(list, k.compile(template.Template{Code: t.Code, Text: text, Vars: rules}))
	}
	names := variablesOf(t.Text)
	for _, name := range names {
		add(t.Text, name)
	}
	add(t.Text, names...)
	for _, name := range names {
		add(strings.Replace(t.Text, "${"+name+"}", "", 1), names...)
	}
	return list
}
