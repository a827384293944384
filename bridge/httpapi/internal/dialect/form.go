package dialect

import (
	"bytes"
	"cmp"
	"errors"
	"net/http"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/httpapi/internal/charset"
	"smppbridge/bridge/httpapi/internal/field"
	"smppbridge/smpp"
)

// A form holds the fields of a request. A field is checked only when it is read, so nothing in an
// unknown field can cause a refusal.
type form struct {
	values    map[string]value
	charset   charset.Charset
	firstWins bool   // a repeated field is ignored, even with another value
	fault     *Fault // the first fault
}

type value struct {
	sent    field.Value
	octets  string // the items of a JSON list are joined with commas
	decoded bool   // the octets are UTF-8, whatever the charset is
	marked  bool   // the body began with a byte order mark
	twice   bool   // the field came again with another value
	nested  bool   // a JSON object, or a list that has more than strings and numbers
}

// in converts v from a charset. A byte order mark overrides the charset, unless the mark is wrong.
func (v value) in(c charset.Charset) string {
	marked := v.marked || strings.HasPrefix(v.octets, field.BOM)
	if marked && utf8.ValidString(v.octets) {
		return v.octets
	}
	return c.Decode(v.octets)
}

// newForm returns a form with the fields of the query. A Chinese charset in Content-Type replaces
// the dialect's. UTF-8 there does not, because libraries add it by default.
func (d *Dialect) newForm(r *http.Request) *form {
	own, _ := charset.Named(d.Charset)
	declared, _ := charset.Of(r.Header.Get("Content-Type")) // An unknown charset is the zero value.
	f := &form{values: make(map[string]value), charset: cmp.Or(declared, own), firstWins: d.firstWins}
	field.ReadPairs(r.URL.RawQuery, func(name string, v field.Value) { f.add(name, v, false) })
	return f
}

func (f *form) addBody(body []byte) {
	body, marked := field.TrimBody(body)
	declared := f.charset
	if marked && utf8.Valid(body) {
		declared = charset.Charset{}
	}
	err := field.ReadBody(bytes.TrimRight(body, "\r\n"), declared, func(name string, v field.Value) { f.add(name, v, marked) })
	for _, unreadable := range []error{field.ErrObject, field.ErrMultipart} {
		if errors.Is(err, unreadable) {
			f.refuse(smpp.StatusInvOptParStream, "body", unreadable.Error())
		}
	}
}

func (f *form) add(name string, sent field.Value, marked bool) {
	v := value{sent: sent, octets: sent.Text, marked: marked}
	if sent.Format == field.JSON {
		v.octets, v.nested = flatten(sent)
		v.decoded = true
	}
	if own, _ := charset.Of(sent.ContentType); own != (charset.Charset{}) {
		v.marked = false
		if own != f.charset {
			v.octets, v.decoded = v.in(own), true
		}
	}
	first, repeated := f.values[name]
	if repeated {
		differs := v.octets != first.octets || v.nested != first.nested
		first.twice = first.twice || differs && !f.firstWins
		v = first
	}
	f.values[name] = v
}

// flatten joins the items of a JSON list with commas, as for several numbers.
func flatten(sent field.Value) (text string, nested bool) {
	var items []string
	for item := range sent.Items {
		plain, _ := item.Plain() // A huge exponent stays as it is.
		switch {
		case item.Kind == field.List, item.Kind == field.Object:
			plain, nested = "", true
		case item.Kind == field.Bool && plain == "false": // an empty field
			plain = ""
		}
		items = append(items, plain)
	}
	return strings.Join(items, ","), nested
}

// set replaces a field.
func (f *form) set(name, octets string) {
	f.values[name] = value{sent: field.Value{Kind: field.Text, Text: octets}, octets: octets}
}

func (f *form) refuse(code smpp.Status, name, problem string) {
	if f.fault == nil {
		f.fault = &Fault{code, name + ": " + problem}
	}
}

func (f *form) get(name string) value {
	v := f.values[name]
	if v.twice {
		f.refuse(smpp.StatusInvOptParStream, name, "appears twice")
	} else if v.nested {
		f.refuse(smpp.StatusInvOptParamVal, name, "must be a string")
	}
	return v
}

func (f *form) text(name string) string { return f.toUTF8(name, f.get(name), f.decode) }

// literal is like text, but leaves a JSON number as it was written. A password 12e34 is no amount.
func (f *form) literal(name string) string {
	if v := f.values[name]; v.sent.Format == field.JSON && v.sent.Kind == field.Text {
		v.octets = v.sent.Text
		f.values[name] = v
	}
	return f.text(name)
}

func (f *form) decode(v value) string { return v.in(f.charset) }

// urlDecode decodes the text of a field once more.
func (f *form) urlDecode(name, text string) string {
	return f.toUTF8(name, value{octets: field.URLDecode(text, f.charset), decoded: true}, nil)
}

// toUTF8 converts the value of a field. Decoders and many clients write U+FFFD for a damaged
// character, so that character is refused.
func (f *form) toUTF8(name string, v value, decode func(value) string) string {
	text := v.octets
	if !v.decoded {
		text = decode(v)
	}
	if strings.ContainsRune(text, utf8.RuneError) {
		f.refuse(smpp.StatusInvOptParStream, name, "is in another charset, or has a damaged character")
		return ""
	}
	return strings.TrimPrefix(text, field.BOM)
}
