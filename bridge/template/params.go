package template

import "strings"

// Params builds the TemplateParam field of an SMS API request. This field is a JSON object with
// the values of a template's variables. The argument "code" is the template code. The keys of
// the map must be exactly the template's variables. The values are checked as in Match. Any
// error is a *NoMatch.
func (s *Set) Params(code string, values map[string]string) (string, error) {
	index, ok := s.byCode[code]
	if !ok {
		return "", &NoMatch{Reason: UnknownTemplate}
	}
	t := &s.templates[index]
	var b strings.Builder
	for i, name := range t.names {
		v, ok := values[name]
		v = s.shortenValue(index, i, v)
		rule := t.pattern.rules[i]
		if number := rule.withLeadingZero("", rule.forAPI(v)); rule.accepts(number) {
			v = number
		}
		switch {
		case !ok:
			return "", &NoMatch{Reason: MissingVariable, Code: t.Code, Variable: name}
		case !rule.accepts(v) && !rule.badCharacter(v), rule.Kind.formatProblem(v) != nil:
			return "", &NoMatch{Reason: VariableRefused, Code: t.Code, Variable: name, Empty: trim(values[name]) == ""}
		case !rule.accepts(v) || s.hasForbidden(rule, v):
			return "", &NoMatch{Reason: BadCharacter, Code: t.Code, Variable: name}
		}
		b.WriteString(t.keys[i])
		writeEscaped(&b, v)
	}
	if len(values) != len(t.names) {
		return "", &NoMatch{Reason: UnknownVariable, Code: t.Code}
	}
	return closeParams(&b), nil
}

// params builds TemplateParam from the values that were extracted from a message text.
func (t *compiled) params(v *values) string {
	size := len(`"}`)
	for i, key := range t.keys {
		size += len(key) + len(v[i])
	}
	var b strings.Builder
	b.Grow(size)
	for i, key := range t.keys {
		b.WriteString(key)
		writeEscaped(&b, v[i])
	}
	return closeParams(&b)
}

// paramKeys returns the JSON text that precedes each value in TemplateParam. Variable names
// consist of ASCII letters, digits and _, so they need no escaping.
func paramKeys(names []string) []string {
	keys := make([]string, len(names))
	for i, name := range names {
		keys[i] = `","` + name + `":"`
		if i == 0 {
			keys[i] = `{"` + name + `":"`
		}
	}
	return keys
}

// closeParams closes the JSON object and returns it.
func closeParams(b *strings.Builder) string {
	if b.Len() == 0 {
		return "{}"
	}
	b.WriteString(`"}`)
	return b.String()
}

// writeEscaped writes v as the content of a JSON string (RFC 8259, 7). Values are always valid
// UTF-8, so only quotes, backslashes and control characters are escaped.
func writeEscaped(b *strings.Builder, v string) {
	const hex = "0123456789abcdef"
	from := 0
	for i := range len(v) {
		c := v[i]
		if c >= ' ' && c != '"' && c != '\\' {
			continue
		}
		b.WriteString(v[from:i])
		from = i + 1
		switch c {
		case '"', '\\':
			b.WriteByte('\\')
			b.WriteByte(c)
		case '\n':
			b.WriteString(`\n`)
		case '\r':
			b.WriteString(`\r`)
		case '\t':
			b.WriteString(`\t`)
		default:
			b.WriteString(`\u00`)
			b.WriteByte(hex[c>>4])
			b.WriteByte(hex[c&15])
		}
	}
	b.WriteString(v[from:])
}
