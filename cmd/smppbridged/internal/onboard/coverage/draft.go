package coverage

import (
	"cmp"
	"slices"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
)

// draft makes a group for each draft. It groups the other texts by the template that they resemble.
func (f *finder) draft(members []*member) error {
	var texts []string
	var counts []int
	for _, m := range members {
		if m.refusal.cause != KindRefuses { // A wider variable is enough for these.
			texts, counts = append(texts, m.text), append(counts, m.count)
		}
	}
	result, err := infer.NewSurvey(texts, f.signing)
	if err != nil {
		return err
	}
	if f.report.Estimated {
		result.OmitDamaged(texts, counts)
	}
	f.report.Unsearched = result.Unsearched
	draftOf := map[string]*drafts.Draft{}
	for i, d := range result.DraftOf {
		draftOf[texts[i]] = d
	}
	result.Drafts = append(result.Drafts, f.draftVariants(members, draftOf)...)
	f.edit(result.Drafts, members, draftOf)
	ties := map[*drafts.Draft][]tie{}
	for _, d := range result.Drafts {
		ties[d] = f.tiesOf(d)
		f.noteNames(ties[d])
	}
	var direct []*member
	byDraft := map[*drafts.Draft][]*member{}
	for _, m := range members {
		d := draftOf[m.text]
		reworded := func(t tie) bool { return t.Code == m.direct.code && t.rewords() }
		if m.direct != nil && (m.direct.cause == Approved || !slices.ContainsFunc(ties[d], reworded)) {
			direct = append(direct, m)
		} else {
			byDraft[d] = append(byDraft[d], m)
		}
	}
	for _, m := range direct { // They come first, because a template has only one wording.
		f.add(*m.direct, m)
	}
	for _, d := range result.Drafts {
		f.reviewDirect(ties[d])
		if len(byDraft[d]) > 0 {
			f.addDraft(d, ties[d], byDraft[d])
		}
	}
	for _, m := range byDraft[nil] {
		f.addUndrafted(m)
	}
	return nil
}

// A tie connects a draft with a template that has its wording or its name. The name stays when a
// person corrects the wording for the auditor.
type tie struct {
	*provider.CatalogTemplate
	draft      *drafts.Draft // the form of the draft that was filed
	clientText string        // empty unless it is certain which value each variable gets
}

func (t tie) rewords() bool { return t.clientText != "" && t.clientText != t.Text }

// tiesOf returns the ties of each form of a draft. The whole text comes first, because it loses nothing.
func (k *known) tiesOf(d *drafts.Draft) (ties []tie) {
	for _, form := range append([]*drafts.Draft{d.Whole(), d}, d.Former...) {
		if form == nil {
			continue
		}
		wording, name := wordingOf(form.Text), form.Name()
		for _, c := range k.filings {
			if c.wording == wording || c.Name == name {
				ties = append(ties, tie{c.CatalogTemplate, form, clientText(form, c.Text)})
			}
		}
	}
	return ties
}

// noteNames remembers the templates that were filed under the name of their draft.
func (f *finder) noteNames(ties []tie) {
	for _, t := range ties {
		if t.clientText != "" && t.Name == t.draft.Name() {
			f.filedAs[t.Code] = t
		}
	}
}

// filedAsOthers returns the variables of the template for which its draft has asked for the
// attribute "others". The zero tie has none.
func (t tie) filedAsOthers() (names []string) {
	if t.draft == nil {
		return nil
	}
	drafted, filed := variablesOf(t.draft.ForClients().Text), variablesOf(t.clientText)
	for _, v := range t.draft.UsedVariables() {
		if at := slices.Index(drafted, v.Name); at >= 0 && v.Attribute == "others" {
			names = append(names, filed[at])
		}
	}
	return names
}

// reviewDirect checks the templates that match texts as they are, although they were reworded. A
// part that was deleted beside a variable ends up in its values. Alibaba Cloud refuses these unless
// the person has widened the attribute. The catalog does not tell, so the tie is offered too.
func (f *finder) reviewDirect(ties []tie) {
	for _, t := range ties {
		g := f.byKey[groupKey{cause: Approved, code: t.Code}]
		if g == nil || g.Offer != nil || !t.rewords() {
			continue
		}
		g.Offer = &Offer{Overfilled: f.overfilled(t, g)}
		if g.Offer.Overfilled == "" {
			continue
		}
		g.OtherOffer, g.verbatim = &Offer{ClientText: t.clientText}, t.draft.IsVerbatim()
		if f.looksShortened(t, g) {
			g.Offer, g.OtherOffer = g.OtherOffer, g.Offer
		}
	}
}

