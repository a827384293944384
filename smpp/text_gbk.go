package smpp

import (
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"
)

// gbkReplacement is the GB 18030 encoding of U+FFFD. The decoder returns U+FFFD both for these
// bytes and for invalid input. decodeGBK compares the input with this constant to tell the two
// cases apart.
const gbkReplacement = "\x84\x31\xA4\x37"

// decodeGBK decodes GB 18030 and refuses invalid sequences. It needs its own checks, because
// the decoder in golang.org/x/text does not report such sequences.
func decodeGBK(octets string) (string, error) {
	i := asciiPrefixLen(octets)
	if i == len(octets) {
		return octets, nil
	}
	for i < len(octets) {
		n := gbkLength(octets[i:])
		if n == 0 {
			return "", characterError(AlphabetGBK, i)
		}
		i += n
	}
	text, err := simplifiedchinese.GB18030.NewDecoder().String(octets)
	if err != nil {
		return "", characterError(AlphabetGBK, 0)
	}
	i = 0
	// Each input sequence has produced one rune. Check each rune against its sequence.
	for _, r := range text {
		n := gbkLength(octets[i:])
		if r == utf8.RuneError && octets[i:i+n] != gbkReplacement || !gbkHas(r) {
			return "", characterError(AlphabetGBK, i)
		}
		i += n
	}
	return text, nil
}

// gbkLength returns the length of the first character of s: 1, 2 or 4. It returns 0 for a
// malformed sequence.
func gbkLength(s string) int {
	lead := func(c byte) bool { return c >= 0x81 && c <= 0xFE }
	digit := func(c byte) bool { return c >= '0' && c <= '9' }
	switch {
	case s[0] <= 0x80: // Windows code page 936 uses 0x80 for the euro sign.
		return 1
	case !lead(s[0]) || len(s) < 2:
		return 0
	case s[1] >= 0x40 && s[1] <= 0xFE && s[1] != 0x7F:
		return 2
	case len(s) >= 4 && digit(s[1]) && lead(s[2]) && digit(s[3]):
		return 4
	}
	return 0
}

// gbkHas reports whether r survives a round trip through GB 18030. Only private-use characters
// can fail, because editions of the standard disagree on them.
func gbkHas(r rune) bool {
	if r < 0xE000 || r > 0xF8FF {
		return true
	}
	octets, err := simplifiedchinese.GB18030.NewEncoder().String(string(r))
	if err != nil {
		return false
	}
	back, err := simplifiedchinese.GB18030.NewDecoder().String(octets)
	return err == nil && back == string(r)
}

func encodeGBK(text string) (string, error) {
	i := asciiPrefixLen(text)
	if i == len(text) {
		return text, nil
	}
	if _, err := checkUTF8(text); err != nil {
		return "", err
	}
	for offset, r := range text[i:] {
		if !gbkHas(r) {
			return "", characterError(AlphabetGBK, i+offset)
		}
	}
	octets, err := simplifiedchinese.GB18030.NewEncoder().String(text)
	if err != nil {
		return "", characterError(AlphabetGBK, i)
	}
	return octets, nil
}
