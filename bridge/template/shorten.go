package template

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"sync"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/template/symbol"
)

const (
	// omission stands for each part of a value that is left out. It also keeps the neighbours
	// apart, so that they form no new number or address.
	omission = string(symbol.Omission)
	// maxUncut is the greatest length of a value before it is shortened, in characters.
	maxUncut = 1 << 16
)

// Shortening returns a Set with the same templates that shortens the values of the chosen
// variables instead of refusing them. Choose only free text. The Subsets of s also fit that Set.
//
// Do not let that Set choose among templates: it may cut off the fixed words of a better one, such
// as a "not". Ask s first, and then Shortening(nil). That Set takes all free text whole, whatever its
// length and characters, and so finds the template to which a text belongs.
//
// A chosen variable loses its addresses even if its kind is "free". An IPv6 address alone is no reason
// to shorten, but it is taken out of a value that is shortened.
func (s *Set) Shortening(chosen func(code, variable string) bool) *Set {
	if chosen == nil {
		return s.withoutLimits()
	}
	short := s.withRules(func(code, variable string, rule *VarRule) {
		if chosen(code, variable) {
			rule.Kind, rule.Max = Free, maxUncut
		}
	})
	for _, t := range s.templates {
		short.limits = append(short.limits, t.pattern.rules)
	}
	return short
}

func (s *Set) withoutLimits() *Set {
	return s.withRules(func(_, _ string, rule *VarRule) {
		switch rule.Kind {
		case Any, Free:
			*rule = VarRule{Kind: Free, Min: defaultMin, Max: maxUncut}
		case Name, unitName: // A name is free text with fewer characters.
			rule.Min, rule.Max = defaultMin, maxUncut
		}
	})
}

// withRules returns a copy of s in which change has edited the rule of each variable.
func (s *Set) withRules(change func(code, variable string, rule *VarRule)) *Set {
	c := s.unindexedCopy()
	c.limits = nil
	for _, t := range c.templates {
		t.pattern.rules = slices.Clone(t.pattern.rules)
		for v, name := range t.names {
			change(t.Code, name, &t.pattern.rules[v])
		}
	}
	c.buildIndexes()
	c.sure = sync.OnceValue(c.compileSure)
	return c
}

// shortenValues shortens the chosen values of template number t. It returns the index of a value
// that cannot be made to fit, or fitsAll.
func (s *Set) shortenValues(t int32, v *values) (variable int) {
	for i := range s.limits[t] {
		if v[i] = s.shortenValue(t, i, v[i]); v[i] == "" {
			return i
		}
	}
	return fitsAll
}

// shortenValue returns what is sent for v as variable i of template number t. It returns "" if no
// letter or digit of a shortened value would remain.
func (s *Set) shortenValue(t int32, i int, v string) string {
	if s.limits == nil || s.templates[t].pattern.rules[i].Max != maxUncut {
		return v
	}
	rule := s.limits[t][i]
	fits := func(v string) bool { return rule.accepts(v) && !s.hasForbidden(rule, v) }
	if fits(v) && !strings.ContainsFunc(v, symbol.Uncommon) {
		return v
	}
	plain := without(symbol.SpellNumbers(v), isUnwanted)
	if whole := clearest(plain, fits); whole != "" {
		return whole
	}
	// The provider may take the symbols, so a value keeps them rather than lose its end.
	if fits(v) {
		return v
	}
	if whole := clearest(without(v, refusedRune), fits); whole != "" {
		return whole
	}
	// The bare form decides where to cut. So no tick stays behind whose word is cut off.
	cut := cutToFit(plain.Bare, rule.Max, fits)
	if cut == "" {
		return ""
	}
	terse := string([]rune(plain.Terse)[:utf8.RuneCountInString(cut)-1]) + omission
	return clearest(symbol.Forms{Terse: terse, Bare: cut}, fits)
}

func isUnwanted(c rune) bool { return symbol.Uncommon(c) || refusedRune(c) }

// clearest returns the first form that fits. It returns "" if none fits, or if only symbols remain.
func clearest(f symbol.Forms, fits func(string) bool) string {
	if !hasWord(f.Bare) {
		return ""
	}
	for _, v := range [...]string{trim(f.Spelled), f.Terse, f.Bare} {
		if v != "" && fits(v) {
			return v
		}
	}
	return ""
}

// cutToFit returns the longest beginning of v that fits and has a letter or digit, or "".
func cutToFit(v string, maxLength int, fits func(string) bool) string {
	// A cut can form an address, as in "a.com|pany", so each result is checked.
	for _, at := range slices.Backward(cuts(v, maxLength-1)) {
		kept := strings.TrimRight(trim(v[:at]), omission)
		if hasWord(kept) && fits(kept+omission) {
			return kept + omission
		}
	}
	return ""
}

