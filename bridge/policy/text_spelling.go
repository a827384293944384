package policy

import (
	"strings"
	"unicode"
)

// This file has the spelling rule. It is frozen: an account whose texts it misreads needs the setting
// default_alphabet, or UCS-2.

// isSpelledAsASCII applies the rule. Only the destination can tell the password @Abc12! from the offer ¡100GB!.
func isSpelledAsASCII(octets string, to destination) bool {
	return makesNoGSMWord(octets) || to.mainland && hasSignInPassword(octets)
}

// makesNoGSMWord reports whether ASCII has a character whose GSM 7-bit reading fits no word of any language.
func makesNoGSMWord(octets string) bool {
	s := spelling(octets)
	lastExclamation, lastQuestion := strings.LastIndexByte(octets, '!'), strings.LastIndexByte(octets, '?')
	lastBracket := strings.LastIndexByte(octets, ']')
	for i := range len(s) {
		isMisplaced := false
		switch c := s[i]; {
		case c == '$': // ¤
			isMisplaced = true
		case c == '@': // ¡
			isMisplaced = s.followsWord(i) || s.at(i+1) == ' ' || i > lastExclamation
		case c == '`': // ¿
			isMisplaced = s.followsWord(i) || i > lastQuestion
		case c == '_': // §
			precedesNumber := s.at(i+1) == ' ' || isDigit(s.at(i+1))
			isMisplaced = s.followsWord(i) || !precedesNumber
		case c == '[': // Ä
			opensPair := i < lastBracket && !s.followsWord(i) // No language has both Ä and Ñ.
			isMisplaced = opensPair || s.isMisplacedLetter(i)
		case isGSMLetter(c):
			isMisplaced = s.isMisplacedLetter(i)
		}
		if isMisplaced {
			return true
		}
	}
	return false
}

// shortestPassword is longer than the words ¡2x1! and §29a.
const shortestPassword = 6

// hasSignInPassword reports whether ¡ or § would stand in a long word with a digit.
func hasSignInPassword(octets string) bool {
	for word := range strings.FieldsSeq(octets) {
		if len(word) >= shortestPassword && strings.ContainsAny(word, "@_") && strings.ContainsFunc(word, unicode.IsDigit) {
			return true
		}
	}
	return false
}

// A spelling is a text in octets that can be read as ASCII or as GSM 7-bit.
type spelling string

// at returns 0 outside the text.
func (s spelling) at(i int) byte {
	if i < 0 || i >= len(s) {
		return 0
	}
	return s[i]
}

func (s spelling) followsWord(i int) bool { return isLetter(s.at(i-1)) || isDigit(s.at(i-1)) }

func (s spelling) isMisplacedLetter(i int) bool {
	c, before, after := s[i], s.at(i-1), s.at(i+1)
	touchesDigit := isDigit(before) || isDigit(after)
	lacksVowel := (c == ']' || c == '}') && strings.IndexByte("AEIOUaeiou", after) < 0 // Ñ and ñ
	isDrive := c == '\\' && before == ':' && isLetter(s.at(i-2)) && !s.followsWord(i-2)
	return touchesDigit || lacksVowel || isDrive || s.mixesCase(i) || s.beginsLoneLetters(i)
}

// mixesCase reports whether the GSM letter at i is in a word such as aÄ, AÄa, äA or AAä.
func (s spelling) mixesCase(i int) bool {
	before, after := s.at(i-1), s.at(i+1)
	if isGSMCapital(s[i]) {
		return isSmall(before) || isCapital(before) && isSmall(after)
	}
	return isCapital(after) || isCapital(before) && isCapital(s.at(i-2))
}

// beginsLoneLetters reports whether a word of only GSM letters begins at i.
func (s spelling) beginsLoneLetters(i int) bool {
	if before := s.at(i - 1); isLetter(before) || isGSMLetter(before) {
		return false
	}
	for isGSMLetter(s.at(i)) {
		i++
	}
	return !isLetter(s.at(i))
}

// GSM 7-bit has ÇÄÖÑÜ and äöñü in place of these ASCII characters.
func isGSMCapital(c byte) bool { return c == '\t' || '[' <= c && c <= '^' }
func isGSMLetter(c byte) bool  { return isGSMCapital(c) || '{' <= c && c <= '~' }

func isCapital(c byte) bool { return 'A' <= c && c <= 'Z' }
func isSmall(c byte) bool   { return 'a' <= c && c <= 'z' }
func isLetter(c byte) bool  { return isCapital(c) || isSmall(c) }
func isDigit(c byte) bool   { return '0' <= c && c <= '9' }
