// Package coverage finds out which of an account's texts would be sent, and what the others lack: a
// template that Alibaba Cloud has approved, a new template, or something else. It stores nothing.
//
//   - report.go: the result
//   - coverage.go: sorting the texts into groups
//   - verdict.go: whether a text would be sent
//   - known.go: the templates and signatures of the policy and of Alibaba Cloud
//   - draft.go: drafts, and the templates that were filed for them
//   - variant.go: drafts for the values that a template refuses
//   - edit.go: an admin's edits of drafts
//   - offer.go: what adding an approved template would change
//   - batch.go: the offers that one button can add
//   - left.go: the list of texts without template or draft
//   - mask.go: examples, with their values hidden
package coverage

import (
	"cmp"
	"crypto/sha256"
	"errors"
	"io"
	"slices"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs"
)

const maxGroups = 500 // besides those with an offer

// A member is one of the texts.
type member struct {
	text     string
	count    int // number of texts that it stands for
	today    verdict
	fallback bool     // a template for any text sends it now
	refusal  groupKey // its group without a draft, if a template refuses only a value
	// direct is the text's group, if the group's template was filed for a draft. The person may have
	// reworded it, which only the draft can show.
	direct *groupKey
}

func (m *member) isSent() bool { return m.today.isSent() || m.fallback }

// A groupKey identifies a group without a draft.
type groupKey struct {
	cause Cause
	code  string
	other string // the signature, the variable, or the code of Group.Filed
}

type finder struct {
	*known
	judge    *judge
	report   Report
	byKey    map[groupKey]*Group
	members  []*member
	left     []*member              // the texts for Report.Left
	filedAs  map[string]tie         // the drafts whose names templates have, by code
	variants map[*drafts.Draft]bool // the results of draftVariants

	edits    storedEdits
	editings map[*drafts.Draft]*Editing
}

// Find judges an account's texts, and sorts those that need a cure into groups, the largest first.
// The texts must be in random order. If they are a sample, counts has the number that each stands for.
func Find(doc *configs.Policy, account string, catalogs []catalog.Status, texts []string, counts []int, edits ...adminapi.DraftEdit) (Report, error) {
	// The drafts' keys enter the Raft log. With this salt, they cannot confirm a guess at a name.
	all := sha256.New()
	for _, text := range texts {
		_, _ = io.WriteString(all, text) // Writing to a hash cannot fail.
	}
	return findGroups(doc, account, catalogs, texts, counts, storedEdits{edits, string(all.Sum(nil))})
}

// FindCollected is like Find, for texts that come and go. An edit lasts while its draft has the same
// wording, so the texts cannot be the salt of its key.
func FindCollected(doc *configs.Policy, account string, catalogs []catalog.Status, sample adminapi.UnmatchedTexts) (Report, error) {
	return findGroups(doc, account, catalogs, sample.Texts, nil, storedEdits{sample.Edits, account})
}

func findGroups(doc *configs.Policy, account string, catalogs []catalog.Status, texts []string, counts []int, edits storedEdits) (Report, error) {
	j, err := newJudge(doc, account, cloudsOf(catalogs))
	if err != nil {
		return Report{}, err
	}
	catalogs = catalogsOf(j.Account(), catalogs)
	k, err := newKnown(doc, j.Account(), catalogs, texts)
	if err != nil {
		return Report{}, err
	}
	f := &finder{known: k, judge: j, byKey: map[groupKey]*Group{}, filedAs: map[string]tie{}}
	f.report = Report{Estimated: len(counts) > 0, Counts: map[Outcome]int{}, Reworded: map[string]int{}, Unconfirmed: map[string]int{}}
	if len(catalogs) > 0 {
		f.report.Listed = slices.MinFunc(catalogs, func(a, b catalog.Status) int { return a.Seen.Compare(b.Seen) }).Seen
	}
	f.edits, f.variants = edits, map[*drafts.Draft]bool{}
	var unknown []*member
	for i, text := range texts {
		m := &member{text: text, count: 1, today: j.decide(text)}
		if i < len(counts) {
			m.count = counts[i]
		}
		f.report.Texts += m.count
		f.members = append(f.members, m)
		if !f.place(m) {
			unknown = append(unknown, m)
		}
	}
	if err := f.draft(unknown); err != nil {
		return Report{}, err
	}
	f.findTwins()
	f.finish()
	return f.report, nil
}

