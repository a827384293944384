package source

import (
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/smpp"
)

const (
	maxPartBytes = 32 << 20 // maximum memory for the parts of incomplete messages
	partOverhead = 256      // estimated memory of a stored part, without its text
)

const alphabetNames = "gsm, ascii, latin1, utf8 or gbk"

var alphabets = map[string]smpp.Alphabet{
	"gsm": smpp.AlphabetGSM7, "ascii": smpp.AlphabetASCII, "latin1": smpp.AlphabetLatin1,
	"utf8": smpp.AlphabetUTF8, "gbk": smpp.AlphabetGBK,
}

// A partKey identifies the long message that a part belongs to.
type partKey struct {
	addresses string
	concat    smpp.Concat // with Seq set to 0
}

// message decodes m and emits its text. If m is a part of a long message, the text is emitted
// when all parts have arrived. The sender argument keeps the parts of different clients
// separate.
func (r *reader) message(sender string, m *smpp.SubmitSM) {
	concat, octets, isPart, err := m.SegmentIn(alphabets[r.opts.Alphabet])
	if err != nil {
		r.Skip(skipMalformed)
		return
	}
	if isPart {
		var complete bool
		if octets, complete = r.join(sender+" "+m.SourceAddr+" "+m.DestinationAddr, concat, octets); !complete {
			return
		}
	}
	switch text, ok := r.decodeMessage(m.DataCoding, octets); {
	case !ok || strings.ContainsFunc(text, export.IsControl):
		r.Skip(export.SkipEncoding)
	case text != "" && strings.Trim(text, "*") == "":
		r.Skip(skipMasked)
	default:
		r.Emit(text)
	}
}

// join stores a part. If the message is complete, it returns the octets of all parts.
func (r *reader) join(addresses string, concat smpp.Concat, octets string) (string, bool) {
	key := partKey{addresses, concat}
	key.concat.Seq = 0
	if old, repeated := r.parts[key][concat.Seq]; repeated {
		if old == octets {
			return "", false
		}
		// A new message reuses the reference number, so the incomplete old message is dropped.
		r.removeParts(key)
		r.Skip(skipParts)
	}
	if r.partBytes > maxPartBytes {
		r.dropParts()
	}
	if r.parts[key] == nil {
		r.parts[key] = map[uint8]string{}
	}
	r.parts[key][concat.Seq] = octets
	r.partBytes += len(octets) + partOverhead
	if len(r.parts[key]) < int(concat.Total) {
		return "", false
	}
	return r.removeParts(key), true
}

// removeParts deletes the parts of a message and returns their octets in order.
func (r *reader) removeParts(key partKey) string {
	var whole strings.Builder
	for i := range key.concat.Total {
		whole.WriteString(r.parts[key][i+1])
	}
	r.partBytes -= whole.Len() + partOverhead*len(r.parts[key])
	delete(r.parts, key)
	return whole.String()
}

// dropParts discards all incomplete messages and counts them as skipped.
func (r *reader) dropParts() {
	for key := range r.parts {
		r.removeParts(key)
		r.Skip(skipParts)
	}
}

// decodeMessage converts a message body to UTF-8. If neither data_coding nor the options
// specify an encoding, it detects the encoding.
func (r *reader) decodeMessage(dataCoding byte, octets string) (string, bool) {
	dataCoding = smpp.EffectiveCoding(dataCoding, octets)
	zero, chosen := alphabets[r.opts.Alphabet]
	isBinary := dataCoding == 2 || dataCoding == 4
	if isBinary || dataCoding == smpp.DataCodingDefault && !chosen {
		trimmed := strings.TrimRight(octets, "\x00")
		switch {
		case looksLikeUTF16(octets):
			dataCoding = smpp.DataCodingUCS2
		case !export.IsASCII(trimmed) || !strings.ContainsFunc(trimmed, export.IsControl):
			return r.Decode(trimmed)
		} // Other data_coding 0 texts are decoded as GSM 7-bit below.
	}
	text, err := smpp.DecodeText(dataCoding, zero, octets)
	switch {
	case err != nil:
	case dataCoding == smpp.DataCodingUCS2:
		r.Summary.AddEncoding("UTF-16")
	case dataCoding == smpp.DataCodingGBK:
		r.Summary.AddEncoding("GB18030")
	case dataCoding == smpp.DataCodingDefault:
		r.Summary.AddEncoding(zero.String())
	}
	return strings.TrimRight(text, "\x00"), err == nil
}

// looksLikeUTF16 reports whether the octets are probably UTF-16BE. Successful decoding is not
// enough, because two ASCII letters can also decode to a Chinese character. The function
// therefore requires some octets outside printable ASCII.
func looksLikeUTF16(octets string) bool {
	if len(octets)%2 != 0 || utf8.ValidString(octets) && !strings.ContainsFunc(octets, export.IsControl) {
		return false
	}
	unprintable := 0
	for i, b := range []byte(octets) {
		if i%2 == 0 && (0xa0 <= b && b < 0xd8 || 0xe0 <= b && b < 0xfe) {
			// This byte is common in GBK and UTF-8, but rarely starts a Chinese character in
			// UTF-16.
			return false
		}
		if b < ' ' || b > '~' {
			unprintable++
		}
	}
	_, err := smpp.DecodeText(smpp.DataCodingUCS2, 0, octets)
	return err == nil && unprintable*6 >= len(octets)
}

// lostCharacters reports whether much of a logged text was replaced with question marks or
// dots.
func lostCharacters(text string) bool {
	replaced := strings.Count(text, "?") + strings.Count(text, ".")
	return export.IsASCII(text) && replaced*5 >= len(text) && (strings.Contains(text, "????") || strings.Contains(text, "......"))
}
