package source

import (
	"strings"
	"unicode/utf8"

	"smppbridge/configs/textfile"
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
		r.skip(skipMalformed)
		return
	}
	if isPart {
		var complete bool
		if octets, complete = r.join(sender+" "+m.SourceAddr+" "+m.DestinationAddr, concat, octets); !complete {
			return
		}
	}
	switch text, ok := r.decodeMessage(m.DataCoding, octets); {
	case !ok || strings.ContainsFunc(text, isControl):
		r.skip(skipEncoding)
	case text != "" && strings.Trim(text, "*") == "":
		r.skip(skipMasked)
	default:
		r.emit(text)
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
		r.skip(skipParts)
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
		r.skip(skipParts)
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
		case !isASCII(trimmed) || !strings.ContainsFunc(trimmed, isControl):
			return r.decode(trimmed)
		} // Other data_coding 0 texts are decoded as GSM 7-bit below.
	}
	text, err := smpp.DecodeText(dataCoding, zero, octets)
	switch {
	case err != nil:
	case dataCoding == smpp.DataCodingUCS2:
		r.summary.addEncoding("UTF-16")
	case dataCoding == smpp.DataCodingGBK:
		r.summary.addEncoding("GB18030")
	case dataCoding == smpp.DataCodingDefault:
		r.summary.addEncoding(zero.String())
	}
	return strings.TrimRight(text, "\x00"), err == nil
}

// looksLikeUTF16 reports whether the octets are probably UTF-16BE. Successful decoding is not
// enough, because two ASCII letters can also decode to a Chinese character. The function
// therefore requires some octets outside printable ASCII.
func looksLikeUTF16(octets string) bool {
	if len(octets)%2 != 0 || utf8.ValidString(octets) && !strings.ContainsFunc(octets, isControl) {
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

// decode converts UTF-8 or GB18030 text to UTF-8. For other encodings, it returns the unchanged
// input and false.
func (r *reader) decode(raw string) (string, bool) {
	if isASCII(raw) {
		return raw, true
	}
	// A short GBK text can be valid UTF-8 by chance. Such false UTF-8 usually consists of
	// one-byte and two-byte characters. So in a GBK file, a text needs a longer character to
	// count as UTF-8.
	if utf8.ValidString(raw) && (!r.gbk || strings.ContainsFunc(raw, func(c rune) bool { return utf8.RuneLen(c) > 2 })) {
		if !r.utf16 {
			r.summary.addEncoding("UTF-8")
		}
		return raw, true
	}
	if !r.gbk && !isGB18030(raw) {
		return raw, false
	}
	text, err := smpp.DecodeText(smpp.DataCodingGBK, 0, raw)
	if err != nil {
		return raw, false
	}
	r.summary.addEncoding("GB18030")
	return text, true
}

// isGB18030 reports whether s is GB18030 text. It returns false for damaged UTF-8, although
// such bytes are often valid GB18030.
func isGB18030(s string) bool {
	_, err := textfile.Decode([]byte(strings.ReplaceAll(s, "\x00", "")))
	return err == nil && !utf8.ValidString(s)
}

func isASCII(s string) bool {
	return !strings.ContainsFunc(s, func(c rune) bool { return c >= utf8.RuneSelf })
}

func isControl(c rune) bool { return c < ' ' && (c < '\t' || c > '\r') }

// lostCharacters reports whether much of a logged text was replaced with question marks or
// dots.
func lostCharacters(text string) bool {
	replaced := strings.Count(text, "?") + strings.Count(text, ".")
	return isASCII(text) && replaced*5 >= len(text) && (strings.Contains(text, "????") || strings.Contains(text, "......"))
}
