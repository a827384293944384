package template

import (
	"math"
	"strings"
	"unicode/utf8"
)

// A split divides a text into a template's literals (its fixed parts) and the values of its
// variables. Normalizing the punctuation can make several splits possible. For example, the two
// different commas in "1,000，x" become the same character, so the template "${a}，${b}" could
// split the text at either comma.
//
// Each split therefore gets a cost, and the cheapest split is used. If the costs are equal,
// shorter values are preferred, from left to right.
const (
	costSpelling  = 1 // a literal or the white space around it differs from the template
	costBrackets  = 3 // a value has unbalanced brackets
	costInNumber  = 3 // the split cuts through a number such as 1,000
	costForbidden = math.MaxInt32 / 4
)

// splitBudget limits the search for the cheapest split. It is the number of bytes that may be
// examined for one text and one template. Ordinary texts need a few hundred bytes. At the
// limit, the best split so far is used.
const splitBudget = 1 << 16

// A splitter matches a text against a template's pattern and extracts the variables' values.
// Both the text and the pattern have normalized punctuation.
type splitter struct {
	*normalText
	pattern *pattern
	limit   int // text offset where the pattern's last literal starts
	budget  int
	choice  bool // whether several splits are possible
	narrow  bool // use the literals' half-width form, such as "," for "，"

	values, best values
	bestCost     int

	refused      int // highest index of a variable with an invalid value, or fitsNothing
	refusedValue string
}

// splitNormal is like Set.split, but works on a normalized text. If a value is invalid, *out
// contains that value.
func (s *Set) splitNormal(p *pattern, n *normalText, out *values) (reason Reason, variable int) {
	var ends splits
	if p.optOut != n.optOut || n.text == "" || !p.fits(n.text, &ends) {
		return NoTemplate, fitsNothing
	}
	if len(p.rules) == 0 {
		return NoTemplate, fitsAll
	}
	if len(p.rules) == 1 && p.chars == 0 && !p.optOut && p.ending != "" && n.ending == "" {
		// The template is just a variable plus final punctuation, such as "${a}。". Here the
		// text must have final punctuation too, or the template would match every text.
		return NoTemplate, fitsNothing
	}
	sp := splitter{normalText: n, pattern: p, limit: len(n.text) - len(p.suffix()), budget: splitBudget,
		bestCost: costForbidden, refused: fitsNothing}
	for _, sp.narrow = range [...]bool{false, true} {
		if cost := sp.literalCost(0, 0) + sp.literalCost(len(p.rules), sp.limit); cost < sp.bestCost {
			sp.place(0, len(p.prefix()), cost)
		}
		if !sp.choice {
			break
		}
	}
	switch {
	case sp.bestCost == costForbidden && (sp.budget < 0 || sp.refused == fitsNothing):
		return NoTemplate, fitsNothing
	case sp.bestCost == costForbidden:
		out[sp.refused] = sp.refusedValue
		return p.rules[sp.refused].refusal(sp.refusedValue), sp.refused
	}
	*out = sp.best
	return s.checkContent(p, out)
}

// place tries each possible end for the value of variable i. The value begins at sp.text[from].
// The last argument is the cost of the split so far.
func (sp *splitter) place(i, from, cost int) {
	p := sp.pattern
	if i == len(p.rules)-1 {
		if cost += sp.take(i, from, sp.lastValue(from)); cost < sp.bestCost {
			sp.best, sp.bestCost = sp.values, cost
		}
		return
	}
	literal, found := p.literals[i+1], false
	for at := from; at <= sp.limit && cost < sp.bestCost && sp.budget >= 0; at++ {
		skip := strings.Index(sp.text[at:sp.limit], literal)
		if skip < 0 {
			return
		}
		if at += skip; at < len(sp.text) && !utf8.RuneStart(sp.text[at]) {
			// An empty literal matches at every byte, so skip positions inside a multi-byte
			// character.
			continue
		}
		sp.budget -= 1 + len(literal)
		sp.choice, found = sp.choice || found, true
		if sum := cost + sp.literalCost(i+1, at); sum < sp.bestCost {
			if sum += sp.take(i, from, sp.original(from, at)); sum < sp.bestCost {
				sp.place(i+1, at+len(literal), sum)
			}
			if at-from > p.rules[i].Max*utf8.UTFMax {
				return
			}
		}
	}
}

