package smpp

import (
	"strings"
	"unicode"
	"unicode/utf8"
)

// decodeASCII returns plain ASCII unchanged.
//
// A popular client library labels GSM 7-bit text as ASCII. In such a text, "@", "€" and "ø" look
// like control characters. A text with such an octet is therefore decoded as GSM 7-bit.
func decodeASCII(s string) (string, error) {
	i := asciiPrefixLen(s)
	if i < len(s) {
		return "", characterError(AlphabetASCII, i)
	}
	if gsmOctet(s) < len(s) {
		return decodeGSM7(s)
	}
	return s, nil
}

func encodeASCII(text string) (string, error) {
	if i := min(asciiPrefixLen(text), gsmOctet(text)); i < len(text) {
		return "", characterError(AlphabetASCII, i)
	}
	return text, nil
}

// gsmOctet returns the index of an octet that shows that s is GSM 7-bit, or len(s).
func gsmOctet(s string) int {
	if i := controlOctet(s); i < len(s) {
		return i
	}
	// GSM has other codes for these characters, and would read them as ¡, ¤ and §.
	if strings.ContainsAny(s, "@$_") {
		return len(s)
	}
	for i := range len(s) {
		switch s[i] {
		case 0x7F: // à
			return i
		case '\v', '\f': // Ø and ø
			if !isPageBreak(s, i) {
				return i
			}
		}
	}
	return len(s)
}

// isPageBreak reports whether s[i] begins or ends a line, and touches no letter.
func isPageBreak(s string, i int) bool {
	before, after := byte('\n'), byte('\n')
	if i > 0 {
		before = s[i-1]
	}
	if i+1 < len(s) {
		after = s[i+1]
	}
	neighbours := string([]byte{before, after})
	return strings.ContainsAny(neighbours, "\r\n") && !strings.ContainsFunc(neighbours, unicode.IsLetter)
}

// controlOctet returns the index of the first control character in s. White space does not
// count. If there is no such character, it returns len(s).
func controlOctet(s string) int {
	for i := range len(s) {
		if s[i] < ' ' && (s[i] < '\t' || s[i] > '\r') {
			return i
		}
	}
	return len(s)
}

// asciiPrefixLen returns the number of leading octets below 0x80.
func asciiPrefixLen(s string) int {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return i
		}
	}
	return len(s)
}

// checkUTF8 returns s if it is valid UTF-8, and an error otherwise.
func checkUTF8(s string) (string, error) {
	for i, r := range s {
		if r != utf8.RuneError {
			continue
		}
		if _, n := utf8.DecodeRuneInString(s[i:]); n == 1 {
			return "", characterError(AlphabetUTF8, i)
		}
	}
	return s, nil
}
