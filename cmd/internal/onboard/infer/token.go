package infer

import (
	"hash/crc32"
	"regexp"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/calendar"
	"smppbridge/configs/textfile"
)

// A token is the unit in which texts are compared. Its value is a single character, a hash (for
// words and links), or one of the placeholders below.
type token uint32

const (
	gap      token = unicode.MaxRune + 1 + iota // a wildcard that matches one or more tokens
	number                                      // a number, an identifier or an e-mail address
	dateTime                                    // a date, a time or both
	oneTimeCode

	wordBit token = 1 << 30
	linkBit token = 1 << 31
)

func (t token) isPlaceholder() bool { return gap <= t && t <= oneTimeCode }
func (t token) isLetter() bool      { return t >= wordBit || t < gap && unicode.IsLetter(rune(t)) }

// endsClause reports whether t separates clauses. A gap (wildcard) never matches such a token,
// so a one-time code is never part of a longer value.
func (t token) endsClause() bool {
	return t == ',' || t == '.' || t == '!' || t == '?' || t == ';' || t == oneTimeCode || t >= linkBit
}

// weight returns how much a token counts when texts are compared. A Chinese character has
// weight 1.
func (t token) weight() float32 {
	switch {
	case 0x3400 <= t && t < gap:
		return 1
	case t >= wordBit:
		return 2
	case t == gap:
		return 0
	case t.isPlaceholder():
		return 0.5
	}
	return 0.75
}

// A span is a range of bytes in a text.
type span struct{ from, to int }

const longestTime = 48 // maximum length of a date with a time, in bytes

var (
	timePrefix = regexp.MustCompile(`^(` + calendar.DateForm + `([ T]?` + calendar.ClockForm + `)?|(\d\d?日)?` + calendar.ClockForm + `)`)
	linkPrefix = regexp.MustCompile(`^((https?://|www\.)[\w-]+(\.[\w-]+)*(:\d+)?/?|[\w-]+(\.[\w-]+)*\.[a-z]{2,6}/)([a-z#]+/)*`)
	// wordPrefix matches a currency code before an amount ("USD5") or an abbreviation such as
	// "Mr.".
	wordPrefix = regexp.MustCompile(`^(?:(RMB|CNY|USD|HKD|EUR|GBP)\d|((?:Mrs?|Ms|Dr|No)\.).)`)
	// amountPrefix finds a number with thousands separators.
	amountPrefix = regexp.MustCompile(`^\d{1,3}(,\d{3})+(\.\d+)?\b`)
)

// tokenize returns the tokens of a text and their positions. It ignores white space and any
// final "." or "!". It treats full-width punctuation as ASCII. The gateway's template matching
// follows the same rules.
func tokenize(text string) (tokens []token, spans []span) {
	tokens, spans = make([]token, 0, len(text)/3+1), make([]span, 0, len(text)/3+1)
	codeFrom, codeTo, hasCode := template.FindCode(text)
	masked := maskedValues(text)
	for at := 0; at < len(text); {
		c, size := utf8.DecodeRuneInString(text[at:])
		t := token(narrow(c))
		switch {
		case hasCode && at == codeFrom:
			t, size = oneTimeCode, codeTo-at
		case maskedEnd(masked, at) > 0:
			t, size = number, maskedEnd(masked, at)-at
		case inWord(c) && at < codeFrom:
			t, size = scanWord(text[at:codeFrom])
		case inWord(c):
			t, size = scanWord(text[at:])
		}
		if !unicode.IsSpace(c) {
			tokens, spans = append(tokens, t), append(spans, span{at, at + size})
		}
		at += size
	}
	n := len(tokens)
	for n > 0 && (tokens[n-1] == '.' || tokens[n-1] == '!') {
		n--
	}
	return tokens[:n], spans[:n]
}

// narrow returns the ASCII form of a full-width character.
func narrow(c rune) rune {
	if c == '。' {
		return '.'
	}
	return textfile.HalfWidth(c)
}

func isDigit(c rune) bool { return '0' <= c && c <= '9' || '０' <= c && c <= '９' }

// inWord reports whether c can be part of a word. This is true for digits, and for letters of
// scripts that separate words with spaces.
func inWord(c rune) bool { return isDigit(c) || c < 0x0E00 && unicode.IsLetter(c) }

// scanWord returns the first token of s and its length in bytes. The string must begin with a
// letter or a digit.
func scanWord(s string) (token, int) {
	size := wordSize(s)
	if found := timePrefix.FindString(s[:min(len(s), longestTime)]); len(found) >= size {
		return dateTime, len(found)
	}
	if isDigit(rune(s[0])) {
		if strings.HasPrefix(s[size:], ",") {
			size = max(size, len(amountPrefix.FindString(s)))
		}
		return number, size
	}
	if found := linkPrefix.FindString(s); template.HasURL(found) {
		return linkBit | hash(found), len(found)
	}
	if m := wordPrefix.FindStringSubmatch(s); m != nil {
		size = len(m[1]) + len(m[2])
	}
	if strings.ContainsFunc(s[:size], isDigit) || strings.Contains(s[:size], "@") {
		return number, size
	}
	return wordBit | hash(s[:size]), size
}

// wordSize returns the length in bytes of the word at the start of s. A word consists of
// letters and digits, and may have single punctuation marks inside, as in "db-prod-07" and
// "12.50".
func wordSize(s string) int {
	var previous rune
	for i, c := range s {
		if !inWord(c) {
			next, _ := utf8.DecodeRuneInString(s[i+1:])
			connects := strings.ContainsRune("-_@/'", c) || c == '.' && !unicode.IsUpper(next) ||
				c == ':' && isDigit(previous) && isDigit(next)
			if !connects || !inWord(next) {
				return i
			}
		}
		previous = c
	}
	return len(s)
}

func hash(word string) token { return token(crc32.ChecksumIEEE([]byte(word))) % wordBit }
