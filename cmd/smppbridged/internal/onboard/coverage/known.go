package coverage

import (
	"cmp"
	"maps"
	"slices"
	"strings"
	"unicode"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/cmd/internal/onboard/infer"
	"smppbridge/cmd/internal/policytext"
	"smppbridge/configs"
)

// unsigned stands for the signature of a text that has none, because each match needs one.
const unsigned = "\x00"

const maxGuessed = 100 // signatures that only the texts have

// A Template is a template of the policy, or an approved one that the policy lacks.
type Template struct {
	template.Template
	Approved    string // the wording that phones get
	Name, Class string
	Abroad      bool // it is not for mainland numbers
	InPolicy    bool
	Differs     bool   // Alibaba Cloud lists another text than the policy
	listedAs    string // its type at Alibaba Cloud, or ""
	allowed     bool   // the account may use it
	withdrawn   bool   // no cloud account of the account's routes sends it
	hasSettings bool   // see the function of that name
}

// A Signature is a sender name, as the account and Alibaba Cloud know it.
type Signature struct {
	Name              string
	State             provider.AuditState // empty if Alibaba Cloud does not list it
	InPolicy, Allowed bool
	CodesOnly         bool                    // it is approved for one-time codes only
	Unregistered      []provider.Registration // at the carriers that are known not to deliver it
	unconfirmed       bool                    // a carrier's registration is unknown
}

// Suits reports whether Alibaba Cloud accepts the signature with a type of template.
func (s Signature) Suits(templateType string) bool {
	return !s.CodesOnly || templateType != configs.ClassNotice && templateType != configs.ClassPromotion
}

// Obtainable reports whether a change of the policy is enough to use the signature.
func (s Signature) Obtainable() bool { return s.State.Passed() || s.InPolicy && s.State == "" }

// MayNeedReplacement reports whether Alibaba Cloud or a carrier would stop messages with the signature.
func (s Signature) MayNeedReplacement() bool {
	return s.Name != "" && (!s.Obtainable() || s.CodesOnly || len(s.Unregistered) > 0)
}

// MayBeLabel reports whether a template could keep the name as a part of its text.
func (s Signature) MayBeLabel() bool { return !s.InPolicy && !s.State.Passed() }

// known holds what the policy and Alibaba Cloud have. It leaves out the templates for any text,
// because a text that they take still needs its own.
type known struct {
	doc       *configs.Policy
	account   *policy.Account
	templates map[string]*Template
	signs     map[string]Signature
	// unadopted has Alibaba Cloud's templates that the policy lacks, by code. filings has them in
	// order, the most advanced first.
	unadopted map[string]*provider.CatalogTemplate
	filings   []filing

	listed, guessed []string // signatures of the policy and Alibaba Cloud, and those of the texts
	// signing has learnt from all texts, so that a label stays one while its templates are added.
	signing infer.Signing

	approved, withoutRules matcher // both for all entries of templates
	mainland, abroad       matcher // the two parts of approved
	pending, rejected      matcher
}

type filing struct {
	*provider.CatalogTemplate
	wording string // the result of wordingOf
}

// catalogsOf selects the catalogs of the Alibaba Cloud accounts that send for an account. If it has no
// such route, all of Alibaba Cloud's catalogs count.
func catalogsOf(a *policy.Account, all []catalog.Status) []catalog.Status {
	all = slices.DeleteFunc(slices.Clone(all), func(c catalog.Status) bool { return c.Kind != "" })
	routes := slices.DeleteFunc(slices.Clone(a.AllowedRoutes), func(r *policy.Route) bool { return r.Kind != configs.KindDysmsapi })
	return slices.DeleteFunc(all, func(c catalog.Status) bool {
		return len(routes) > 0 && !slices.ContainsFunc(routes, func(r *policy.Route) bool { return r.Account == c.Account })
	})
}

