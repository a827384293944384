package smpp

// These values of data_coding are supported (SMPP 3.4, 5.2.19). So are the GSM values that
// combine an alphabet with a message class, such as 0xF0. Binary data (2, 4), rare alphabets
// (5, 9, 10, 13, 14) and reserved values are refused.
const (
	DataCodingDefault  byte = 0x00 // The ESME and the server must agree on the alphabet.
	DataCodingASCII    byte = 0x01
	DataCodingLatin1   byte = 0x03
	DataCodingCyrillic byte = 0x06
	DataCodingHebrew   byte = 0x07
	DataCodingUCS2     byte = 0x08
	DataCodingGBK      byte = 0x0F // non-standard value from CMPP, China Mobile's SMS protocol
)

// alphabetOf returns the alphabet of a data_coding. For data_coding 0, it returns
// defaultAlphabet. For an unsupported data_coding, the error has the status ESME_RINVDCS.
func alphabetOf(dataCoding byte, defaultAlphabet Alphabet) (Alphabet, error) {
	switch dataCoding {
	case DataCodingDefault:
		return defaultAlphabet, nil
	case DataCodingASCII:
		return AlphabetASCII, nil
	case DataCodingLatin1:
		return AlphabetLatin1, nil
	case DataCodingCyrillic:
		return AlphabetCyrillic, nil
	case DataCodingHebrew:
		return AlphabetHebrew, nil
	case DataCodingUCS2:
		return AlphabetUCS2, nil
	case DataCodingGBK:
		return AlphabetGBK, nil
	}
	if a, ok := gsmAlphabet(dataCoding); ok {
		return a, nil
	}
	return 0, statusErrorf(StatusInvDCS, "data_coding 0x%02X is not supported", dataCoding)
}

// gsmAlphabet returns the alphabet for a GSM data_coding with a message class. These values are
// 0x10 to 0x1F and 0xF0 to 0xFF (3GPP TS 23.038, 4). It returns false for 8-bit data and for
// GSM's other coding groups. Here the default alphabet is always GSM 7-bit, whatever the
// account uses for data_coding 0 (but see EffectiveCoding). The message class (such as flash SMS) is ignored, because
// Alibaba Cloud's API has no such feature.
func gsmAlphabet(dataCoding byte) (a Alphabet, ok bool) {
	switch dataCoding >> 4 {
	case 0x1:
		switch dataCoding >> 2 & 3 {
		case 0:
			return AlphabetGSM7, true
		case 2:
			return AlphabetUCS2, true
		}
	case 0xF:
		return AlphabetGSM7, dataCoding&0x04 == 0
	}
	return 0, false
}

// EffectiveCoding returns the data_coding by which a client's text is decoded. The default
// alphabet with a message class, such as 0x11, counts as data_coding 0, because some clients
// always send a class. Kannel writes real GSM 7-bit there, whatever it writes for 0. So a text with
// an octet that only GSM 7-bit uses for a character keeps its data_coding.
func EffectiveCoding(dataCoding byte, octets string) byte {
	if a, ok := gsmAlphabet(dataCoding); !ok || a != AlphabetGSM7 {
		return dataCoding
	}
	for _, c := range []byte(octets) {
		if c < ' ' && c != '\t' && c != '\r' && c != '\n' {
			return dataCoding
		}
	}
	return DataCodingDefault
}
