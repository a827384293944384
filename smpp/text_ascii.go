package smpp

import "unicode/utf8"

// decodeASCII returns plain ASCII unchanged.
//
// A popular client library labels GSM 7-bit text as ASCII. In such a text, "@" and "€" look
// like control characters. A text with control characters other than white space is therefore
// decoded as GSM 7-bit.
func decodeASCII(s string) (string, error) {
	i := asciiPrefixLen(s)
	if i < len(s) {
		return "", characterError(AlphabetASCII, i)
	}
	if controlOctet(s) < len(s) {
		return decodeGSM7(s)
	}
	return s, nil
}

func encodeASCII(text string) (string, error) {
	if i := min(asciiPrefixLen(text), controlOctet(text)); i < len(text) {
		return "", characterError(AlphabetASCII, i)
	}
	return text, nil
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
