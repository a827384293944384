package template

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"

	"smppbridge/configs/i18n"
)

// A Template is an SMS template that the provider has approved.
type Template struct {
	Code string             // TemplateCode, e.g. "SMS_154950909"
	Text string             // content with ${name} variables, e.g. "您的验证码是${code}，5分钟内有效。"
	Vars map[string]VarRule // rules by variable name (default: DefaultRule)
}

// A Set is a compiled set of templates and SMS signatures (sender names). It does not change
// and is safe for concurrent use.
type Set struct {
	templates   []compiled       // in the order passed to New
	byCode      map[string]int32 // maps a template code to its index in templates
	byRank      []int32          // indexes of the templates, sorted from most to least specific
	signs       map[string]int32 // maps a signature, or a former name of it, to its index in signNames
	signNames   []string
	former      map[string]string // the option FormerSignatures, which New adds to signs
	index       bucket
	normalIndex bucket            // index of the normalized patterns
	words       func() *wordIndex // builds the word index on first use
	scratch     sync.Pool         // holds *scratch values

	sure func() *Set // compiles the result of Set.Sure on first use
	base *Set        // in that result, the Set from which it was compiled
	root *Set        // the result of New, whose Subsets fit this Set
	// limits is nil except in a result of Set.Shortening. It has each template's original rules.
	limits [][]VarRule

	simplifiedOnly bool
	optOutVerbs    bool  // true if pattern.optOutVerb is set for any template
	bracketed      sides // the sides at which any template has a bracket
}

// compiled is a parsed template that is ready for matching.
type compiled struct {
	Template
	pattern *pattern
	rank    int32    // index in byRank
	names   []string // variable names, in the order of the text
	// keys holds the JSON text before each variable's value in the API's TemplateParam (see
	// paramKeys).
	keys []string
}

// A SetOption changes the matching rules for all templates of a Set.
type SetOption func(*Set)

// FormerSignatures makes each key of replacements another spelling of the signature that it maps to.
// A match has the name of that signature.
func FormerSignatures(replacements map[string]string) SetOption {
	return func(s *Set) { s.former = maps.Clone(replacements) }
}

// New compiles a Set. It does not retain the slices. The error lists every problem together
// with the template's code. New detects:
//
//   - a missing or repeated code;
//   - an empty or malformed text;
//   - a repeated variable;
//   - a rule that no value can satisfy;
//   - a rule for a variable that does not exist;
//   - adjacent variables with an ambiguous boundary.
func New(templates []Template, signatures []string, options ...SetOption) (*Set, error) {
	s := &Set{
		byCode: make(map[string]int32, len(templates)),
		signs:  make(map[string]int32, len(signatures)),
	}
	s.root = s
	s.scratch.New = func() any { return new(scratch) }
	for _, option := range options {
		option(s)
	}
	var faults []error
	for _, name := range signatures {
		if err := s.addSignature(name); err != nil {
			faults = append(faults, err)
		}
	}
	for _, name := range sortedKeys(s.former) {
		n, known := s.signs[s.former[name]]
		if !known {
			faults = append(faults, i18n.Errorf("%s is not in signatures", s.former[name]))
			continue
		}
		s.signs[name] = n
	}
	for i, t := range templates {
		if err := s.addTemplate(t); err != nil {
			code := t.Code
			if code == "" {
				code = fmt.Sprintf("number %d", i+1)
			}
			faults = append(faults, i18n.Errorf("template %s: %w", code, err))
		}
	}
	if len(faults) > 0 {
		return nil, errors.Join(faults...)
	}
	s.rank()
	s.buildIndexes()
	s.sure = sync.OnceValue(s.compileSure)
	return s, nil
}

// buildIndexes builds the two indexes that select candidate templates for a text. One uses the
// exact wording of the templates, and the other uses their normalized form (see normalForm).
func (s *Set) buildIndexes() {
	exact, work := s.patterns(), new(scratch)
	normal := make([]*pattern, len(exact))
	for i, p := range exact {
		p.normal = p.normalForm(work, s.sureOnly())
		normal[i], s.optOutVerbs = p.normal, s.optOutVerbs || p.normal.optOutVerb
		s.bracketed |= p.bracketed()
	}
	s.index, s.normalIndex = newIndex(exact), newIndex(normal)
	s.words = sync.OnceValue(func() *wordIndex { return newWordIndex(exact) })
}

// unindexedCopy returns a copy of s in which each template has a new pattern.
func (s *Set) unindexedCopy() *Set {
	c := &Set{root: s.root, limits: s.limits, templates: slices.Clone(s.templates), byCode: s.byCode, byRank: s.byRank,
		signs: s.signs, signNames: s.signNames, simplifiedOnly: s.simplifiedOnly}
	c.scratch.New = s.scratch.New
	for i := range c.templates {
		t := &c.templates[i]
		t.pattern = newPattern(t.pattern.literals, t.pattern.rules)
	}
	return c
}

