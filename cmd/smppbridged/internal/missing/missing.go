// Package missing finds out what an account lacks for the texts in its sample: a template that
// Alibaba Cloud has approved, a new template, or something else. It stores nothing.
//
//   - missing.go: sorting the texts into groups
//   - known.go: the templates and signatures of the policy and of Alibaba Cloud
//   - offer.go: what adding an approved template would change
//   - mask.go: hiding the values in an example
package missing

import (
	"cmp"
	"errors"
	"slices"
	"time"

	"smppbridge/bridge/catalog"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/configs"
)

const (
	// maxDraftedBytes limits time and memory. The sample is in random order, so the shares of the
	// groups stay right if its end is not read.
	maxDraftedBytes = 5 << 19
	maxGroups       = 50
)

// A Report describes a sample. It has customers' data, and must not be logged.
type Report struct {
	Texts    int // number of texts that were read
	Matching int // those that the account can send by now, with a template of their own
	Rest     int // those that fit no group
	Groups   []*Group
	Listed   time.Time // when Alibaba Cloud's lists were fetched, or zero if the node has none
}

// A Cause says why the texts of a group cannot be sent with a template of their own.
type Cause string

// These are the values of Group.Cause.
const (
	Approved     Cause = "approved"      // Template is approved, but the account cannot use it
	Near         Cause = "near"          // Template nearly matches
	KindRefuses  Cause = "kind"          // only the policy's rule for a variable of Template is in the way
	BadValue     Cause = "bad_value"     // no variable takes a value of this length
	Link         Cause = "link"          // the texts have web addresses, and no draft fits them
	NoTemplate   Cause = "no_template"   // no template is near
	BadCharacter Cause = "bad_character" // a value has a web address, an emoji or the like
	NoSignature  Cause = "no_signature"  // neither the texts nor the account name a signature
	BadSignature Cause = "signature"     // the account cannot use Signature
	Withdrawn    Cause = "withdrawn"     // the account has Template, but Alibaba Cloud does not send it
)

// A Group holds texts that have the same cure.
type Group struct {
	Cause     Cause
	Texts     int
	Example   string    // one of the texts, masked
	Template  *Template // the one that Cause names, or nil
	Mismatch  error     // why Template does not match the example; it can be translated
	Signature Signature // for BadSignature and for a Draft
	Offer     *Offer    // for Approved

	Draft *drafts.Draft             // for NoTemplate and Near, if there are enough similar texts
	Filed *provider.CatalogTemplate // filed for the texts, but unapproved or with other variables

	members []member
}

// A member is a text that needs a cure.
type member struct {
	text     string
	fallback bool   // a template for any text takes it now
	refuser  string // the code of a template that refuses only a value
	// direct is the text's group, unless its draft shows that the group's template was reworded.
	direct *groupKey
}

// A groupKey identifies a group without a draft.
type groupKey struct {
	cause Cause
	code  string
	other string // the signature, the variable, or the code of Group.Filed
}

type finder struct {
	*known
	report  Report
	byKey   map[groupKey]*Group
	lacking []member // all texts but Report.Matching
}

// Find sorts a random sample of an account's texts into groups, the largest first.
func Find(doc *configs.Policy, account string, catalogs []catalog.Status, texts []string) (Report, error) {
	x, err := policy.NewExplainer(doc, account, "")
	if err != nil {
		return Report{}, err
	}
	catalogs = catalogsOf(x.Account(), catalogs)
	f := &finder{known: newKnown(doc, x.Account(), catalogs, infer.Signatures(texts)), byKey: map[groupKey]*Group{}}
	if len(catalogs) > 0 {
		f.report.Listed = slices.MinFunc(catalogs, func(a, b catalog.Status) int { return a.Seen.Compare(b.Seen) }).Seen
	}
	var unknown []member
	for size := 0; f.report.Texts < len(texts) && size < maxDraftedBytes; f.report.Texts++ {
		m := member{text: texts[f.report.Texts]}
		if !f.place(&m) {
			unknown, size = append(unknown, m), size+len(m.text)
		}
	}
	if err := f.draft(unknown); err != nil {
		return Report{}, err
	}
	f.finish()
	return f.report, nil
}

// place counts a text that a known template fits, or puts it into its group. It returns false if
// the text may need a new template.
func (f *finder) place(m *member) bool {
	own, err := f.account.MatchText(m.text)
	if t := f.templates[own.Code]; err == nil && t != nil {
		if t.withdrawn {
			f.add(groupKey{cause: Withdrawn, code: t.Code}, *m)
		} else {
			f.report.Matching++
		}
		return true
	}
	m.fallback = err == nil
	key, found := f.causeOf(m)
	if c := f.unadopted[key.code]; found && c != nil && drafts.IsDraftName(c.Name) {
		// A word that was deleted beside a variable would become a part of its value.
		m.direct, m.refuser, found = &key, "", false
	}
	if found {
		f.add(key, *m)
	}
	f.lacking = append(f.lacking, *m)
	return found
}

