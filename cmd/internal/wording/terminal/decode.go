package terminal

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
)

// Typed converts a line that was read from the terminal to UTF-8.
func Typed(line string) string { return decode(localeEncoding(), line) }

// decode converts s to UTF-8, unless it clearly is UTF-8 or is invalid in enc.
func decode(enc encoding.Encoding, s string) string {
	if enc == nil || utf8.ValidString(s) && !ambiguous(s) {
		return s
	}
	text, err := enc.NewDecoder().String(s)
	if err != nil || strings.ContainsRune(text, utf8.RuneError) {
		return s
	}
	return text
}

// decodeArgument is like decode, but prefers UTF-8: a script passes that in any locale.
func decodeArgument(enc encoding.Encoding, s string) string {
	if utf8.ValidString(s) && readable(s) {
		return s
	}
	return decode(enc, s)
}

// ambiguous reports whether each character of valid UTF-8 is ASCII, or has the two bytes of a usual
// Chinese character. For example, é in UTF-8 is 茅 in GBK. Chinese in UTF-8 is never ambiguous.
func ambiguous(s string) bool {
	const lowestSecondByte = 0xA1
	for i, r := range s {
		if size := utf8.RuneLen(r); size > 2 || size == 2 && s[i+1] < lowestSecondByte {
			return false
		}
	}
	return true
}

var (
	// nonASCII matches a run of such characters, with the ASCII letter before it.
	nonASCII = regexp.MustCompile(`[A-Za-z]?[^[:ascii:]]+`)
	// otherWord matches the runs that are words without a code page: Armenian, and one special
	// letter in a Latin word.
	otherWord = regexp.MustCompile(`^(\p{Armenian}{3,}|[A-Za-z].)$`)
	// alphabets have the usual letters and signs of the languages that need two bytes in UTF-8.
	alphabets = []*charmap.Charmap{
		charmap.Windows1250, charmap.Windows1251, charmap.Windows1252, charmap.Windows1253, charmap.Windows1254,
		charmap.Windows1256, charmap.Windows1257, charmap.Windows1258, charmap.ISO8859_3, charmap.ISO8859_8,
	}
)

// readable reports whether ambiguous UTF-8 could be words of a language. Chinese that is valid
// UTF-8 by chance, such as 系统通知 in GBK, is a mix of rare letters from several alphabets.
func readable(s string) bool {
	if letters := []rune(s); len(letters) == 2 && letters[0] == letters[1] {
		return false // 谢谢 is a word, and лл is not.
	}
	for _, run := range nonASCII.FindAllString(s, -1) {
		hasRun := func(alphabet *charmap.Charmap) bool {
			_, err := alphabet.NewEncoder().String(run)
			return err == nil
		}
		if !slices.ContainsFunc(alphabets, hasRun) && !otherWord.MatchString(run) {
			return false
		}
	}
	return true
}
