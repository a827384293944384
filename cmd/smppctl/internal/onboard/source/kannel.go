package source

import (
	"encoding/hex"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/smpp"
)

var (
	// kannelEvent matches lines that certainly start a new log entry. Such a line ends the
	// previous smsbox entry, even if that entry was truncated.
	kannelEvent = regexp.MustCompile(`\[SMSC:|SMS HTTP-request |Log begins|Log ends|` + export.SmsboxMarker)
	requestEnd  = regexp.MustCompile(`'(?: \[\w+:[^\]]*\])* *$`)
	timestamp   = regexp.MustCompile(`^(?:\d{4}-\d\d-\d\d[ T]|\w{3} +\d+ )\d\d:\d\d:\d\d`)
	fieldEnd    = regexp.MustCompile(`\] \[\w+:|\]\s*$`)
)

// readKannel reads a log of the Kannel gateway. Kannel's programs bearerbox and smsbox both log
// each message, sometimes to the same file. To avoid duplicates, only the entries of one
// program are read.
func (r *reader) readKannel(format string) {
	if format == "smsbox" || format == "kannel" && strings.Contains(r.Head, export.SmsboxMarker) {
		r.readSmsbox()
		return
	}
	r.Summary.Format = "kannel (bearerbox)"
	for line := range r.Lines {
		fields, rest, found := strings.Cut(line, "[msg:")
		switch {
		case export.IsBlank(line):
		case strings.Contains(fields, export.SmsboxMarker):
			r.Skip(skipSmsbox)
		case containsAny(fields, "Receive ", "Received ", "DLR SMS"):
			r.Skip(skipIncoming)
		case containsAny(fields, "FAILED ", "REJECTED ", "DISCARDED ", "DROPPED ", "EXPIRED "):
			r.Skip(skipFailed)
		case found:
			r.bearerboxMessage(fields, rest)
		case strings.Contains(fields, "Sent SMS"):
			r.Skip(skipLogFormat)
		default:
			r.Skip(skipOther)
		}
	}
}

// bearerboxMessage reads the message in one log line. The arguments are the parts of the line
// before and after "[msg:".
func (r *reader) bearerboxMessage(fields, rest string) {
	_, flags, hasFlags := strings.Cut(logField(fields, "flags"), ":")
	coding, _, _ := strings.Cut(flags, ":")
	body, length, after, ok := cutMessage(rest)
	m := smpp.SubmitSM{SourceAddr: logField(fields, "from"), DestinationAddr: logField(fields, "to"), ShortMessage: body}
	octets, err := hex.DecodeString(body)
	wantHex := coding == "1" || coding == "2" || !hasFlags && len(body) > 12
	switch {
	case !ok:
		r.Skip(skipMalformed)
		return
	case err == nil && (len(octets) == length || length < 0 && wantHex):
		m.ShortMessage = string(octets)
		if coding == "2" {
			m.DataCoding = smpp.DataCodingUCS2
		}
	case coding == "2":
		r.Skip(skipMalformed)
		return
	case lostCharacters(body):
		r.Skip(skipLost)
		return
	}
	udhField := logField(after+fields, "udh")
	if udh, err := hex.DecodeString(udhField[strings.Index(udhField, ":")+1:]); err == nil && len(udh) > 0 {
		m.ESMClass, m.ShortMessage = smpp.ESMClassUDHI, string(udh)+m.ShortMessage
	}
	r.message(logField(fields, "SVC"), &m)
}

// cutMessage splits "LENGTH:BODY] more fields". A body can contain "]", so LENGTH is used to
// find the end of the body. A custom access-log-format can omit LENGTH. The returned length is
// then -1.
func cutMessage(s string) (body string, length int, after string, ok bool) {
	number, rest, _ := strings.Cut(s, ":")
	length = -1
	if n, err := strconv.ParseUint(number, 10, 16); err == nil {
		s, length = rest, int(n)
		for _, end := range []int{length, 2 * length} {
			if end < len(s) && s[end] == ']' && (end == length || !strings.Contains(s[:end], "]")) {
				return s[:end], length, s[end:], true
			}
		}
	}
	end := fieldEnd.FindStringIndex(s)
	if end == nil {
		return "", 0, "", false
	}
	return s[:end[0]], length, s[end[0]:], true
}

// readSmsbox reads the send-SMS requests in a log of smsbox. One request can span several
// lines, because its text can contain line breaks.
func (r *reader) readSmsbox() {
	r.Summary.Format = "kannel (smsbox)"
	var request []string
	for line := range r.Lines {
		if n := len(request); n > 0 {
			ended := kannelEvent.MatchString(line) || timestamp.MatchString(line) && requestEnd.MatchString(request[n-1])
			if !ended && n < export.MaxTextLines {
				request = append(request, line)
				continue
			}
			r.smsboxRequest(request)
			request = request[:0]
		}
		switch {
		case export.IsBlank(line):
		case strings.Contains(line, export.SmsboxMarker):
			request = append(request, line)
		case containsAny(line, "SMS HTTP-request ", "Receive "):
			r.Skip(skipIncoming)
		case strings.Contains(line, "[msg:"):
			r.Skip(skipBearerbox)
		default:
			r.Skip(skipOther)
		}
	}
	if len(request) > 0 {
		r.smsboxRequest(request)
	}
}

// smsboxRequest emits the SMS text of a logged request. The text is in quotes and can itself
// contain quotes. So the search for the closing quote begins at the last line.
func (r *reader) smsboxRequest(lines []string) {
	for ; len(lines) > 1 && !requestEnd.MatchString(lines[len(lines)-1]); lines = lines[:len(lines)-1] {
		if !export.IsBlank(lines[len(lines)-1]) {
			r.Skip(skipOther)
		}
	}
	_, quoted, _ := strings.Cut(strings.Join(lines, "\n"), " request: '")
	end := requestEnd.FindStringIndex(quoted)
	if end == nil {
		r.Skip(skipMalformed)
		return
	}
	// Smsbox logs a text only up to its first zero byte. UCS-2 often contains zero bytes, so a
	// logged UCS-2 text can be incomplete.
	if raw := quoted[:end[0]]; raw == "<< UDH >>" || looksLikeUTF16(raw) || looksLikeUTF16(raw+"\x00") && !utf8.ValidString(raw) {
		r.Skip(skipNotLogged)
	} else {
		r.message("", &smpp.SubmitSM{ShortMessage: raw})
	}
}

// logField returns the value of the first "[name:value]" in the line.
func logField(line, name string) string {
	_, rest, _ := strings.Cut(line, "["+name+":")
	value, _, _ := strings.Cut(rest, "]")
	return value
}

func containsAny(s string, words ...string) bool {
	return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(s, w) })
}
