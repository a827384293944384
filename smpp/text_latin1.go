package smpp

import "unicode/utf8"

// decodeLatin1 converts Latin-1 to UTF-8. It cannot fail, because every octet is a valid
// character.
func decodeLatin1(octets string) string {
	i := asciiPrefixLen(octets)
	if i == len(octets) {
		return octets
	}
	var stack [2 * MaxShortMessage]byte
	b := append(stack[:0], octets[:i]...)
	for ; i < len(octets); i++ {
		b = utf8.AppendRune(b, rune(octets[i]))
	}
	return string(b)
}

func encodeLatin1(text string) (string, error) {
	i := asciiPrefixLen(text)
	if i == len(text) {
		return text, nil
	}
	var stack [MaxShortMessage]byte
	b := append(stack[:0], text[:i]...)
	for offset, r := range text[i:] {
		if r > 0xFF {
			return "", characterError(AlphabetLatin1, i+offset)
		}
		b = append(b, byte(r))
	}
	return string(b), nil
}