// lastValue returns the value of the last variable. If the template ends with this variable,
// the value can include the final full stop, as in "Ltd.".
func (sp *splitter) lastValue(from int) string {
	p := sp.pattern
	bare := sp.original(from, sp.limit)
	rule := p.rules[len(p.rules)-1]
	if p.suffix() != "" || sp.ending == "" || rule.endsWithoutStop() {
		return bare
	}
	v := trim(sp.raw[sp.offsets[from] : sp.endBefore(sp.limit)+len(sp.ending)])
	if v = p.cutOwnEnding(v); !rule.acceptsAnyWidth(v) {
		return bare
	}
	return v
}

// cutOwnEnding removes the template's own final punctuation from v. Punctuation that is part of
// the value stays. v must be the value of the last variable, and must end with punctuation.
func (p *pattern) cutOwnEnding(v string) string {
	last, size := utf8.DecodeLastRuneInString(v)
	switch {
	case p.ending == "":
		return v
	case strings.ContainsAny(p.ending, "!！") || utf8.RuneCountInString(trim(p.ending)) > 1:
		for range utf8.RuneCountInString(trim(p.ending)) {
			v = strings.TrimRightFunc(v, func(c rune) bool { return isBlank(c) || strings.ContainsRune(".,;", fold(c)) })
			if c, size := utf8.DecodeLastRuneInString(v); fold(c) == '!' {
				v = trim(v[:len(v)-size])
			}
		}
		return v
	case fold(last) == '!' && !p.optOut, strings.HasSuffix(v, "...") && !strings.HasSuffix(v, "...."):
		return v // the final "!" or "..." belongs to the value
	}
	return cutSecondStop(strings.TrimRightFunc(v[:len(v)-size], isBlank), v[len(v)-size:])
}

// take assigns v to variable i, and returns the cost of that value. It begins at sp.text[from].
func (sp *splitter) take(i, from int, v string) int {
	rule := sp.pattern.rules[i]
	tooLong := len(v) > rule.Max*utf8.UTFMax
	if !tooLong && v != "" {
		sp.budget -= len(v)
		v = rule.withLeadingZero(sp.raw[:sp.offsets[from]], rule.forAPI(v))
	}
	if tooLong || !rule.acceptsAnyWidth(v) {
		if i > sp.refused {
			sp.refused, sp.refusedValue = i, v
		}
		return costForbidden
	}
	sp.values[i] = v
	if !balanced(v) {
		return costBrackets
	}
	return 0
}

// literalCost returns the cost of matching literal i at the given offset.
func (sp *splitter) literalCost(i, at int) (cost int) {
	want, end := sp.pattern.spellings[i], at+len(sp.pattern.literals[i])
	between := 0 < i && i < len(sp.pattern.rules)
	if between && at == end && want.before != noGap && sp.gapAt(at) == noGap {
		return costForbidden // The template requires white space between these two values.
	}
	if sp.narrow {
		want.text = want.narrow
	}
	if sp.original(at, end) != want.text {
		cost += costSpelling
	}
	if at > 0 && at < end && at+1 < len(sp.text) && inNumber(sp.original(at-1, at+2)) {
		cost += costInNumber
	}
	return min(cost+sp.gapCost(at, want.before)+sp.gapCost(end, want.after), costForbidden)
}

// gapCost returns the cost of a white space mismatch before or after a literal. Extra white
// space in the text costs nothing. The text may also omit a space that the template has, but
// not between two letters or two digits.
func (sp *splitter) gapCost(at int, want gap) int {
	switch got := sp.gapAt(at); {
	case got == want || want == noGap || at == 0 || at == len(sp.text):
		return 0
	case got == noGap && oneWord(sp.text[at-1], sp.text[at]):
		return costForbidden
	}
	return costSpelling
}

// oneWord reports whether two characters are both ASCII letters or both digits.
func oneWord(a, b byte) bool {
	return isLetter(a) && isLetter(b) || Digits.hasASCII(a) && Digits.hasASCII(b)
}

// inNumber reports whether s is a separator between two digits, as in 1,000 or 10:30.
func inNumber(s string) bool {
	return len(s) == 3 && Digits.hasASCII(s[0]) && strings.IndexByte(",.:", s[1]) >= 0 && Digits.hasASCII(s[2])
}

// balanced reports whether the brackets in v are balanced.
func balanced(v string) bool {
	depth := 0
	for _, c := range v {
		switch fold(c) {
		case '(':
			depth++
		case ')':
			if depth--; depth < 0 {
				return false
			}
		}
	}
	return depth == 0
}
