package policy

import (
	"strings"
	"unicode/utf8"

	"golang.org/x/text/encoding/simplifiedchinese"

	"smppbridge/smpp"
	"smppbridge/store"
)

// decodeJoined converts the stored text of a long message, or of a part, to UTF-8. Each run of parts
// is read by its own data_coding. The alphabet is the account's for data_coding 0.
//
// Some clients label only the first part. So a run's octets can overrule its label, and if a run
// cannot be read, all parts are read by the first one's data_coding.
func decodeJoined(dataCoding byte, alphabet smpp.Alphabet, octets string) (string, error) {
	runs := withoutFalseLabels(store.CodedTexts(dataCoding, octets), alphabet)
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

// withoutFalseLabels adds a run to the one before it if its octets show that run's alphabet.
func withoutFalseLabels(runs []store.CodedText, alphabet smpp.Alphabet) (merged []store.CodedText) {
	for _, run := range runs {
		if last := len(merged) - 1; last >= 0 && continuesCoding(run, merged[last].DataCoding, alphabet) {
			merged[last].Octets += run.Octets
		} else {
			merged = append(merged, run)
		}
	}
	return merged
}

// continuesCoding reports whether a run is written in the data_coding before it, despite its label.
// Printable ASCII after UCS-2 never is, although each pair of letters is also a Chinese character.
func continuesCoding(run store.CodedText, before byte, alphabet smpp.Alphabet) bool {
	continued, err := decodeRun(store.CodedText{DataCoding: before, Octets: run.Octets}, alphabet)
	if err != nil {
		return false
	}
	labelled, _ := decodeRun(run, alphabet) // decodeJoined handles an error.
	hasHighOctet := strings.ContainsFunc(run.Octets, func(r rune) bool { return r >= utf8.RuneSelf })
	switch {
	case run.DataCoding == before:
		return true
	case (hasHighOctet || strings.Contains(continued, "。")) && isGB2312(continued, run.Octets):
		return true
	case isUCS2(before, alphabet) && hasLowUnits(run.Octets):
		return true
	case strings.ContainsFunc(labelled, isUnusualControl):
		return !strings.ContainsFunc(continued, isUnusualControl)
	case isUCS2(before, alphabet):
		return false
	}
	// GSM has these rare characters in place of ASCII's @, $ and _.
	isASCII := !hasHighOctet && !strings.ContainsFunc(run.Octets, isUnusualControl)
	return isASCII && strings.ContainsAny(labelled, "¡¤§")
}

func isUCS2(dataCoding byte, alphabet smpp.Alphabet) bool {
	octets, _ := smpp.EncodeText(dataCoding, alphabet, "a") // An unknown data_coding yields none.
	return len(octets) == 2
}

// isGB2312 reports whether a text has only characters of GB 2312, and some took several of the octets.
func isGB2312(text, octets string) bool {
	_, err := simplifiedchinese.HZGB2312.NewEncoder().String(text)
	return err == nil && utf8.RuneCountInString(text) < len(octets)
}

// hasLowUnits reports whether most pairs of octets are UCS-2 from Latin to Thai, or a Chinese full
// stop. In other alphabets, each of these pairs has a control character.
func hasLowUnits(octets string) bool {
	const thai, fullStop = 0x0E, "\x30\x02"
	var low int
	for i := 0; i+1 < len(octets); i += 2 {
		pair := octets[i : i+2]
		isLineBreak := pair[0] == '\r' || pair[0] == '\n'
		if pair[0] <= thai && !isLineBreak || pair[1] == 0 || pair == fullStop {
			low++
		}
	}
	return 2*low > len(octets)/2
}

// isUnusualControl reports whether r is a control character other than white space and DEL.
func isUnusualControl(r rune) bool { return r < '\t' || r > '\r' && r < ' ' || r >= 0x80 && r < 0xA0 }
