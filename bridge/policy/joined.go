package policy

import (
	"strings"

	"smppbridge/smpp"
	"smppbridge/store"
)

// DecodeJoined converts the stored text of a long message, or of a part, to UTF-8. Each run of parts
// is read by its own data_coding. The alphabet is the account's for data_coding 0.
//
// Some clients label only the first part. So if a run cannot be read, all parts are read by the
// first one's data_coding.
func DecodeJoined(dataCoding byte, alphabet smpp.Alphabet, octets string) (string, error) {
	runs := withUnlabelledUCS2(store.CodedTexts(dataCoding, octets), alphabet)
	var text, all strings.Builder
	var failed error
	for _, run := range runs {
		decoded, err := decodeRun(run, alphabet)
		if err != nil {
			failed = err
		}
		text.WriteString(decoded)
		all.WriteString(run.Octets)
	}
	if failed != nil {
		return decodeRun(store.CodedText{DataCoding: runs[0].DataCoding, Octets: all.String()}, alphabet)
	}
	return text.String(), nil
}

func decodeRun(run store.CodedText, alphabet smpp.Alphabet) (string, error) {
	return smpp.DecodeText(smpp.EffectiveCoding(run.DataCoding, run.Octets), alphabet, run.Octets)
}

// withUnlabelledUCS2 adds a run to the UCS-2 before it if it is UCS-2 too, despite its data_coding.
func withUnlabelledUCS2(runs []store.CodedText, alphabet smpp.Alphabet) (merged []store.CodedText) {
	for _, run := range runs {
		if last := len(merged) - 1; last >= 0 && merged[last].DataCoding == smpp.DataCodingUCS2 && isUCS2(run, alphabet) {
			merged[last].Octets += run.Octets
		} else {
			merged = append(merged, run)
		}
	}
	return merged
}

// isUCS2 reports whether a run that follows UCS-2 is UCS-2 too. Its digits, letters and full stops
// show that. So do the control characters that Chinese yields in an alphabet of single octets.
func isUCS2(run store.CodedText, alphabet smpp.Alphabet) bool {
	if run.DataCoding == smpp.DataCodingUCS2 {
		return true
	}
	if len(run.Octets)%2 != 0 {
		return false
	}
	var telling int
	for i := 0; i < len(run.Octets); i += 2 {
		if pair := run.Octets[i : i+2]; pair[0] == 0 || pair[1] == 0 || pair == ucs2FullStop {
			telling++
		}
	}
	characters := len(run.Octets) / 2
	if 2*telling > characters {
		return true
	}
	text, _ := decodeRun(run, alphabet) // DecodeJoined handles an error.
	return run.DataCoding == smpp.DataCodingDefault && strings.ContainsFunc(text, isUnusualControl)
}

const ucs2FullStop = "\x30\x02" // 。

func isUnusualControl(r rune) bool { return r < '\t' || r > '\r' && r < ' ' || r >= 0x80 && r < 0xA0 }
