package template

import "unicode/utf8"

// backtrack splits a text into the values of p's variables. Every value must have the allowed
// characters and length. backtrack prefers the shortest first value, then the shortest second
// value, and so on. On success, it stores the end offsets of the values in *ends and returns
// true. The caller must first check the text with pattern.fits.
//
// The algorithm uses dynamic programming, from the last variable to the first. For each
// variable, markEnds finds where the value can end, given that the remaining text must match.
// Then markStarts finds where the value can begin. Both steps take linear time, even for a
// repetitive text.
func (p *pattern) backtrack(text string, ends *splits, s *scratch) bool {
	base, limit := len(p.prefix()), len(text)-len(p.suffix())
	s.measure(text[base:limit])
	size := len(s.offsets) // number of positions, including the end of the text
	s.next = resize(s.next, len(p.rules)*size)
	s.starts = resize(s.starts, size)

	for i := len(p.rules) - 1; i >= 0; i-- {
		next := s.next[i*size : (i+1)*size]
		if i == len(p.rules)-1 {
			for at := range next {
				next[at] = int32(size - 1)
			}
		} else {
			s.markEnds(text[base:limit], p.literals[i+1], next)
		}
		s.markStarts(text[base:limit], p.rules[i], next)
	}
	if !s.starts[0] {
		return false
	}
	at := int32(0)
	for i := range p.rules {
		end := s.next[i*size:][at+int32(p.rules[i].Min)]
		ends[i] = int32(base) + s.offsets[end]
		at = end + int32(utf8.RuneCountInString(p.literals[i+1]))
	}
	return true
}

// measure fills s.offsets with the byte offset of each character, and then appends len(text).
// An invalid UTF-8 byte counts as a character.
func (s *scratch) measure(text string) {
	s.offsets = s.offsets[:0]
	for i := range text {
		s.offsets = append(s.offsets, int32(i))
	}
	s.offsets = append(s.offsets, int32(len(text)))
}

// find sets s.found for every position where the literal begins in text. A literal is a fixed
// part of the template. The search uses the Knuth-Morris-Pratt algorithm, which takes linear
// time even for repetitive texts. A literal is valid UTF-8, so it matches only at character
// boundaries.
func (s *scratch) find(text, literal string) {
	s.found = resize(s.found, len(s.offsets))
	if literal == "" { // The empty literal between two adjacent variables matches everywhere.
		for at := range s.found {
			s.found[at] = true
		}
		return
	}
	clear(s.found)
	// borders[i] is the length of the longest proper prefix of literal[:i+1] that is also its
	// suffix.
	s.borders = resize(s.borders, len(literal))
	s.borders[0] = 0
	matched := 0
	for i := 1; i < len(literal); i++ {
		matched = s.extend(literal, matched, literal[i])
		s.borders[i] = int32(matched)
	}
	matched, at := 0, 0
	for i := range len(text) {
		if matched == len(literal) {
			matched = int(s.borders[matched-1])
		}
		if matched = s.extend(literal, matched, text[i]); matched == len(literal) {
			begin := int32(i + 1 - len(literal))
			for s.offsets[at] < begin {
				at++
			}
			s.found[at] = true
		}
	}
}

// extend advances the search for the literal by one byte, c. It takes the number of bytes
// matched so far and returns the new number.
func (s *scratch) extend(literal string, matched int, c byte) int {
	for matched > 0 && literal[matched] != c {
		matched = int(s.borders[matched-1])
	}
	if literal[matched] == c {
		matched++
	}
	return matched
}

// markEnds finds the positions where the current variable's value can end. Such a position must
// be followed by the literal, and then by a valid start of the next variable. markEnds sets
// next[i] to the first such position at or after i. If there is none, next[i] is -1.
func (s *scratch) markEnds(text, literal string, next []int32) {
	s.find(text, literal)
	chars := utf8.RuneCountInString(literal)
	following := int32(-1)
	for at := len(next) - 1; at >= 0; at-- {
		if s.found[at] && s.starts[at+chars] {
			following = int32(at)
		}
		next[at] = following
	}
}

// markStarts records in s.starts the positions where a valid value can begin. The value must
// end at one of the positions that markEnds found.
func (s *scratch) markStarts(text string, rule VarRule, next []int32) {
	run := len(next) - 1 // position of the next character that the rule does not allow
	for at := len(next) - 1; at >= 0; at-- {
		if at < len(next)-1 {
			if c, size := utf8.DecodeRuneInString(text[s.offsets[at]:]); !rule.Kind.has(c, size) {
				run = at
			}
		}
		s.starts[at] = false
		if shortest := at + rule.Min; shortest < len(next) {
			end := int(next[shortest])
			s.starts[at] = end >= 0 && end <= min(at+rule.Max, run)
		}
	}
}

// resize returns a slice of length n. It reuses s if s is large enough.
func resize[T any](s []T, n int) []T {
	if cap(s) < n {
		return make([]T, n)
	}
	return s[:n]
}
