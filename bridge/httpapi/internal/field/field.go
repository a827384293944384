// Package field decodes the fields of an HTTP request: a JSON object, a multipart form, or a
// urlencoded form or query. It reports what the caller has sent, and judges nothing. The HTTP API
// then refuses every irregular field, and a dialect only those that it reads.
//
//	field.go    detects the format, and reads forms
//	json.go     reads objects, lists and numbers
//	damaged.go  reads what is intact in a damaged or cut body
//	phones.go   decides whether an unescaped "+" belongs to a phone number
package field

import (
	"bytes"
	"encoding/hex"
	"errors"
	"io"
	"mime/multipart"
	"regexp"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/httpapi/internal/charset"
)

// A Kind is the JSON type of a field. All fields of a form have the kind Text.
type Kind uint8

// These are the kinds.
const (
	Null Kind = iota // JSON null, or a missing field
	Text             // a string or a number
	List
	Object
	Bool
)

// A Format is the way in which a field was sent. The zero Format stands for any other source, such
// as a header.
type Format uint8

// These are the formats.
const (
	JSON Format = iota + 1
	Multipart
	URLEncoded
)

// A Value is the value of a field.
type Value struct {
	Kind Kind
	// Text is a string without its escapes, or else the raw JSON. From a form, it is still in the
	// caller's charset.
	Text   string
	Format Format
	// Irregular marks a urlencoded field without "=", or with a "%" that begins no escape.
	Irregular   bool
	ContentType string // of a part of a multipart form
	// AfterDamage marks a JSON member that follows a damaged one. It may be a piece of that one's text.
	AfterDamage bool

	urlencoded string // the value as it was sent
	exponent   bool   // the value is a JSON number such as 1E+2
}

// BOM is the byte order mark of UTF-8.
const BOM = "\uFEFF"

// These are the errors of ReadBody and ReadObject. Each completes a sentence about the body.
var (
	ErrObject    = errors.New("is not a valid JSON object")
	ErrMultipart = errors.New("is not a valid multipart form")
	// ErrCharset marks JSON that is not UTF-8. ErrObject may be joined to it.
	ErrCharset = errors.New("is not UTF-8")
)

// TrimBody removes a byte order mark and leading white space. A marked body is UTF-8, whatever
// charset is declared.
func TrimBody(body []byte) (rest []byte, marked bool) {
	body, marked = bytes.CutPrefix(body, []byte(BOM))
	return bytes.TrimLeft(body, " \t\r\n"), marked
}

// ReadBody passes each field of a trimmed body to add, also if an error follows. It detects the
// format from the first bytes, because many callers send a wrong Content-Type. Only JSON is
// converted from the declared charset.
func ReadBody(body []byte, declared charset.Charset, add func(name string, v Value)) error {
	switch {
	case bytes.HasPrefix(body, []byte("--")):
		return readMultipart(body, add)
	case !bytes.HasPrefix(body, []byte("{")):
		ReadPairs(string(body), add)
		return nil
	case declared != charset.Charset{}:
		// Decode before parsing: the second octet of a character can be a backslash.
		body = []byte(declared.Decode(string(body)))
	}
	err := ReadObject(body, add)
	if !utf8.Valid(body) {
		return errors.Join(ErrCharset, err)
	}
	return err
}

// readMultipart uses the first line of the body as the boundary.
func readMultipart(body []byte, add func(name string, v Value)) error {
	line, _, _ := bytes.Cut(body[len("--"):], []byte("\n"))
	boundary := strings.TrimRight(string(line), " \t\r")
	// Package multipart accepts some truncated forms. Such a form could silently lose an optional
	// field, such as the send time.
	closed := bytes.HasSuffix(bytes.TrimSpace(body), []byte("\n--"+boundary+"--"))
	parts := multipart.NewReader(bytes.NewReader(body), boundary)
	for {
		part, err := parts.NextPart()
		// A wrapped io.EOF means that the form is incomplete, so do not use errors.Is.
		if err == io.EOF && closed {
			return nil
		}
		if err != nil {
			return ErrMultipart
		}
		octets, err := io.ReadAll(part)
		if err != nil {
			return ErrMultipart
		}
		add(part.FormName(), Value{Kind: Text, Text: string(octets), Format: Multipart, ContentType: part.Header.Get("Content-Type")})
	}
}

// ReadPairs passes each field of a query or a urlencoded form to add. Unlike url.ParseQuery, it
// treats ";" as an ordinary character.
func ReadPairs(pairs string, add func(name string, v Value)) {
	for pair := range strings.SplitSeq(pairs, "&") {
		if pair == "" {
			continue
		}
		rawName, rawText, hasValue := strings.Cut(pair, "=")
		name, nameOK := unescape(rawName, ' ')
		text, textOK := unescape(rawText, ' ')
		regular := hasValue && nameOK && textOK
		add(name, Value{Kind: Text, Text: text, Format: URLEncoded, Irregular: !regular, urlencoded: rawText})
	}
}

var asciiRun = regexp.MustCompile(`[[:ascii:]]+`)

// URLDecode decodes a UTF-8 text whose escapes are octets in the charset c. Characters outside
// ASCII stay, such as a signature that the caller has added after encoding.
func URLDecode(text string, c charset.Charset) string {
	return asciiRun.ReplaceAllStringFunc(text, func(run string) string {
		octets, _ := unescape(run, ' ')
		return c.Decode(octets)
	})
}

// unescape decodes a urlencoded text, and writes plus for each "+". Like the old gateways, it keeps
// a "%" that begins no escape; regular is then false.
func unescape(s string, plus byte) (text string, regular bool) {
	if !strings.ContainsAny(s, "%+") {
		return s, true
	}
	octets, regular := make([]byte, 0, len(s)), true
	for i := 0; i < len(s); i++ {
		c := s[i]
		switch c {
		case '+':
			c = plus
		case '%':
			var octet [1]byte
			if n, _ := hex.Decode(octet[:], []byte(s[i+1:min(i+3, len(s))])); n == 1 {
				c, i = octet[0], i+2
			} else {
				regular = false
			}
		}
		octets = append(octets, c)
	}
	return string(octets), regular
}