// causeOf matches a text to all approved templates, whether the account has them or not.
func (f *finder) causeOf(m *member) (_ groupKey, found bool) {
	match, err := f.approved.match(m.text)
	if miss, _ := errors.AsType[*template.NoMatch](err); miss != nil && miss.Code != "" {
		m.refuser = miss.Code
		loose, err := f.withoutRules.match(m.text)
		anyKind, _ := errors.AsType[*template.NoMatch](err)
		if miss.Reason == template.BadCharacter || anyKind != nil && anyKind.Reason == template.BadCharacter {
			return groupKey{cause: BadCharacter, code: miss.Code}, true
		}
		return groupKey{KindRefuses, miss.Code, miss.Variable}, err == nil && loose.Code == miss.Code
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

// hidesOtherClass reports whether a value holds a whole one-time code or an opt-out notice, which
// the template's class would not handle.
func hidesOtherClass(t *Template, match template.Match) bool {
	for _, value := range valuesOf(match) {
		_, _, code := template.FindCode(value)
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
	case !sign.Allowed && (t.allowed || !sign.Obtainable()):
		return groupKey{cause: BadSignature, other: sign.Name}
	case t.withdrawn:
		return groupKey{cause: Withdrawn, code: t.Code}
	}
	return groupKey{cause: Approved, code: t.Code}
}

func (f *finder) add(key groupKey, members ...member) *Group {
	g := f.byKey[key]
	if g == nil {
		g = &Group{Cause: key.cause, Template: f.templates[key.code]}
		if key.cause == BadSignature {
			g.Signature = f.signature(key.other)
		}
		f.byKey[key], f.report.Groups = g, append(f.report.Groups, g)
	}
	g.members = append(g.members, members...)
	return g
}

// draft makes a group for each draft. It groups the other texts by the template that they resemble.
func (f *finder) draft(members []member) error {
	texts := make([]string, len(members))
	for i, m := range members {
		texts[i] = m.text
	}
	draftOf := map[string]*drafts.Draft{}
	result, err := infer.CorpusOf(texts).Infer(infer.Options{MinPercent: infer.DefaultMinPercent,
		Matched: func(text string, d *drafts.Draft) { draftOf[text] = d }})
	if err != nil {
		return err
	}
	byDraft := map[*drafts.Draft][]member{}
	rewordings := map[*drafts.Draft][]string{}
	for _, d := range result.Drafts {
		rewordings[d] = f.rewordingsOf(d)
	}
	var direct []member
	for _, m := range members {
		if d := draftOf[m.text]; m.direct == nil || slices.Contains(rewordings[d], m.direct.code) {
			byDraft[d] = append(byDraft[d], m)
		} else {
			direct = append(direct, m)
		}
	}
	for _, d := range result.Drafts {
		if len(byDraft[d]) > 0 {
			f.addDraft(d, byDraft[d])
		}
	}
	for _, m := range direct {
		f.add(*m.direct, m)
	}
	for _, m := range byDraft[nil] {
		switch near, filed := f.nearest(m), f.filedFor(m.text); {
		case filed != nil:
			f.add(groupKey{cause: NoTemplate, other: filed.Code}, m).Filed = filed
		case m.refuser != "":
			f.add(groupKey{cause: BadValue, code: m.refuser}, m)
		case near != nil:
			f.add(groupKey{cause: Near, code: near.Code}, m)
		case template.HasURL(m.text):
			f.add(groupKey{cause: Link}, m)
		default:
			f.report.Rest++
		}
	}
	return nil
}

func (f *finder) addDraft(d *drafts.Draft, members []member) {
	first := members[0]
	if t := f.templates[first.refuser]; t != nil && wordingOf(t.Text) == wordingOf(d.ForClients().Text) {
		f.add(groupKey{cause: BadValue, code: t.Code}, members...) // The same template would refuse the value again.
		return
	}
	d.Signature = cmp.Or(d.Signature, f.account.SignName)
	var filed *provider.CatalogTemplate
	for _, c := range f.filingsOf(d) {
		text, fits := clientText(d, c.Text)
		if t := f.templates[c.Code]; t != nil && fits && f.byKey[groupKey{cause: Approved, code: t.Code}] == nil {
			// The approved text does not match the clients' texts, as for a shortened one-time code.
			g := f.add(keyOf(t, f.signature(d.Signature)), members...)
			if g.Cause == Approved {
				g.Offer = &Offer{ClientText: text}
			}
			return
		}
		if c.State == provider.AuditPending || filed == nil && (!c.State.Passed() || !fits) {
			filed = c
		}
	}
	if other := f.filedFor(first.text); filed == nil || other != nil && other.State == provider.AuditPending {
		filed = other
	}
	g := &Group{Cause: NoTemplate, Template: f.nearest(first), Signature: f.signature(d.Signature), Draft: d, Filed: filed, members: members}
	if g.Template != nil {
		g.Cause = Near
	}
	f.report.Groups = append(f.report.Groups, g)
}

// finish keeps the largest groups, and describes them.
func (f *finder) finish() {
	groups := f.report.Groups
	slices.SortStableFunc(groups, func(a, b *Group) int { return cmp.Compare(len(b.members), len(a.members)) })
	f.report.Groups = groups[:min(len(groups), maxGroups)]
	for _, g := range groups[len(f.report.Groups):] {
		f.report.Rest += len(g.members)
	}
	for _, g := range f.report.Groups {
		first := g.members[0].text
		g.Texts, g.Example = len(g.members), f.masked(g, first)
		switch g.Cause {
		case Near, KindRefuses, BadValue, BadCharacter:
			g.Mismatch = f.approved.mismatch(g.Template.Code, first)
		case Approved:
			f.offer(g)
		}
	}
	f.findOverlaps()
}