func hasWord(v string) bool {
	return strings.ContainsFunc(v, func(c rune) bool { return unicode.IsLetter(c) || unicode.IsDigit(c) })
}

// These are the parts of a number.
const (
	firstDigits = `\b\d{1,4}(\p{Zs}\d{3,}){1,5}|\p{Nd}+`
	moreDigits  = `([-.:/_'－．：／年月点时分hm]|[百千万亿]+|m?\^[-+]?|[eE][-+]?)\p{Nd}+`
	digitGroups = `([,，]\p{Nd}{3,}){1,5}`
	shortUnit   = `[%％‰]|[百千万亿]+|[a-zA-Z]{1,3}\b`
)

// wholeNumber matches a number, date, time or version, with a short unit such as "ms". A longer row
// of digit groups is a list.
var wholeNumber = regexp.MustCompile(`0[xX][[:xdigit:]]+|[零〇一二两三四五六七八九十百千万亿点]{2,16}|` +
	`(` + firstDigits + `)(` + moreDigits + `)*(` + digitGroups + `|,\d\d?)?(` + moreDigits + `)*(` + shortUnit + `)?`)

// cuts returns the offsets at which v may be cut so that at most n characters remain. None is
// inside a number, or between a letter and its accent.
func cuts(v string, n int) (offsets []int) {
	numbers := wholeNumber.FindAllStringIndex(v, n)
	for at, c := range v {
		if n < 0 {
			break
		}
		n--
		if len(numbers) > 0 && numbers[0][1] <= at {
			numbers = numbers[1:]
		}
		insideNumber := len(numbers) > 0 && numbers[0][0] < at
		if !insideNumber && !unicode.IsMark(c) {
			offsets = append(offsets, at)
		}
	}
	return offsets
}

var (
	// maybeMask matches a character that can hide the name in an e-mail address.
	maybeMask = regexp.MustCompile(`[^[:ascii:]]@`)
	// maybeIPv6 matches words and colons, with optional brackets, zone and port.
	maybeIPv6 = regexp.MustCompile(`\[[\w:.%]+\](:\d+)?|\w*(:\w*){2,}(\.\d+)*(%\w+)?`)
)

// without replaces the addresses in v, and the unwanted characters.
func without(v string, unwanted func(rune) bool) symbol.Forms {
	v = maybeMask.ReplaceAllStringFunc(v, func(mask string) string {
		if strings.ContainsFunc(mask, unwanted) {
			return omission + "@" // Without a known mask, the domain would count as a web address.
		}
		return mask
	})
	v = maybeIPv6.ReplaceAllStringFunc(withoutURLs(v), withoutIPv6)
	return symbol.Without(trim(v), unwanted)
}

// withoutIPv6 replaces the address in a match of maybeIPv6. A colon may join it to a word on either
// side, as in "host:fe80::1:down".
func withoutIPv6(match string) string {
	s, _, _ := strings.Cut(strings.TrimPrefix(match, "["), "]")
	for _, from := range [...]int{0, strings.IndexByte(s, ':') + 1} {
		for _, to := range [...]int{len(s), max(from, strings.LastIndexByte(s, ':'))} {
			_, err := netip.ParseAddr(s[from:to])
			if err == nil && strings.ContainsFunc(s[from:to], unicode.IsDigit) {
				return s[:from] + omission + s[to:]
			}
		}
	}
	return match
}

// withoutURLs replaces each address that HasURL finds, with its port and path.
func withoutURLs(v string) string {
	var b strings.Builder
	done := 0
	for i := 0; i < len(v); i++ {
		if v[i] != '.' && v[i] != ':' || !urlAt(v, i, false) {
			continue
		}
		if end, ok := emailAround(v, i, false); ok {
			i = end - 1
			continue
		}
		start := i
		for start > done && (isLetter(v[start-1]) || v[i] == '.' && emailAddress.hasASCII(v[start-1])) {
			start--
		}
		b.WriteString(v[done:start] + omission)
		done = i + urlLength(v[i:])
		i = done - 1
	}
	return b.String() + v[done:]
}

// restOfURL matches an address from the dot or colon that urlAt has found. Chinese words end it,
// unless they are its host name.
var restOfURL = regexp.MustCompile(`^(((://(www\.)?|\.)(\p{Han}+\.)+(\p{Han}{2}|[\w.-]+)|\.[\w.@+*-]*)(:\d+([.,:]\d+)*)?([/?#][!#-;=?-~]*)?|://[!#-;=?-~]*)`)

// urlLength returns the length of the match of restOfURL, without the punctuation after the address.
func urlLength(v string) int {
	// A reader keeps the cost independent of the text after the address.
	end := restOfURL.FindReaderIndex(strings.NewReader(v))[1]
	return max(1, len(strings.TrimRight(v[:end], ".,;:!?)'")))
}
