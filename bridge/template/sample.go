package template

import (
	"slices"
	"strings"
	"unicode/utf8"
)

// fillers are the characters used in sample values. Every variable Kind allows at least one of
// them.
const fillers = "7x中"

// sample builds an example text by filling in the pattern's variables. Each value repeats the
// filler character, as in "777", if the variable's kind allows that character. The function
// "length" returns the preferred length of each value.
func (p *pattern) sample(filler rune, length func(variable int) int) string {
	var b strings.Builder
	b.WriteString(p.prefix())
	for i, r := range p.rules {
		b.WriteString(r.sample(filler, length(i)))
		b.WriteString(p.literals[i+1])
	}
	return b.String()
}

// sample returns the filler character repeated n times. If the rule forbids that character or
// length, an allowed one is used instead.
func (r VarRule) sample(filler rune, n int) string {
	n = min(max(n, r.Min), r.Max)
	if r.Kind == emailAddress {
		const domain = "@xx.cn"
		return strings.Repeat("x", max(1, n-len(domain))) + domain
	}
	for _, c := range fillers {
		if !r.Kind.holds(filler) {
			filler = c
		}
	}
	return strings.Repeat(string(filler), n)
}

func (k Kind) holds(c rune) bool { return k.has(c, utf8.RuneLen(c)) }

// commonSample looks for a text that both patterns match. It first fills p's variables with the
// shortest values that p allows. If that fails, it lengthens each value to the minimum that the
// other pattern requires.
func (s *Set) commonSample(p, other *pattern) (text string, ok bool) {
	fitted := func(i int) int {
		if i < len(other.rules) {
			return other.rules[i].Min
		}
		return 0
	}
	for _, filler := range fillers {
		for _, length := range []func(int) int{shortestValue, fitted} {
			if text := p.sample(filler, length); s.matches(other, text) && s.matches(p, text) {
				return text, true
			}
		}
	}
	return "", false
}

func shortestValue(int) int { return 0 }

// matches reports whether a pattern matches a text.
func (s *Set) matches(p *pattern, text string) bool {
	var found values
	_, variable := s.split(p, text, &found)
	return variable == fitsAll
}

// covers reports whether p matches every text that the other pattern matches. The fixed parts
// must be equal, and p must accept every value that the other pattern accepts.
func (p *pattern) covers(other *pattern) bool {
	return slices.Equal(p.literals, other.literals) && slices.EqualFunc(p.rules, other.rules, func(a, b VarRule) bool {
		return a.Min <= b.Min && b.Max <= a.Max && a.Kind.covers(b.Kind)
	})
}

// covers reports whether k allows every value of the other kind.
func (k Kind) covers(other Kind) bool {
	// Testing these few characters is enough to compare the character sets of two kinds.
	const probes = "7xT中甲é（-+,.:'_@ !🙂"
	return k == other || !k.hasForm() && !strings.ContainsFunc(probes, func(c rune) bool { return other.holds(c) && !k.holds(c) })
}

// appendFitting appends the patterns in b whose fixed parts match the text. It does not check
// the values of the variables.
func (b *bucket) appendFitting(list []*pattern, text string) []*pattern {
	if b.trie == nil {
		var ends splits
		for _, p := range b.patterns {
			if p.fits(text, &ends) {
				list = append(list, p)
			}
		}
		return list
	}
	var seen []int32
	climb := func(at int32) {
		for ; at >= 0 && !slices.Contains(seen, at); at = b.trie.nodes[at].up {
			seen = append(seen, at)
			list = b.buckets[b.trie.nodes[at].value].appendFitting(list, text)
		}
	}
	switch b.by {
	case byPrefix:
		climb(b.trie.prefix(text))
	case bySuffix:
		climb(b.trie.suffix(text))
	case byMiddle:
		for i := range text {
			climb(b.trie.prefix(text[i:]))
		}
	}
	return list
}

// Sample returns a text that a template of the Set matches, with the shortest values.
func (s *Set) Sample(code string) string {
	return s.templates[s.byCode[code]].pattern.sample(rune(fillers[0]), shortestValue)
}