// looksShortened is false if the person may have joined variables, or has made room for other texts.
func (f *finder) looksShortened(t tie, g *Group) bool {
	tied := f.compile(template.Template{Code: t.Code, Text: t.clientText})
	refused := func(m *member) bool {
		_, err := tied.match(m.text)
		return err != nil
	}
	dropped := Dropped(t.clientText, t.Text)
	for _, v := range t.draft.UsedVariables() {
		if v.Holds == drafts.Mobiles { // The draft's warning advises to delete it.
			dropped = slices.DeleteFunc(dropped, func(name string) bool { return name == "${"+v.Name+"}" })
		}
	}
	return len(dropped) == 0 && !slices.ContainsFunc(g.members, refused)
}

// overfilled returns a variable that breaks its draft's attribute in most direct matches, or "".
func (f *finder) overfilled(t tie, g *Group) string {
	direct := f.compile(g.Template.Template)
	variables, misfits := t.draft.UsedVariables(), map[string]int{}
	for _, m := range g.members {
		match, _ := direct.match(m.text) // After an error, there are no values.
		values := valuesOf(match.APIParams())
		for _, v := range variables {
			attribute, _ := drafts.LookupAttribute(t.draft.Class, v.Attribute)
			if value, kept := values[v.Name]; kept && !attribute.Fits(value) {
				misfits[v.Name]++
			}
		}
	}
	for _, v := range variables {
		if 2*misfits[v.Name] > len(g.members) {
			return v.Name
		}
	}
	return ""
}

func (f *finder) addDraft(d *drafts.Draft, ties []tie, members []*member) {
	first := members[0]
	d.Signature = cmp.Or(f.account.TemplateSet.CurrentSignature(d.Signature), f.account.SignName)
	var approved, filed tie
	for _, c := range ties {
		t := f.templates[c.Code]
		switch taken := f.byKey[groupKey{cause: Approved, code: c.Code}] != nil; {
		case t == nil || c.clientText == "":
			if filed.draft == nil || c.State == provider.AuditPending {
				filed = c
			}
		case taken || needsNotice(d, t) && c.Code == first.refusal.code:
		case approved.draft == nil || f.templates[approved.Code].Abroad:
			approved = c
		}
	}
	if approved.draft != nil { // Its text does not match the clients' texts, as for a shortened one-time code.
		g := f.add(keyOf(f.templates[approved.Code], f.signature(d.Signature)), members...)
		if g.Cause == Approved {
			g.Offer, g.Signature = &Offer{ClientText: approved.clientText}, f.signature(d.Signature)
			g.Whole, g.verbatim = approved.draft.Whole(), d.IsVerbatim()
		}
		return
	}
	g := &Group{Cause: NoTemplate, Template: f.nearest(first), Signature: f.signature(d.Signature),
		Draft: d, Whole: d.Whole(), Filed: filed.CatalogTemplate, members: members, verbatim: d.IsVerbatim()}
	g.Editing = f.editings[d]
	if other := f.filedFor(first.text); g.Filed == nil || other != nil && other.State == provider.AuditPending {
		g.Filed = other
	}
	if f.variants[d] && first.refusal.code != "" {
		g.Cause = first.refusal.cause
	} else if g.Template != nil {
		g.Cause = Near
	}
	f.report.Groups = append(f.report.Groups, g)
}

func (f *finder) addUndrafted(m *member) {
	switch near, filed := f.nearest(m), f.filedFor(m.text); {
	case filed != nil:
		f.add(groupKey{cause: NoTemplate, other: filed.Code}, m).Filed = filed
	case m.refusal.code != "":
		f.add(m.refusal, m)
	case near != nil:
		f.add(groupKey{cause: Near, code: near.Code}, m)
		f.left = append(f.left, m)
	case m.today.obstacle.cause.isAboutSignature(), m.today.obstacle.cause == OddSymbol: // Otherwise the fallback template would send it.
		f.addObstructed(m)
	case template.HasURL(m.text):
		f.add(groupKey{cause: Link}, m)
		f.left = append(f.left, m)
	default:
		f.left = append(f.left, m)
		f.report.count(Rare, m)
	}
}

// clientText returns the clients' wording of a draft, with the variables' names in the text that
// was filed for it. It returns "" unless it is certain which value each of these variables gets.
func clientText(d *drafts.Draft, filed string) string {
	taken := variablesOf(filed)
	old, renamed := variablesOf(d.Text), taken
	if wordingOf(filed) != wordingOf(d.Text) { // The order can have changed, so only names tell.
		old = slices.DeleteFunc(old, func(name string) bool { return slices.Contains(taken, name) })
		renamed = slices.DeleteFunc(slices.Clone(taken), d.Uses)
		switch {
		case len(renamed) == 0:
			return d.ForClients().Text
		case len(renamed) > 1 || len(old) != 1:
			return ""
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
	})
}