func newKnown(doc *configs.Policy, account *policy.Account, catalogs []catalog.Status, texts []string) (*known, error) {
	k := &known{doc: doc, account: account, templates: map[string]*Template{}, signs: map[string]Signature{},
		unadopted: map[string]*provider.CatalogTemplate{},
		listed:    slices.Clone(doc.Signatures)}
	for _, former := range doc.FormerSignatures {
		k.listed = append(k.listed, former.Name)
	}
	var cloud []*provider.CatalogTemplate
	for _, c := range catalogs {
		for i := range c.Templates {
			cloud = append(cloud, &c.Templates[i])
		}
		for name, s := range signaturesOf(&c) {
			if isSignature(name) && !k.signs[name].State.Passed() {
				k.signs[name], k.listed = s, append(k.listed, name)
			}
		}
	}
	former := slices.Collect(maps.Keys(doc.SignatureReplacements()))
	signing, err := infer.NewSigning(texts, k.listed, former...)
	if err != nil {
		return nil, err
	}
	k.signing = signing
	k.listed = append(k.listed, unsigned)
	guessed := signing.Unlisted()
	for _, name := range guessed[:min(len(guessed), maxGuessed)] {
		if isSignature(name) {
			k.guessed = append(k.guessed, name)
		}
	}
	k.addPolicy(catalogs)
	k.addCloud(cloud)
	var approved, withoutRules []template.Template
	for _, t := range k.templates {
		approved = append(approved, t.Template)
		if t.InPolicy {
			withoutRules = append(withoutRules, template.Template{Code: t.Code, Text: t.Text})
		}
	}
	k.approved, k.withoutRules = k.compile(approved...), k.compile(withoutRules...)
	k.mainland = k.approved.only(func(code string) bool { return !k.templates[code].Abroad })
	k.abroad = k.approved.only(func(code string) bool { return k.templates[code].Abroad })
	return k, nil
}

func (k *known) addPolicy(catalogs []catalog.Status) {
	for _, t := range k.doc.Templates {
		if t.Code == k.account.FallbackTemplate || takesAnyText(t.Text) {
			continue
		}
		compiled, _ := k.account.TemplateSet.Lookup(t.Code)
		approves := func(c catalog.Status) bool { return !c.Lacking.Templates[t.Code].LacksApproval() }
		k.templates[t.Code] = &Template{Template: compiled, Approved: t.Approved(), Class: t.Class, InPolicy: true,
			Abroad:      cmp.Or(t.Numbers, k.doc.Classes[t.Class].Numbers) == configs.NumbersInternational,
			Differs:     slices.ContainsFunc(catalogs, func(c catalog.Status) bool { return slices.Contains(c.Differs, t.Code) }),
			allowed:     k.account.MayUseTemplate(t.Code),
			withdrawn:   len(catalogs) > 0 && !slices.ContainsFunc(catalogs, approves),
			hasSettings: hasSettings(&t)}
	}
}

// hasSettings reports whether a template has keys that a newly added one does not get.
func hasSettings(t *configs.Template) bool {
	for _, rule := range t.Vars {
		if rule.Shorten {
			return true
		}
	}
	isUnlimited := t.PhoneLimit != nil && !*t.PhoneLimit
	return isUnlimited || t.Tencent.ID != "" || t.AliyunIntl.ID != ""
}

func (k *known) addCloud(cloud []*provider.CatalogTemplate) {
	slices.SortStableFunc(cloud, func(a, b *provider.CatalogTemplate) int { return cmp.Compare(progress(b), progress(a)) })
	var pending, rejected []template.Template
	for _, c := range cloud {
		plain := template.Template{Code: c.Code, Text: c.Text}
		if t := k.templates[c.Code]; t != nil && t.listedAs == "" {
			t.Name, t.listedAs, t.Approved = c.Name, c.Type, cmp.Or(c.Text, t.Approved)
		}
		_, inPolicy := k.account.TemplateSet.Lookup(c.Code)
		if inPolicy || k.unadopted[c.Code] != nil || progress(c) == 0 || takesAnyText(c.Text) || !isValid(plain, nil) {
			continue
		}
		k.unadopted[c.Code], k.filings = c, append(k.filings, filing{c, wordingOf(c.Text)})
		switch c.State {
		case provider.AuditPending:
			pending = append(pending, plain)
		case provider.AuditRejected:
			rejected = append(rejected, plain)
		default:
			class, _ := policytext.TemplateClass(c)
			if name := codeVariable(c); name != "" {
				rule, _ := template.AttributeRule(codeAttribute)
				plain.Vars = map[string]template.VarRule{name: rule}
			}
			k.templates[c.Code] = &Template{Template: plain, Approved: c.Text, Name: c.Name, Class: class, listedAs: c.Type,
				Abroad: c.Type == configs.ClassInternational}
		}
	}
	k.pending, k.rejected = k.compile(pending...), k.compile(rejected...)
}