// place counts a text that would be sent, or puts it into its group. It returns false if the text
// must go to the drafter.
func (f *finder) place(m *member) bool {
	own := f.templates[m.today.code]
	// A fallback template's values are long by design.
	m.fallback = own == nil && (m.today.isSent() || m.today.obstacle.cause == LongValue)
	if m.isSent() && m.today.unconfirmed {
		f.report.Unconfirmed[m.today.sign] += m.count
	}
	if m.isSent() && m.today.changes(f.account.TemplateSet.WithCurrentSignature(m.text)) {
		f.report.Reworded[m.today.code] += m.count
	}
	switch {
	case own != nil && m.today.isSent():
		f.report.Counts[Sent] += m.count
		return true
	case own != nil:
		f.addObstructed(m)
		return true
	}
	key, found := f.causeOf(m)
	if c := f.unadopted[key.code]; found && c != nil && drafts.IsDraftName(c.Name) {
		m.direct, m.refusal = &key, groupKey{}
		return false
	}
	if refuser := f.templates[m.refusal.code]; !found || refuser != nil && refuser.mayHaveVariants() {
		return false
	}
	f.add(key, m)
	return true
}

// causeOf matches a text to all approved templates, whether the account has them or not.
func (f *finder) causeOf(m *member) (_ groupKey, found bool) {
	match, err := f.mainland.match(m.text)
	if refusedValue(err) == nil && err != nil {
		match, err = f.abroad.match(m.text)
	}
	if miss := refusedValue(err); miss != nil {
		m.refusal = f.refusalOf(m.text, miss)
		return m.refusal, m.refusal.cause != BadValue
	}
	if err != nil {
		return groupKey{}, false
	}
	t := f.templates[match.Code]
	if !t.allowed && hidesOtherClass(t, match) {
		return groupKey{}, false
	}
	key := keyOf(t, f.signature(match.SignName))
	return key, key.cause != Approved || !t.allowed
}

// refusalOf tells why a template refuses a value of a text.
func (f *finder) refusalOf(text string, miss *template.NoMatch) groupKey {
	loose, err := f.withoutRules.match(text)
	switch anyKind := refusedValue(err); {
	case miss.Reason == template.BadCharacter || anyKind != nil && anyKind.Reason == template.BadCharacter:
		return groupKey{cause: BadCharacter, code: miss.Code}
	case err == nil && loose.Code == miss.Code && !f.judge.refusesCode(loose):
		return groupKey{KindRefuses, miss.Code, miss.Variable}
	}
	return groupKey{cause: BadValue, code: miss.Code}
}

// refusedValue returns a matcher's error if a template's fixed text fits, or else nil.
func refusedValue(err error) *template.NoMatch {
	if miss, ok := errors.AsType[*template.NoMatch](err); ok && miss.Code != "" {
		return miss
	}
	return nil
}

// hidesOtherClass reports whether a value holds a whole one-time code or an opt-out notice, which
// the template's class would not handle.
func hidesOtherClass(t *Template, match template.Match) bool {
	for _, value := range valuesOf(match.Params) {
		code := template.DoubtfulCode.In(value)
		_, _, optOut := template.FindOptOut(value)
		if code && t.Class != configs.ClassOTP || optOut && t.Class != configs.ClassPromotion {
			return true
		}
	}
	return false
}

// keyOf returns the group of the texts that fit a template and have a signature.
func keyOf(t *Template, sign Signature) groupKey {
	switch {
	case sign.Name == "":
		return groupKey{cause: NoSignature}
	case !sign.Suits(t.listedAs):
		return groupKey{cause: CodesOnly, other: sign.Name}
	case !sign.Allowed && (t.allowed || !sign.Obtainable()):
		return groupKey{cause: BadSignature, other: sign.Name}
	case t.withdrawn:
		return groupKey{cause: Withdrawn, code: t.Code}
	case t.allowed && t.Abroad:
		return groupKey{cause: OnlyAbroad, code: t.Code}
	}
	return groupKey{cause: Approved, code: t.Code}
}

