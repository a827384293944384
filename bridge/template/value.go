package template

import (
	"regexp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs/textfile"
)

// A values array holds one string for each variable of a template, from left to right.
type values [maxVariables]string

// tidy cleans up the value of variable i after an exact match. It removes surrounding white
// space. It also avoids a double full stop at the end of the message, but keeps an ASCII dot that
// can belong to the value, as in a password. If the cleaned value would break the variable's rule,
// tidy returns v unchanged.
func (p *pattern) tidy(i int, v string) string {
	clean, rule, last := v, p.rules[i], i == len(p.rules)-1
	mayEndWithDot := !rule.endsWithoutStop() && rule.Kind != emailAddress
	if last && (p.suffix() == "。" || p.suffix() == "." && !mayEndWithDot) {
		clean = cutSecondStop(clean, p.suffix())
	}
	if last && p.suffix() == "" && rule.endsWithoutStop() {
		clean = strings.TrimRight(clean, ".")
	}
	if len(trim(clean)) < len(clean) {
		keep := p.needsBlanks(i)
		if keep&front == 0 {
			clean = strings.TrimLeftFunc(clean, unicode.IsSpace)
		}
		if keep&back == 0 {
			clean = strings.TrimRightFunc(clean, unicode.IsSpace)
		}
	}
	if clean = rule.forAPI(clean); len(clean) == len(v) || !rule.accepts(clean) {
		return v
	}
	return clean
}

// endsWithoutStop reports whether values of this kind never end with a full stop.
func (r VarRule) endsWithoutStop() bool {
	return r.Kind == Number || r.Kind == decimal || r.Kind == Time
}

// needsBlanks returns the sides of value i that must keep their white space. The white space is
// needed between two adjacent variables. In a non-Chinese template, it is also needed between a
// word and a variable, as in "Dear${name}".
func (p *pattern) needsBlanks(i int) (keep sides) {
	before, after := p.literals[i], p.literals[i+1]
	latin := !slices.ContainsFunc(p.literals, func(s string) bool { return strings.ContainsFunc(s, isChinese) })
	if before == "" && i > 0 || latin && before != "" && isLetter(before[len(before)-1]) {
		keep |= front
	}
	if after == "" && i < len(p.rules)-1 || latin && after != "" && isLetter(after[0]) {
		keep |= back
	}
	return keep
}

// abbreviation matches a value that ends with a common abbreviation and its full stop.
var abbreviation = regexp.MustCompile(`(?i)\b(ltd|inc|co|corp|jr|sr|st|rd|ave|dept|etc|[a-z]\.[a-z])\.$`)

func isChinese(c rune) bool { return unicode.Is(unicode.Han, c) }

// cutSecondStop removes a final full stop from the value v. Call this function when the
// template has its own full stop after the value. Ellipses and abbreviations are kept, and so
// is a value that is only a full stop.
func cutSecondStop(v, stop string) string {
	if rest, ok := strings.CutSuffix(v, stop); ok && rest != "" && !strings.HasSuffix(rest, stop) && !abbreviation.MatchString(v) {
		return strings.TrimRightFunc(rest, isBlank)
	}
	return v
}

// forAPI converts a value to the format that the API accepts. It removes thousands separators
// from a decimal, and white space from a phone number. For a mainland Chinese mobile number, it
// also removes the country code. Values of other kinds are returned unchanged.
func (r VarRule) forAPI(v string) string {
	if r.Kind == decimal {
		if v = strings.Map(textfile.HalfWidth, v); groupedAmount.MatchString(v) {
			return strings.ReplaceAll(v, ",", "")
		}
	}
	if !r.Kind.isPhone() {
		return v
	}
	v = strings.Join(strings.Fields(v), "")
	for _, country := range [...]string{"+86", "0086", "(+86)", "86"} {
		if number, ok := strings.CutPrefix(strings.Map(textfile.HalfWidth, v), country); ok {
			if number = strings.ReplaceAll(number, "-", ""); len(number) == 11 && number[0] == '1' {
				return number
			}
		}
	}
	return v
}

// withLeadingZero turns the decimal .35, as Oracle and Java print it, into 0.35. The argument
// "before" is the text before the value. After a letter, digit or slash, as in "Rs.35" or "S/.35",
// the dot may not begin the amount, and the value stays as it is. Chinese has no such abbreviations.
func (r VarRule) withLeadingZero(before, v string) string {
	if r.Kind != decimal || !bareFraction.MatchString(v) {
		return v
	}
	last, _ := utf8.DecodeLastRuneInString(before)
	if last == '/' || unicode.In(last, unicode.Letter, unicode.Mark, unicode.Digit) && !isChinese(last) {
		return v
	}
	return "0" + v
}

// acceptsAnyWidth is like VarRule.accepts, but also allows full-width letters, digits and
// punctuation.
func (r VarRule) acceptsAnyWidth(v string) bool {
	return r.accepts(v) || !strings.ContainsRune(v, unicode.ReplacementChar) && r.accepts(strings.Map(textfile.HalfWidth, v))
}

// narrow converts full-width characters to ASCII in each variable that allows only ASCII. It
// reports whether any value changed.
func (p *pattern) narrow(v *values) (changed bool) {
	for i, rule := range p.rules {
		if !rule.Kind.wide() && utf8.RuneCountInString(v[i]) < len(v[i]) {
			v[i], changed = strings.Map(textfile.HalfWidth, v[i]), true
		}
	}
	return changed
}

// refusal returns the reason why the rule does not accept v.
func (r VarRule) refusal(v string) Reason {
	if r.badCharacter(v) {
		return BadCharacter
	}
	return VariableRefused
}

// checkContent returns the index of the first invalid value, or the constant fitsAll. It looks
// for URLs, traditional Chinese characters and wrong formats. These checks run after the text
// has been split into values. A failed check does not make the matcher try another split.
func (s *Set) checkContent(p *pattern, v *values) (reason Reason, variable int) {
	for i, rule := range p.rules {
		if s.hasForbidden(rule, v[i]) {
			return BadCharacter, i
		}
		if rule.Kind.hasForm() && rule.Kind.formatProblem(v[i]) != nil {
			return VariableRefused, i
		}
	}
	return NoTemplate, fitsAll
}
