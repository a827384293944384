package smpp

import "fmt"

// An Alphabet is a character encoding.
type Alphabet uint8

// These alphabets are supported. The zero value, AlphabetGSM7, is the usual alphabet of
// data_coding 0.
const (
	AlphabetGSM7     Alphabet = iota // GSM 03.38 with its extension table, one septet per octet
	AlphabetASCII                    // called IA5 in the SMPP specification
	AlphabetLatin1                   // ISO 8859-1
	AlphabetUCS2                     // UTF-16, big-endian by default
	AlphabetUTF8                     // used by some clients for data_coding 0
	AlphabetGBK                      // GB 18030, which includes GBK and GB 2312
	AlphabetCyrillic                 // ISO 8859-5
	AlphabetHebrew                   // ISO 8859-8, without reordering of characters

	alphabets // number of alphabets
)

var alphabetNames = [alphabets]string{
	"GSM 7-bit", "ASCII", "Latin-1", "UCS-2", "UTF-8", "GB 18030", "ISO 8859-5", "ISO 8859-8",
}

// String returns the alphabet's usual name.
func (a Alphabet) String() string {
	if a < alphabets {
		return alphabetNames[a]
	}
	return fmt.Sprintf("alphabet %d", uint8(a))
}

// A TextError gives the position of a character that cannot be decoded or encoded. It contains
// no part of the text.
type TextError struct {
	Alphabet Alphabet
	Offset   int // byte offset in the input
}

// Error names the alphabet and the offset.
func (e *TextError) Error() string {
	return fmt.Sprintf("not %s at offset %d", e.Alphabet, e.Offset)
}

// DecodeText converts an encoded text to UTF-8. defaultAlphabet is the alphabet of
// data_coding 0. The input must not include a user data header. Join the parts of a multipart
// message first, because a character can span two parts. Each UCS-2 part can have its own byte
// order mark.
//
// The error is a *StatusError with one of these statuses:
//
//   - ESME_RINVDCS for a binary or unknown data_coding.
//   - ESME_RINVDCS for an invalid character. This error wraps a *TextError.
//   - ESME_RINVMSGLEN for UCS-2 with an odd number of octets.
func DecodeText(dataCoding byte, defaultAlphabet Alphabet, octets string) (string, error) {
	a, err := alphabetOf(dataCoding, defaultAlphabet)
	if err != nil {
		return "", err
	}
	switch a {
	case AlphabetGSM7:
		return decodeGSM7(octets)
	case AlphabetASCII:
		return decodeASCII(octets)
	case AlphabetLatin1:
		return decodeLatin1(octets), nil
	case AlphabetUCS2:
		return decodeUCS2(octets)
	case AlphabetUTF8:
		return checkUTF8(octets)
	case AlphabetGBK:
		return decodeGBK(octets)
	case AlphabetCyrillic, AlphabetHebrew:
		return decodeISO(a, octets)
	}
	return "", statusErrorf(StatusInvDCS, "no such alphabet: %d", a)
}

// EncodeText encodes text in the alphabet of dataCoding. It returns the same kinds of errors as
// DecodeText. In UCS-2, the character U+FEFF is lost in a round trip, because DecodeText treats
// it as a byte order mark.
func EncodeText(dataCoding byte, defaultAlphabet Alphabet, text string) (string, error) {
	a, err := alphabetOf(dataCoding, defaultAlphabet)
	if err != nil {
		return "", err
	}
	switch a {
	case AlphabetGSM7:
		return encodeGSM7(text)
	case AlphabetASCII:
		return encodeASCII(text)
	case AlphabetLatin1:
		return encodeLatin1(text)
	case AlphabetUCS2:
		return encodeUCS2(text)
	case AlphabetUTF8:
		return checkUTF8(text)
	case AlphabetGBK:
		return encodeGBK(text)
	case AlphabetCyrillic, AlphabetHebrew:
		return encodeISO(a, text)
	}
	return "", statusErrorf(StatusInvDCS, "no such alphabet: %d", a)
}

// CheckPart checks one part of a multipart message before the other parts arrive. It allows a
// character to span two parts, but a UCS-2 part must have an even length. It returns the same
// kinds of errors as [DecodeText].
func CheckPart(dataCoding byte, defaultAlphabet Alphabet, octets string) error {
	a, err := alphabetOf(dataCoding, defaultAlphabet)
	if err != nil {
		return err
	}
	switch a {
	case AlphabetUCS2:
		return checkEvenLength(octets)
	case AlphabetGSM7, AlphabetASCII:
		if i := asciiPrefixLen(octets); i < len(octets) {
			return characterError(a, i)
		}
	case AlphabetLatin1, AlphabetUTF8, AlphabetGBK:
	case AlphabetCyrillic, AlphabetHebrew:
		_, err := decodeISO(a, octets)
		return err
	default:
		return statusErrorf(StatusInvDCS, "no such alphabet: %d", a)
	}
	return nil
}

// ChooseDataCoding returns DataCodingDefault if the given alphabet can encode text. Otherwise
// it returns DataCodingUCS2.
func ChooseDataCoding(defaultAlphabet Alphabet, text string) byte {
	if _, err := EncodeText(DataCodingDefault, defaultAlphabet, text); err == nil {
		return DataCodingDefault
	}
	return DataCodingUCS2
}

// characterError returns the error for a character that is not in alphabet a.
func characterError(a Alphabet, offset int) error {
	return &StatusError{Status: StatusInvDCS, Err: &TextError{Alphabet: a, Offset: offset}}
}
