package template

import (
	"encoding/json"
	"regexp"
	"strings"
	"unicode/utf8"
)

// Characters returns the length of a filled-in template, not counting the SMS signature (sender
// name). It counts characters as Alibaba Cloud's API does. The params argument is the JSON from
// Match.Params. The second result is false if the template code is unknown.
func (s *Set) Characters(code, params string) (n int, ok bool) {
	i, ok := s.byCode[code]
	if !ok {
		return 0, false
	}
	t := &s.templates[i]
	return t.pattern.chars + valueCharacters(params), true
}

// valueCharacters returns the total length of the values in a JSON object of strings. For
// {"a":"xy","b":"z"} it returns 3. An escape sequence counts as one character. For speed, the
// function uses no JSON decoder. It treats every second string as a value.
func valueCharacters(params string) (n int) {
	inside, value := false, false
	for i := 0; i < len(params); {
		c := params[i]
		switch {
		case c == '"':
			if inside {
				value = !value
			}
			inside = !inside
			i++
			continue
		case !inside:
			i++
			continue
		}
		size := 1
		switch {
		case c == '\\' && i+1 < len(params) && params[i+1] == 'u':
			size = 6
		case c == '\\':
			size = 2
		case c >= utf8.RuneSelf:
			_, size = utf8.DecodeRuneInString(params[i:])
		}
		if value {
			n++
		}
		i += size
	}
	return n
}

// Text returns a filled-in template without its signature. The second result is false if the
// template code is unknown or params is invalid JSON.
func (s *Set) Text(code, params string) (text string, ok bool) {
	i, ok := s.byCode[code]
	if !ok {
		return "", false
	}
	var values map[string]string
	if json.Unmarshal([]byte(params), &values) != nil {
		return "", false
	}
	t := &s.templates[i]
	var b strings.Builder
	for i, literal := range t.pattern.literals {
		b.WriteString(literal)
		if i < len(t.names) {
			b.WriteString(values[t.names[i]])
		}
	}
	return b.String(), true
}

// Filled replaces each ${name} in a template's wording with its value in the JSON object params, as
// Alibaba Cloud would.
func Filled(wording, params string) string {
	var values map[string]string
	if json.Unmarshal([]byte(params), &values) != nil { // the message has no parameters
		return wording
	}
	pairs := make([]string, 0, 2*len(values))
	for name, value := range values {
		pairs = append(pairs, "${"+name+"}", value)
	}
	return strings.NewReplacer(pairs...).Replace(wording)
}

var anyVariable = regexp.MustCompile(variable)

// FilledWith replaces each ${name} in a template's wording with the same value.
func FilledWith(wording, value string) string {
	return anyVariable.ReplaceAllLiteralString(wording, value)
}
