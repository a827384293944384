package smpp

import (
	"iter"
	"strings"
)

// These elements of a user data header select a national language table for GSM 7-bit (3GPP TS
// 23.040, 9.2.3.24.15 and 16).
const (
	ieSingleShift  = 0x24 // replaces the extension table
	ieLockingShift = 0x25 // replaces the main table
)

// headerElements yields the id and value of each element of a user data header. The argument
// must not include the header's length octet. Iteration stops at a truncated element.
func headerElements(header string) iter.Seq2[byte, string] {
	return func(yield func(byte, string) bool) {
		for rest := header; len(rest) >= 2; {
			end := 2 + int(rest[1])
			if end > len(rest) || !yield(rest[0], rest[2:end]) {
				return
			}
			rest = rest[end:]
		}
	}
}

// beginsWithHeader detects a user data header by its content, without relying on the UDHI bit.
// Some clients forget to set the bit, and replace_sm has no esm_class. To avoid mistaking a
// text for a header, all of these must be true:
//
//   - The header is shorter than 32 octets.
//   - Its elements fill it exactly.
//   - It has a concatenation element or a national language element.
func beginsWithHeader(octets string) bool {
	if octets == "" || octets[0] >= 32 || int(octets[0]) >= len(octets) {
		return false
	}
	left, known := int(octets[0]), false
	for id, value := range headerElements(octets[1 : 1+left]) {
		left -= 2 + len(value)
		switch {
		case id == ieConcat8 && len(value) == 3,
			id == ieConcat16 && len(value) == 4,
			(id == ieSingleShift || id == ieLockingShift) && len(value) == 1:
			known = true
		}
	}
	return known && left == 0
}

// checkLanguage refuses a text that needs a national language table, because the default tables
// would decode it wrongly. The argument "header" is the user data header, including its length
// octet. Language tables apply only to GSM 7-bit. A text with data_coding 1 (ASCII) is checked
// too, because some clients use that value for GSM 7-bit.
func checkLanguage(dataCoding byte, header, text string) error {
	if header == "" {
		return nil
	}
	if a, err := alphabetOf(dataCoding, AlphabetGSM7); err != nil || a != AlphabetGSM7 && a != AlphabetASCII {
		return nil
	}
	const defaultTable, escape = "\x00", "\x1B"
	for id, language := range headerElements(header[1:]) {
		needed := id == ieLockingShift || id == ieSingleShift && strings.Contains(text, escape)
		if needed && language != defaultTable {
			return statusErrorf(StatusInvDCS, "national language tables are not supported; send the text as UCS-2")
		}
	}
	return nil
}

// trimTerminator removes trailing NULs from a text, because some clients include the terminator
// of a C string. GSM 7-bit text is not changed, because 0x00 means "@" there. Text that is
// declared as ASCII might really be GSM 7-bit, so it is not changed either (see decodeASCII).
func trimTerminator(dataCoding byte, defaultAlphabet Alphabet, octets string) string {
	if !strings.HasSuffix(octets, "\x00") {
		return octets
	}
	a, err := alphabetOf(dataCoding, defaultAlphabet)
	if err != nil || a == AlphabetGSM7 || a == AlphabetASCII {
		return octets
	}
	end := len(strings.TrimRight(octets, "\x00"))
	if a == AlphabetUCS2 {
		// The last UCS-2 character may end in a zero byte. Keep that byte.
		end += end % 2
	}
	return octets[:end]
}
