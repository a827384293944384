package template

import (
	"strings"
	"unicode"
)

// Shape returns the structure of a text without its names, numbers or codes. Texts made from
// the same template have similar shapes.
//
// A sequence of digits becomes "9", a sequence of letters becomes "a", and a sequence of
// Chinese characters becomes "字". White space becomes one space. Punctuation is unchanged,
// and any other sequence becomes "*". The result is truncated to 120 characters.
func Shape(text string) string {
	const maxChars = 120
	var b strings.Builder
	last, n := rune(-1), 0
	for _, c := range strings.TrimSpace(text) {
		c, runs := shapeOf(c)
		if runs && c == last {
			continue
		}
		if n++; n > maxChars {
			b.WriteRune('…')
			break
		}
		b.WriteRune(c)
		last = c
	}
	return b.String()
}

// shapeOf returns the symbol that replaces c. The second result is true if consecutive copies
// of the symbol are merged.
func shapeOf(c rune) (shape rune, runs bool) {
	switch {
	case unicode.IsDigit(c):
		return '9', true
	case unicode.Is(unicode.Han, c):
		return '字', true
	case unicode.IsLetter(c) || unicode.IsMark(c):
		return 'a', true
	case unicode.IsSpace(c):
		return ' ', true
	case unicode.IsPunct(c):
		return c, false
	}
	return '*', true
}
