package smpp

import (
	"unicode/utf16"
	"unicode/utf8"
)

// The byte order mark is U+FEFF. If it is read with the wrong byte order, it appears as U+FFFE.
const (
	byteOrderMark = 0xFEFF
	wrongOrder    = 0xFFFE
)

// decodeUCS2 decodes the input as UTF-16, because clients send emoji as surrogate pairs. The
// default byte order is big-endian. The input can be the joined parts of a multipart message,
// and each part can start with a byte order mark. So a mark is accepted at any position: it
// sets the byte order and is removed.
func decodeUCS2(octets string) (string, error) {
	if err := checkEvenLength(octets); err != nil {
		return "", err
	}
	hi := 0 // position of the high byte in each 16-bit unit: 0 or 1
	unit := func(i int) rune { return rune(octets[i+hi])<<8 | rune(octets[i+1-hi]) }
	var stack [2 * MaxShortMessage]byte
	b := stack[:0]
	for i := 0; i < len(octets); i += 2 {
		r := unit(i)
		switch {
		case r == wrongOrder:
			hi = 1 - hi
			continue
		case r == byteOrderMark:
			continue
		case utf16.IsSurrogate(r):
			if i+2 >= len(octets) {
				return "", characterError(AlphabetUCS2, i)
			}
			if r = utf16.DecodeRune(r, unit(i+2)); r == utf8.RuneError {
				return "", characterError(AlphabetUCS2, i)
			}
			i += 2
		}
		b = utf8.AppendRune(b, r)
	}
	return string(b), nil
}

// checkEvenLength returns an error if a UTF-16 text has an odd number of octets.
func checkEvenLength(octets string) error {
	if len(octets)%2 != 0 {
		return statusErrorf(StatusInvMsgLen, "the UCS-2 text has an odd length of %d octets", len(octets))
	}
	return nil
}

func encodeUCS2(text string) (string, error) {
	if _, err := checkUTF8(text); err != nil {
		return "", err
	}
	b := make([]byte, 0, 2*len(text))
	for i, r := range text {
		if r == wrongOrder {
			return "", characterError(AlphabetUCS2, i)
		}
		if hi, lo := utf16.EncodeRune(r); hi != utf8.RuneError {
			b = append(b, byte(hi>>8), byte(hi), byte(lo>>8), byte(lo))
			continue
		}
		b = append(b, byte(r>>8), byte(r))
	}
	return string(b), nil
}