// addSignature adds one signature. It ignores duplicates.
func (s *Set) addSignature(name string) error {
	if name == "" || strings.TrimSpace(name) != name || strings.Contains(name, openBracket) || strings.Contains(name, closeBracket) {
		return i18n.Errorf("signature %q: want the bare name, without brackets or spaces around it", name)
	}
	if _, ok := s.signs[name]; !ok {
		s.signs[name] = int32(len(s.signNames))
		s.signNames = append(s.signNames, strings.Clone(name))
	}
	return nil
}

// addTemplate compiles one template. The error lists all problems of the template.
func (s *Set) addTemplate(t Template) error {
	var faults []error
	if t.Code == "" {
		faults = append(faults, i18n.Errorf("code is empty"))
	} else if _, ok := s.byCode[t.Code]; ok {
		faults = append(faults, i18n.Errorf("code is used twice"))
	}
	if s.read(t.Text, nil, front|back).sign >= 0 {
		faults = append(faults, i18n.Errorf("text carries a signature 【…】 and would never match: remove the signature, which is sent separately"))
	}
	literals, names, err := parse(t.Text)
	if err != nil {
		return errors.Join(append(faults, err)...)
	}
	rules, bad := checkVariables(t, literals, names)
	if faults = append(faults, bad...); len(faults) > 0 {
		return errors.Join(faults...)
	}
	t.Vars = maps.Clone(t.Vars)
	s.byCode[t.Code] = int32(len(s.templates))
	s.templates = append(s.templates, compiled{
		Template: t,
		pattern:  newPattern(literals, rules),
		names:    names,
		keys:     paramKeys(names),
	})
	return nil
}

// rank orders the templates from the most specific to the least.
func (s *Set) rank() {
	s.byRank = make([]int32, len(s.templates))
	for i := range s.byRank {
		s.byRank[i] = int32(i)
	}
	slices.SortFunc(s.byRank, func(i, j int32) int {
		a, b := &s.templates[i], &s.templates[j]
		return cmp.Or(
			cmp.Compare(b.pattern.chars, a.pattern.chars),
			cmp.Compare(len(a.names), len(b.names)),
			strings.Compare(a.Code, b.Code),
		)
	})
}

// patterns returns the distinct patterns. A pattern consists of a template's fixed text and the
// rules of its variables. Templates with equal patterns share one pattern, which saves
// comparisons. Each pattern gets a list of its templates.
func (s *Set) patterns() []*pattern {
	var distinct []*pattern
	byKey := make(map[string]*pattern, len(s.templates))
	for rank, i := range s.byRank {
		t := &s.templates[i]
		t.rank = int32(rank)
		key := t.pattern.key()
		if p, ok := byKey[key]; ok {
			t.pattern = p
		} else {
			byKey[key] = t.pattern
			distinct = append(distinct, t.pattern)
		}
		t.pattern.ranks = append(t.pattern.ranks, int32(rank))
		t.pattern.best = t.pattern.ranks[0]
	}
	return distinct
}

// Len returns the number of templates.
func (s *Set) Len() int { return len(s.templates) }

// Lookup returns the template with the given template code.
func (s *Set) Lookup(code string) (Template, bool) {
	i, ok := s.byCode[code]
	if !ok {
		return Template{}, false
	}
	t := s.templates[i].Template
	t.Vars = maps.Clone(t.Vars)
	return t, true
}

// Variables returns the names of a template's variables in the order of its text. It returns
// false if the code is not in the set.
func (s *Set) Variables(code string) ([]string, bool) {
	i, ok := s.byCode[code]
	if !ok {
		return nil, false
	}
	return slices.Clone(s.templates[i].names), true
}

// Rule returns the rule of a template's variable. It returns false if the template or the
// variable is unknown.
func (s *Set) Rule(code, variable string) (VarRule, bool) {
	if i, ok := s.byCode[code]; ok {
		t := &s.templates[i]
		if v := slices.Index(t.names, variable); v >= 0 {
			return t.pattern.rules[v], true
		}
	}
	return VarRule{}, false
}

// HasSignature reports whether the set has a signature with that name, or that former name.
func (s *Set) HasSignature(name string) bool {
	_, ok := s.signs[name]
	return ok
}

// CurrentSignature returns the replacement of a former signature, and any other name unchanged.
func (s *Set) CurrentSignature(name string) string {
	if n, ok := s.signs[name]; ok {
		return s.signNames[n]
	}
	return name
}

func sortedKeys[V any](m map[string]V) []string { return slices.Sorted(maps.Keys(m)) }
