package smpp

import "unicode/utf8"

// decodeASCII returns plain ASCII unchanged. If the text has control characters other than
// white space, it is decoded as GSM 7-bit instead. This is needed because a popular client
// library sends GSM 7-bit with the data_coding for ASCII. Decoding such a text as ASCII would
// turn "@" into a NUL and "€" into an escape sequence.
func decodeASCII(s string) (string, error) {
	i := sevenBits(s)
	if i < len(s) {
		return "", notIn(AlphabetASCII, i)
	}
	if controlOctet(s) < len(s) {
		return decodeGSM7(s)
	}
	return s, nil
}

func encodeASCII(text string) (string, error) {
	if i := min(sevenBits(text), controlOctet(text)); i < len(text) {
		return "", notIn(AlphabetASCII, i)
	}
	return text, nil
}

// controlOctet returns the index of the first control character other than white space, or
// len(s).
func controlOctet(s string) int {
	for i := range len(s) {
		if s[i] < ' ' && (s[i] < '\t' || s[i] > '\r') {
			return i
		}
	}
	return len(s)
}

// sevenBits returns the number of leading octets below 0x80.
func sevenBits(s string) int {
	for i := range len(s) {
		if s[i] >= utf8.RuneSelf {
			return i
		}
	}
	return len(s)
}

// checkUTF8 returns s if it is valid.
func checkUTF8(s string) (string, error) {
	for i, r := range s {
		if r != utf8.RuneError {
			continue
		}
		if _, n := utf8.DecodeRuneInString(s[i:]); n == 1 {
			return "", notIn(AlphabetUTF8, i)
		}
	}
	return s, nil
}
