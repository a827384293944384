package template

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// A pattern holds the data for matching texts against a template. It consists of the literals
// (the fixed pieces of text) and one rule for each variable. Templates share a pattern if only
// their TemplateCode or variable names differ.
type pattern struct {
	literals []string // has len(rules)+1 elements
	rules    []VarRule
	chars    int     // total number of characters in the literals
	best     int32   // copy of ranks[0], for fast access
	ranks    []int32 // templates that use this pattern, as ascending indexes in Set.byRank
	// normal is this pattern with normalized punctuation and spacing. In a normalized pattern,
	// the field points to the pattern itself.
	normal *pattern

	// The following fields are set only in a normalized pattern.
	exact     *pattern
	spellings []spelling // original spelling of each literal
	optOut    bool       // true if the template ends with an opt-out notice
	ending    string     // the punctuation after the last word or variable
	// optOutVerb is true if the template has no whole opt-out notice, but a verb of one near its
	// end. A variable can then complete the notice, as in 退订请回复${word}.
	optOutVerb bool
}

// splits holds the end offset of each variable's value in a text.
type splits [maxVariables]int32

func newPattern(literals []string, rules []VarRule) *pattern {
	p := &pattern{literals: literals, rules: rules}
	for _, literal := range literals {
		p.chars += utf8.RuneCountInString(literal)
	}
	return p
}

// key returns a string that is the same for patterns with the same literals and rules.
func (p *pattern) key() string { return fmt.Sprintf("%q%v", p.literals, p.rules) }

// prefix returns the literal that every match begins with. For a pattern without variables,
// this is the whole text.
func (p *pattern) prefix() string { return p.literals[0] }

func (p *pattern) suffix() string {
	if len(p.rules) == 0 {
		return ""
	}
	return p.literals[len(p.rules)]
}

// hasBrackets reports whether the template has a bracket on every side that want selects
// (front, back or both).
func (p *pattern) hasBrackets(want sides) bool { return p.bracketed()&want == want }

// bracketed returns the sides at which the template has a bracket.
func (p *pattern) bracketed() sides {
	literals := p.normal.literals
	return bracketSides(literals[0])&front | bracketSides(literals[len(p.rules)])&back
}

// hasWords reports whether the template has fixed words, apart from an opt-out notice.
func (p *pattern) hasWords() bool {
	return slices.ContainsFunc(p.normal.literals, func(literal string) bool {
		return strings.ContainsFunc(literal, unicode.IsLetter)
	})
}

// Set.split returns these special values in place of a variable index.
const (
	fitsAll     = -1
	fitsNothing = -2 // the text does not have the pattern's literals
)

// split extracts the values of p's variables from the text, and stores them in *out. On
// success, the second result is fitsAll. If a value is invalid, the second result is the
// variable's index, and *out contains that value.
func (s *Set) split(p *pattern, text string, out *values) (reason Reason, variable int) {
	var ends splits
	if !p.fits(text, &ends) {
		return NoTemplate, fitsNothing
	}
	if bad := p.check(text, &ends); bad >= 0 && (len(p.rules) == 1 || !s.backtrack(p, text, &ends)) {
		out[bad] = p.value(text, &ends, bad)
		return p.rules[bad].refusal(out[bad]), bad
	}
	for i, rule := range p.rules {
		out[i] = p.tidy(i, p.value(text, &ends, i))
		if amount := rule.withLeadingZero(text[:p.start(&ends, i)], out[i]); len(amount) <= rule.Max {
			out[i] = amount
		}
	}
	if p.looksWrong(out) {
		s.splitAgain(p, text, out)
	}
	return s.checkContent(p, out)
}

// looksWrong reports whether the text was probably split at the wrong place. It looks for a
// blank value, or for a split inside nested brackets. For example, the template "(${a})${b}"
// and the text "(x(y))z" give a = "x(y".
func (p *pattern) looksWrong(v *values) bool {
	for i := range len(p.rules) - 1 {
		if trim(v[i]) == "" || strings.HasPrefix(p.normal.literals[i+1], ")") && !balanced(v[i]) {
			return true
		}
	}
	return false
}

// splitAgain normalizes the text and splits it again. It replaces the values in *out if the new
// split is better.
func (s *Set) splitAgain(p *pattern, text string, out *values) {
	work := s.scratch.Get().(*scratch)
	defer s.scratch.Put(work)
	work.text = normalize(text, work)
	work.text.cutEnding(s.sureOnly())
	var other values
	if _, variable := s.splitNormal(p.normal, &work.text, &other); variable == fitsAll && !p.looksWrong(&other) {
		*out = other
	}
}

func (s *Set) backtrack(p *pattern, text string, ends *splits) bool {
	work := s.scratch.Get().(*scratch)
	defer s.scratch.Put(work)
	return p.backtrack(text, ends, work)
}

// fits reports whether text contains the pattern's literals in the right order. It uses the
// first occurrence of each literal, and stores the end offsets of the values in *ends. It does
// not check the values.
func (p *pattern) fits(text string, ends *splits) bool {
	prefix, suffix := p.prefix(), p.suffix()
	if len(p.rules) == 0 {
		return text == prefix
	}
	if len(text) < len(prefix)+len(suffix) || !strings.HasPrefix(text, prefix) || !strings.HasSuffix(text, suffix) {
		return false
	}
	at, limit := len(prefix), len(text)-len(suffix)
	for i, literal := range p.literals[1:len(p.rules)] {
		j := strings.Index(text[at:limit], literal)
		if j < 0 {
			return false
		}
		ends[i] = int32(at + j)
		at += j + len(literal)
	}
	ends[len(p.rules)-1] = int32(limit)
	return true
}

// check returns the index of the first value with the wrong kind or length, or -1.
func (p *pattern) check(text string, ends *splits) int {
	for i, rule := range p.rules {
		if !rule.accepts(p.value(text, ends, i)) {
			return i
		}
	}
	return -1
}

// value returns the value of variable i in a split.
func (p *pattern) value(text string, ends *splits, i int) string {
	return text[p.start(ends, i):ends[i]]
}

// isDelimited reports whether fixed text separates variable i from its neighbours. Otherwise, a
// refused text does not show which characters belong to it.
func (p *pattern) isDelimited(i int) bool {
	touchesPrevious := i > 0 && p.literals[i] == ""
	touchesNext := i < len(p.rules)-1 && p.literals[i+1] == ""
	return !touchesPrevious && !touchesNext
}

// start returns the offset of the value of variable i in a split.
func (p *pattern) start(ends *splits, i int) int {
	if i == 0 {
		return len(p.literals[0])
	}
	return int(ends[i-1]) + len(p.literals[i])
}