func (f *finder) add(key groupKey, members ...*member) *Group {
	g := f.byKey[key]
	if g == nil {
		g = &Group{Cause: key.cause, Template: f.templates[key.code]}
		if key.cause.isAboutSignature() {
			g.Signature = f.signature(key.other)
		} else if g.Template != nil {
			g.Variable = key.other
		}
		f.byKey[key], f.report.Groups = g, append(f.report.Groups, g)
	}
	g.members = append(g.members, members...)
	return g
}

// addObstructed groups a text that the bridge accepts, but that would not arrive.
func (f *finder) addObstructed(m *member) {
	if g := f.add(m.today.obstacle, m); g.Cause.isAboutSignature() {
		// Another cloud account can know the signature in a better state than the route's.
		g.Signature = m.today.cloud.signature(m.today.sign)
	}
}

// findTwins offers the templates for abroad whose texts have another template for the mainland.
// The texts do not tell where they go.
func (f *finder) findTwins() {
	for _, m := range f.members {
		match, err := f.abroad.match(m.text)
		if err != nil {
			continue
		}
		t := f.templates[match.Code]
		key := keyOf(t, f.signature(match.SignName))
		if key.cause == Approved && f.byKey[key] == nil && !hidesOtherClass(t, match) {
			f.add(groupKey{cause: Twin, code: t.Code}, &member{text: m.text, count: m.count})
		}
	}
}

// finish counts the groups' texts, keeps the largest groups, and describes them.
func (f *finder) finish() {
	groups := f.report.Groups
	for _, g := range groups {
		g.Outcome = g.outcome()
		for _, m := range g.members {
			g.Texts += m.count
			if m.fallback {
				g.Fallback += m.count
			}
			if g.Cause != Twin {
				f.report.count(g.Outcome, m)
			}
		}
	}
	slices.SortStableFunc(groups, func(a, b *Group) int { return cmp.Compare(b.Texts, a.Texts) })
	var offered, others []*Group
	f.report.Groups = slices.DeleteFunc(groups, func(g *Group) bool {
		switch hasOffer := g.Cause == Approved || g.Cause == Twin; {
		case hasOffer && len(offered) < adminapi.MaxNewTemplates:
			offered = append(offered, g)
			return false
		case !hasOffer && len(others) < maxGroups, g.IsEdited():
			others = append(others, g)
			return false
		case g.Cause != Twin:
			f.report.Unlisted += g.Texts
		}
		return true
	})
	f.listAdded()
	f.listLeft()
	f.offer(offered)
	for _, g := range f.report.Groups {
		first := g.members[0].text
		if !g.verbatim {
			g.Example = f.masked(g, first)
		}
		switch g.Cause {
		case Near, KindRefuses, BadValue, BadCharacter:
			g.Mismatch = f.approved.mismatch(g.Template.Code, first)
		case OnlyAbroad:
			g.Filed = f.filedFor(first)
		}
	}
}

// listAdded fills in Report.Added.
func (f *finder) listAdded() {
	texts, signs, changed := map[string]int{}, map[string]string{}, map[string][]*member{}
	for _, m := range f.members {
		if code := m.today.code; m.today.isSent() && !m.fallback {
			texts[code] += m.count
			signs[code] = m.today.sign
			if f.report.Reworded[code] > 0 {
				changed[code] = append(changed[code], m)
			}
		}
	}
	for code, n := range texts {
		added := Added{Template: f.templates[code], Texts: n, SignName: signs[code]}
		if changed[code] != nil {
			added.Change = f.changeOf(added.Template.Template, added.Template.Approved, changed[code])
		}
		f.report.Added = append(f.report.Added, added)
	}
	slices.SortFunc(f.report.Added, func(a, b Added) int {
		return cmp.Or(b.Texts-a.Texts, cmp.Compare(a.Template.Code, b.Template.Code))
	})
}
