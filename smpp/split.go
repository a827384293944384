package smpp

import (
	"errors"
	"unicode/utf8"
)

// maxParts is the maximum number of parts that a user data header allows (3GPP TS 23.040,
// 9.2.3.24.1).
const maxParts = 255

var errTooManyParts = errors.New("the text has more than 255 parts")

// SMSSize returns the maximum text size of a single SMS and of one part of a multipart message.
// Both sizes are in octets. A part holds less text, because it also carries a concatenation
// header. defaultAlphabet is the alphabet of data_coding 0. If wide is true, the header has a
// 16-bit reference number.
//
// An SMS holds 140 octets or 160 GSM 7-bit characters. The header takes 6 or 7 octets, which
// equals 7 or 8 GSM characters (3GPP TS 23.040, 9.2.3.24.1 and 9.2.3.24.8). SMPP sends each GSM
// character as one octet, so the result can exceed 140.
func SMSSize(dataCoding byte, defaultAlphabet Alphabet, wide bool) (single, part int) {
	single, part = 140, 134
	if a, err := alphabetOf(dataCoding, defaultAlphabet); err == nil && a == AlphabetGSM7 || dataCoding == DataCodingASCII {
		single, part = 160, 153
	}
	if wide {
		part--
	}
	return single, part
}

// Split divides an encoded text into parts with the given maximum size, in octets. It never
// splits a character, because a phone might show each part separately. The text must come from
// [EncodeText] with the same data_coding and alphabet. Split returns an error if the text needs
// more than 255 parts.
func Split(dataCoding byte, defaultAlphabet Alphabet, octets string, size int) ([]string, error) {
	a, err := alphabetOf(dataCoding, defaultAlphabet)
	if err != nil {
		return nil, err
	}
	var parts []string
	start := 0
	for i := 0; i < len(octets); {
		n := characterSize(a, octets[i:])
		if i > start && i+n > start+size {
			parts = append(parts, octets[start:i])
			start = i
		}
		i += n
	}
	if parts = append(parts, octets[start:]); len(parts) > maxParts {
		return nil, errTooManyParts
	}
	return parts, nil
}

// characterSize returns the size of the first character of an encoded text, in octets.
func characterSize(a Alphabet, octets string) int {
	switch a {
	case AlphabetGSM7:
		if octets[0] == gsm7Escape {
			return 2
		}
	case AlphabetUCS2:
		if octets[0]>>2 == 0xD8>>2 { // a surrogate pair
			return 4
		}
		return 2
	case AlphabetUTF8:
		_, n := utf8.DecodeRuneInString(octets)
		return n
	case AlphabetGBK:
		return max(1, gbkLength(octets))
	}
	return 1
}