// progress ranks the states of the audit. It is 0 for a template that will never be sent.
func progress(t *provider.CatalogTemplate) int {
	if t.State.Passed() {
		return 3
	}
	return map[provider.AuditState]int{provider.AuditPending: 2, provider.AuditRejected: 1}[t.State]
}

func isValid(t template.Template, signatures []string) bool {
	_, err := template.New([]template.Template{t}, signatures)
	return err == nil
}

func isSignature(name string) bool {
	_, err := template.New(nil, []string{name})
	return err == nil
}

// takesAnyText reports whether a template has variables, but no word.
func takesAnyText(text string) bool {
	wording := wordingOf(text)
	return wording != "" && strings.Trim(wording, "$") == ""
}

// wordingOf returns a template's letters and digits, with "$" for each variable.
func wordingOf(text string) string {
	literals := drafts.Placeholder.Split(text, -1)
	for i, literal := range literals {
		literals[i] = strings.Join(strings.FieldsFunc(literal, func(c rune) bool { return !isWordCharacter(c) }), "")
	}
	return strings.Join(literals, "$")
}

func isWordCharacter(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) }

func (k *known) signature(name string) Signature {
	if name == unsigned {
		return Signature{}
	}
	s := k.signs[name]
	s.Name, s.InPolicy = name, k.account.TemplateSet.HasSignature(name)
	s.Allowed = s.InPolicy && (len(k.account.Signatures) == 0 || slices.Contains(k.account.Signatures, name))
	return s
}

// nearest returns the approved template that nearly matches a text, or nil.
func (k *known) nearest(m *member) *Template {
	if m.refusal.code != "" {
		return k.templates[m.refusal.code]
	}
	if _, err := k.approved.match(m.text); err == nil {
		return nil // That template is too broad; see hidesOtherClass.
	}
	if like := k.approved.guessing.Nearest(m.text, k.approved.options); like.Close {
		return k.templates[like.Code]
	}
	return nil
}

// filedFor returns a template in review that would take a text, or else a rejected one, or nil.
func (k *known) filedFor(text string) *provider.CatalogTemplate {
	for _, filed := range [...]matcher{k.pending, k.rejected} {
		if match, err := filed.match(text); err == nil {
			return k.unadopted[match.Code]
		}
	}
	return nil
}

// A matcher matches texts like a node, but with any signature.
type matcher struct {
	// Only guessing knows the signatures that were guessed from the texts. Such a name in brackets
	// can also be a part of a template.
	listing, guessing *template.Set
	options           template.Options
	keep              func(code string) bool // nil for all templates
}

func (k *known) compile(templates ...template.Template) matcher {
	m := matcher{listing: k.newSet(templates, k.listed), options: template.Options{Sign: cmp.Or(k.account.SignName, unsigned)}}
	if m.guessing = m.listing; len(k.guessed) > 0 {
		m.guessing = k.newSet(templates, slices.Concat(k.listed, k.guessed))
	}
	return m
}

// newSet leaves out the templates that are invalid, such as one that begins with a signature.
func (k *known) newSet(templates []template.Template, signatures []string) *template.Set {
	options := []template.SetOption{template.FormerSignatures(k.doc.SignatureReplacements())}
	if k.doc.RefuseTraditional {
		options = append(options, template.RefuseTraditional())
	}
	set, err := template.New(templates, signatures, options...)
	if err != nil {
		valid := slices.DeleteFunc(slices.Clone(templates), func(t template.Template) bool { return !isValid(t, signatures) })
		set, _ = template.New(valid, signatures, options...) // The codes are unique, and the signatures are valid.
	}
	return set
}

// only returns a matcher for the templates that pass a test.
func (m matcher) only(keep func(code string) bool) matcher {
	m.keep = keep
	return m
}

func (m matcher) matchIn(set *template.Set, text string) (template.Match, error) {
	if m.keep != nil {
		m.options.Allowed = set.Narrow(nil, m.keep)
	}
	return set.Match(text, m.options)
}

func (m matcher) match(text string) (template.Match, error) {
	match, err := m.matchIn(m.listing, text)
	if err != nil && m.guessing != m.listing {
		return m.matchIn(m.guessing, text)
	}
	return match, err
}

func (m matcher) mismatch(code, text string) error {
	if _, ok := m.guessing.Lookup(code); !ok {
		return m.listing.MaskedMismatch(code, text, m.options)
	}
	return m.guessing.MaskedMismatch(code, text, m.options)
}
