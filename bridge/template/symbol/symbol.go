// Package symbol replaces the symbols that Alibaba Cloud refuses in a value with the policy's key
// "shorten".
//
// Alibaba Cloud refuses "uncommon characters" with isv.UNSUPPORTED_CONTENT. It publishes only
// examples: 「」 ² • ① → ™ and U+FFFD. So each example stands for its class here. The classes are too
// uncertain to refuse a message, or to lose a meaning: numbers, letters, arrows and ticks are spelled
// out, and signs such as ㎡ ₂ ½ ℃ ≥ ↑ ▲ ⓫ are in no class.
package symbol

import (
	"regexp"
	"strings"
	"unicode"

	"golang.org/x/text/unicode/norm"
)

// Uncommon reports whether c is of such a class.
func Uncommon(c rune) bool {
	return c > unicode.MaxASCII && unicode.In(c, uncommon, unicode.Co) // Co is for private use.
}

var uncommon = &unicode.RangeTable{R16: []unicode.Range16{
	{Lo: '©', Hi: '®', Stride: '®' - '©'},
	{Lo: '²', Hi: '³', Stride: 1},
	{Lo: '¹', Hi: '¹', Stride: 1},
	{Lo: '•', Hi: '‣', Stride: 1},
	{Lo: '⁰', Hi: '⁰', Stride: 1},
	{Lo: '⁴', Hi: '⁻', Stride: 1},
	{Lo: '™', Hi: '™', Stride: 1},
	{Lo: '←', Hi: '↔', Stride: 2}, // without ↑ and ↓
	{Lo: '⇄', Hi: '⇆', Stride: 2},
	{Lo: '⇐', Hi: '⇔', Stride: 2},
	{Lo: '①', Hi: '⓪', Stride: 1}, // enclosed numbers and letters
	{Lo: '─', Hi: '▱', Stride: 1}, // lines and shapes, without ▲ and ▼
	{Lo: '▶', Hi: '▻', Stride: 1},
	{Lo: '◀', Hi: '◿', Stride: 1},
	{Lo: '⟵', Hi: '⟿', Stride: 1},
	{Lo: '「', Hi: '』', Stride: 1},
	{Lo: '㈀', Hi: '㉇', Stride: 1}, // more enclosed numbers and words
	{Lo: '㉑', Hi: '㊿', Stride: 1},
	{Lo: '｢', Hi: '｣', Stride: 1},
	{Lo: 0xFFFC, Hi: 0xFFFD, Stride: 1},
}}

var raised = regexp.MustCompile(`[⁺⁻⁰¹²³⁴-⁹]+`)

// SpellNumbers replaces raised and enclosed numbers and letters. 10⁻³ becomes 10^-3, ① becomes (1),
// and Ⓑ becomes (B).
func SpellNumbers(v string) string {
	v = raised.ReplaceAllStringFunc(v, func(power string) string {
		return "^" + strings.ReplaceAll(norm.NFKC.String(power), "−", "-")
	})
	var b strings.Builder
	for _, c := range v {
		plain := norm.NFKC.String(string(c))
		isEnclosed := Uncommon(c) && '①' <= c && c <= '㊿' && plain != string(c)
		if isEnclosed && !strings.ContainsFunc(plain, isKorean) {
			b.WriteString("(" + strings.Trim(plain, "().") + ")")
		} else {
			b.WriteRune(c)
		}
	}
	return b.String()
}

// isKorean selects the enclosed letters that would not become Chinese or ASCII.
func isKorean(c rune) bool { return unicode.Is(unicode.Hangul, c) }
