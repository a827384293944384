package field

import (
	"bytes"
	"cmp"
	"encoding/json"
	"strconv"
	"strings"
	"unicode/utf8"
)

// ReadObject passes each member of a JSON object to add. Unlike json.Unmarshal, it shows repeated
// names, and keeps the original text of a number. With ErrObject, it passes the intact members.
func ReadObject(text []byte, add func(name string, v Value)) error {
	rest, isObject := bytes.CutPrefix(bytes.TrimSpace(text), []byte("{"))
	if !isObject {
		return ErrObject
	}
	if !json.Valid(text) {
		readIntact(rest, add)
		return ErrObject
	}
	for {
		var name, value []byte
		if name, rest = cutJSON(rest); len(name) == 0 {
			return nil
		}
		value, rest = cutJSON(rest)
		add(jsonValue(name).Text, jsonValue(value))
	}
}

// Items yields the items of a list. Any other value is its own only item.
func (v Value) Items(yield func(Value) bool) {
	if v.Kind != List {
		yield(v)
		return
	}
	for item, rest := cutJSON([]byte(v.Text[1:])); len(item) > 0; item, rest = cutJSON(rest) {
		if !yield(jsonValue(item)) {
			return
		}
	}
}

// cutJSON cuts the next name or value from the inside of a valid JSON object or list. The result
// "rest" begins after the following delimiter. Unlike a json.Decoder, it does not allocate.
func cutJSON(text []byte) (raw, rest []byte) {
	depth, quoted := 0, false
	for i := 0; i < len(text); i++ {
		switch c := text[i]; {
		case c == '\\':
			i++
		case c == '"':
			quoted = !quoted
		case quoted:
		case depth == 0 && (c == ':' || c == ',' || c == '}' || c == ']'):
			return bytes.TrimSpace(text[:i]), text[i+1:]
		case c == '{' || c == '[':
			depth++
		case c == '}' || c == ']':
			depth--
		}
	}
	return text, nil
}

// jsonValue converts one valid JSON value. Invalid Unicode in a string becomes U+FFFD.
func jsonValue(raw []byte) Value {
	v := Value{Kind: Text, Text: string(raw), Format: JSON}
	switch raw[0] {
	case 'n':
		v.Kind, v.Text = Null, ""
	case '"':
		v.Text = v.Text[1 : len(v.Text)-1]
		if strings.Contains(v.Text, `\`) || !utf8.ValidString(v.Text) {
			var text string
			_ = json.Unmarshal(raw, &text) // A valid string cannot fail.
			v.Text = text
		}
	case '[':
		v.Kind = List
	case '{':
		v.Kind = Object
	case 't', 'f':
		v.Kind = Bool
	default:
		v.exponent = bytes.ContainsAny(raw, "eE")
	}
	return v
}

// maxExponent limits the zeros that a JSON number with an exponent can add to a text.
const maxExponent = 64

// Plain returns the text of v. A JSON number is written without its exponent: Java prints
// 12500000.5 as 1.25000005E7. ok is false if the exponent exceeds maxExponent.
func (v Value) Plain() (text string, ok bool) {
	if !v.exponent {
		return v.Text, true
	}
	at := strings.IndexAny(v.Text, "eE")
	shift, err := strconv.Atoi(v.Text[at+1:])
	if err != nil || shift < -maxExponent || shift > maxExponent {
		return v.Text, false
	}
	unsigned, negative := strings.CutPrefix(v.Text[:at], "-")
	whole, fraction, _ := strings.Cut(unsigned, ".")
	zeros := strings.Repeat("0", max(shift, -shift))
	digits, point := zeros+whole+fraction+zeros, len(zeros)+len(whole)+shift
	text = strings.TrimSuffix(cmp.Or(strings.TrimLeft(digits[:point], "0"), "0")+"."+strings.TrimRight(digits[point:], "0"), ".")
	if negative && text != "0" {
		text = "-" + text
	}
	return text, true
}

// Phone returns v as a phone number. Spreadsheets and printf round to six digits, and
// 1.39001E+10 would be a stranger's number. So such a value keeps its exponent, and is refused.
func (v Value) Phone() string {
	if v.exponent && strings.IndexAny(v.Text, "eE") <= len("1.39001") {
		return v.Text
	}
	text, _ := v.Plain()
	return text
}
