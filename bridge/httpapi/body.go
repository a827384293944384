package httpapi

import (
	"cmp"
	"errors"
	"regexp"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/httpapi/internal/charset"
	"smppbridge/bridge/httpapi/internal/field"
	"smppbridge/smpp"
)

// fields holds the members of a JSON object or the fields of a form.
type fields map[string]field.Value

func badBody(problem string) *Error {
	return &Error{Code: smpp.StatusInvOptParStream, Message: "the body " + problem}
}

const badCharacter = "is not UTF-8, or has a damaged character; for GBK or Big5, name the charset in Content-Type"

// decodeBody reads a body strictly. Only the charset of contentType is used. With an error, the
// fields still have the numbers, if these are readable.
func decodeBody(body []byte, contentType string) (fields, *Error) {
	body, marked := field.TrimBody(body)
	if len(body) == 0 {
		return nil, badBody("is empty")
	}
	var declared charset.Charset
	if !marked {
		declared, _ = charset.Of(contentType)
	}
	f := fields{}
	var first *Error
	err := field.ReadBody(body, declared, func(name string, v field.Value) {
		switch {
		case first != nil && name != "phone":
		case v.Format == field.JSON:
			first = cmp.Or(first, f.add(name, v))
		case v.Format == field.Multipart && name == "":
			first = badBody(field.ErrMultipart.Error())
		default:
			first = cmp.Or(first, f.addFromForm(name, v, declared))
		}
	})
	switch {
	case errors.Is(err, field.ErrCharset):
		return f, badBody(badCharacter)
	case err != nil:
		return f, badBody(err.Error())
	}
	return f, first
}

// decodeObject reads a JSON object strictly, and reports whether it is valid.
func decodeObject(text string) (f fields, ok bool) {
	f = fields{}
	var bad *Error
	err := field.ReadObject([]byte(text), func(name string, v field.Value) { bad = cmp.Or(bad, f.add(name, v)) })
	return f, err == nil && bad == nil
}

// addFromForm converts a field of a form to UTF-8, and adds it. A part of a multipart form can
// declare its own charset.
func (f fields) addFromForm(name string, v field.Value, declared charset.Charset) *Error {
	if v.Irregular {
		return badBody("is neither a JSON object nor a urlencoded form")
	}
	if own, ok := charset.Of(v.ContentType); ok {
		declared = own
	}
	switch {
	case name == "phone":
		v.Text = v.RestorePlus(field.MaxPhones, declared.Decode)
	case name == "send_at" && v.Format == field.URLEncoded:
		if zone := len(v.Text) - len("+08:00"); zone > 0 && v.Text[zone] == ' ' {
			v.Text = v.Text[:zone] + "+" + v.Text[zone+1:]
		}
	}
	v.Text = declared.Decode(v.Text)
	return f.add(name, v)
}

// add adds a field. It refuses repeated names and invalid Unicode. It also refuses the
// replacement character U+FFFD, which encoding/json and many clients substitute for invalid
// Unicode.
func (f fields) add(name string, v field.Value) *Error {
	if strings.ContainsRune(name, utf8.RuneError) || strings.ContainsRune(v.Text, utf8.RuneError) {
		return badBody(badCharacter)
	}
	if _, twice := f[name]; twice {
		return badBody("has the field " + showName(name) + " twice")
	}
	f[name] = v
	return nil
}

var plainName = regexp.MustCompile(`^[A-Za-z_][A-Za-z_.\[\]-]{0,31}[0-9]{0,2}\]?$`)

// showName returns a field name for an error message. It hides names that do not look like
// identifiers, because they can be private. In a form, an unescaped "&" turns a piece of the
// SMS text into a field name.
func showName(name string) string {
	if plainName.MatchString(name) {
		return name
	}
	return "(name not shown)"
}
