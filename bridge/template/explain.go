package template

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"slices"
	"strings"
	"unicode/utf8"

	"smppbridge/configs/i18n"
)

// An Explanation says why an SMS text did or did not match a template. It contains parts of the
// text and must not be logged.
type Explanation struct {
	SignName   string // the chosen SMS signature (sender name), or empty
	Body       string // the text without its signature
	Match      *Match // the result of Set.Match, or nil
	Err        error  // the error of Set.Match
	Candidates []Candidate
}

// A Candidate is one of the templates that are most similar to the text.
type Candidate struct {
	Code     string
	Template string // the template's text
	Why      string // reason for the mismatch, or empty for a match
}

// Explain returns the result of Set.Match, together with the n most similar templates. It says
// why each of these templates did not match. Explain is slow, because it compares the text with
// every template.
func (s *Set) Explain(text string, opts Options, n int) Explanation {
	var e Explanation
	if m, err := s.Match(text, opts); err == nil {
		e.Match = &m
	} else {
		e.Err = err
	}
	if errors.Is(e.Err, ErrForeignSubset) {
		return e
	}
	r := s.read(text, opts.Allowed, 0)
	switch miss, _ := errors.AsType[*NoMatch](e.Err); {
	case e.Match != nil: // The template may have taken a name in brackets as text.
		e.SignName = e.Match.SignName
	case miss != nil && miss.Reason == SignatureNotAllowed:
		e.SignName = miss.Signature
	case miss == nil || miss.Reason != UnknownSignature:
		e.SignName, _ = s.signName(r, opts)
	}
	e.Body = r.body
	normal := normalize(r.body, new(scratch))
	normal.cutEnding(s.sureOnly())
	for _, i := range s.bySimilarity(r.body, e.Match)[:min(max(n, 0), len(s.byRank))] {
		t := &s.templates[i]
		c := Candidate{Code: t.Code, Template: t.Text}
		if e.Match == nil || e.Match.Code != t.Code {
			c.Why = textOf(s.mismatchReason(t, &normal, opts.Allowed, unmasked))
		}
		e.Candidates = append(e.Candidates, c)
	}
	return e
}

// MaskedMismatch describes the first difference between a text and a template as an error that can
// be translated, or returns nil. Quotations are masked with [Shape], so they reveal no words or numbers.
func (s *Set) MaskedMismatch(code, text string, opts Options) error {
	return s.compare(code, text, opts, nil, Shape)
}

// Mismatch returns the field Why of the template's [Candidate] as an error that can be translated
// (see [i18n.Errorf]), or nil. The error contains parts of the text and must not be logged.
func (s *Set) Mismatch(code, text string, opts Options) error {
	return s.compare(code, text, opts, opts.Allowed, unmasked)
}

func (s *Set) compare(code, text string, opts Options, allowed *Subset, show func(string) string) error {
	i, ok := s.byCode[code]
	if !ok || !opts.Allowed.belongsTo(s) {
		return i18n.Errorf("the template is not known")
	}
	normal := normalize(s.read(text, opts.Allowed, 0).body, new(scratch))
	normal.cutEnding(s.sureOnly())
	return s.mismatchReason(&s.templates[i], &normal, allowed, show)
}

func unmasked(part string) string { return part }

func textOf(mismatch error) string {
	if mismatch == nil {
		return ""
	}
	return mismatch.Error()
}

// bySimilarity returns the indexes of all templates, from most to least similar. If a template
// matched, it comes first.
func (s *Set) bySimilarity(body string, match *Match) []int32 {
	scores := make([]float64, len(s.templates))
	s.words().compare(body, new(scratch), func(p *pattern, l similarity) {
		for _, rank := range p.ranks {
			scores[s.byRank[rank]] = l.score()
		}
	})
	if match != nil {
		scores[match.Index] = math.Inf(1)
	}
	order := slices.Clone(s.byRank)
	slices.SortStableFunc(order, func(a, b int32) int { return cmp.Compare(scores[b], scores[a]) })
	return order
}

// String formats the explanation in a few lines.
func (e Explanation) String() string {
	var b strings.Builder
	switch {
	case e.Match != nil:
		fmt.Fprintf(&b, "match: template %s, signature %s, parameters %s\n", e.Match.Code, e.Match.SignName, e.Match.Params)
	default:
		fmt.Fprintf(&b, "no match: %v\n", e.Err)
	}
	sign := e.SignName
	if sign == "" {
		sign = "(none)"
	}
	fmt.Fprintf(&b, "signature: %s\ntext: %q\n", sign, e.Body)
	for _, c := range e.Candidates {
		why := c.Why
		if why == "" {
			why = "matches"
		}
		fmt.Fprintf(&b, "- %s %q: %s\n", c.Code, c.Template, why)
	}
	return b.String()
}

