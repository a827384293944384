package source

import (
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"

	"smppbridge/cmd/internal/onboard/export"
	"smppbridge/smpp"
)

var hiddenContent = regexp.MustCompile(`^b?'?\*\* \d+ byte content \*\*`)

func (r *reader) readJasmin() {
	r.Summary.Format = "jasmin"
	for line := range r.Lines {
		fields, content, found := strings.Cut(line, "[content:")
		switch status := logField(fields, "status"); {
		case export.IsBlank(line):
		case containsAny(fields, "SMS-MO [", "DLR ["):
			r.Skip(skipIncoming)
		case !strings.Contains(fields, "SMS-MT ["):
			r.Skip(skipOther)
		case !found:
			r.Skip(skipMalformed)
		case hiddenContent.MatchString(content):
			r.Skip(skipPrivacy)
		case strings.Contains(fields, "SMS-MT [uid:"):
			r.Skip(skipJasminAPI)
		case status != "" && !strings.HasSuffix(status, "ESME_ROK"):
			r.Skip(skipFailed)
		default:
			r.jasminMessage(fields, content)
		}
	}
}

func (r *reader) jasminMessage(fields, content string) {
	switch octets, ok := jasminContent(content); {
	case !ok:
		r.Skip(skipMalformed)
	case lostCharacters(octets):
		r.Skip(skipLost)
	default:
		r.message("", &smpp.SubmitSM{SourceAddr: logField(fields, "from"), DestinationAddr: logField(fields, "to"), ShortMessage: octets})
	}
}

// jasminContent decodes the value of the "content" field in a Jasmin log line. s must begin
// with that value, which is either a Python string literal or unquoted text.
func jasminContent(s string) (string, bool) {
	isUnicode := export.HasPrefix(s, `u'`, `u"`)
	if isUnicode || export.HasPrefix(s, `b'`, `b"`) {
		s = s[1:]
	}
	if export.HasPrefix(s, `'`, `"`) {
		return unquotePython(s[1:], s[0], isUnicode)
	}
	if end := fieldEnd.FindStringIndex(s); end != nil {
		return s[:end[0]], true
	}
	return "", false
}

// unquotePython decodes s up to the closing quote. Python's repr uses the same escapes as Go.
func unquotePython(s string, quote byte, isUnicode bool) (string, bool) {
	var octets []byte
	for s != "" && s[0] != quote {
		c, multibyte, rest, err := strconv.UnquoteChar(s, quote)
		switch {
		case err != nil:
			return "", false
		case s[0] != '\\':
			octets = append(octets, s[:len(s)-len(rest)]...)
		case multibyte || isUnicode:
			octets = utf8.AppendRune(octets, c)
		default:
			octets = append(octets, byte(c))
		}
		s = rest
	}
	return string(octets), s != ""
}