// mismatchReason explains why a template does not match a text. It returns nil if the template
// matches. Each quotation from the text passes through show(), which can mask it.
func (s *Set) mismatchReason(t *compiled, n *normalText, allowed *Subset, show func(string) string) error {
	if allowed.first([]int32{t.rank}, t.rank+1) < 0 {
		return i18n.Errorf("the account may not use it")
	}
	p := t.pattern
	var found values
	_, bad := s.split(p, n.raw, &found)
	if bad != fitsAll {
		if _, variable := s.splitNormal(p.normal, n, &found); variable != fitsNothing {
			bad = variable
		}
	}
	switch bad {
	case fitsAll:
		return nil
	case fitsNothing:
		return p.normal.literalMismatch(t.names, n, show)
	}
	rule, v := p.rules[bad], found[bad]
	switch {
	case !rule.acceptsAnyWidth(v):
		return i18n.Errorf("%s = %q: %s", t.names[bad], show(v), rule.mismatchReason(v, show))
	case rule.Kind.formatProblem(v) != nil:
		return i18n.Errorf("%s = %q: %s", t.names[bad], show(v), rule.Kind.formatProblem(v))
	case rule.hasURL(v):
		return i18n.Errorf("%s = %q: holds a URL or an IP address, which the API rejects in variables", t.names[bad], show(v))
	}
	return i18n.Errorf("%s = %q: holds traditional Chinese characters, which the API rejects in variables", t.names[bad], show(v))
}

// literalMismatch describes the first difference between a normalized text and the fixed parts
// of a normalized pattern.
func (p *pattern) literalMismatch(names []string, n *normalText, show func(string) string) error {
	prefix, written := p.prefix(), p.exact.literals
	if same := commonPrefix(n.text, prefix); same != prefix || len(p.rules) == 0 && same != n.text {
		first := normalize(written[0], new(scratch))
		at := len(trimPartialRune(commonPrefix(n.text, first.text)))
		inText, inTemplate := n.offsets[at], first.offsets[at]
		return i18n.Errorf("at character %d the template has %s, but the text has %s", utf8.RuneCountInString(n.raw[:inText])+1,
			excerpt(written[0][inTemplate:]), excerpt(show(n.raw[inText:])))
	}
	rest := n.text[len(prefix):]
	for i := 1; i < len(p.rules); i++ {
		var found bool
		if _, rest, found = strings.Cut(rest, p.literals[i]); !found {
			return i18n.Errorf("%q does not follow ${%s}", written[i], names[i-1])
		}
	}
	switch {
	case !strings.HasSuffix(rest, p.suffix()):
		return i18n.Errorf("the text does not end with %q after ${%s}", p.exact.suffix(), names[len(names)-1])
	case p.optOut && !n.optOut:
		return i18n.Errorf("the text lacks the template's opt-out notice")
	case n.optOut && !p.optOut:
		return i18n.Errorf("the text ends with an opt-out notice, and the template does not")
	}
	return i18n.Errorf("the text does not show where its values begin and end")
}

// mismatchReason explains why v breaks the rule.
func (r VarRule) mismatchReason(v string, show func(string) string) error {
	for i := 0; i < len(v); {
		c, size := utf8.DecodeRuneInString(v[i:])
		if r.Kind == Any && refusedRune(c) {
			return i18n.Errorf("the API rejects %q in variables", c)
		}
		if !r.Kind.has(c, size) {
			return i18n.Errorf("%q is not of kind %s", cmp.Or(show(v[i:i+size]), " "), r.Kind)
		}
		i += size
	}
	return i18n.Errorf("%d characters long, not %d to %d", utf8.RuneCountInString(v), r.Min, r.Max)
}

// excerpt quotes the first characters of s.
func excerpt(s string) error {
	if s == "" {
		return i18n.Errorf("nothing")
	}
	n := 0
	for i := range s {
		if n++; n > 12 {
			return i18n.Errorf("%q…", s[:i])
		}
	}
	return i18n.Errorf("%q", s)
}

// trimPartialRune removes an incomplete UTF-8 sequence from the end of s.
func trimPartialRune(s string) string {
	for i := 1; i <= min(len(s), utf8.UTFMax); i++ {
		if tail := s[len(s)-i:]; utf8.RuneStart(tail[0]) {
			if !utf8.FullRuneInString(tail) {
				return s[:len(s)-i]
			}
			break
		}
	}
	return s
}
