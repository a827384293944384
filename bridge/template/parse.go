package template

import (
	"strings"
	"unicode/utf8"

	"smppbridge/configs/i18n"
)

// maxVariables is the maximum number of variables in a template. Real templates have at most
// 500 characters and only a few variables. With a fixed limit, Match can keep the values in an
// array on the stack.
const maxVariables = 32

// parse divides a template's text into literals (the fixed parts) and variable names. Their
// order in the text is literals[0], names[0], literals[1], and so on. The number of literals is
// always len(names)+1. A literal can be empty.
func parse(text string) (literals, names []string, err error) {
	text = strings.TrimSpace(text)
	switch {
	case text == "":
		return nil, nil, i18n.Errorf("text is empty")
	case !utf8.ValidString(text):
		return nil, nil, i18n.Errorf("text is not UTF-8")
	}
	for {
		literal, rest, found := strings.Cut(text, "${")
		literals = append(literals, literal)
		if !found {
			break
		}
		name, after, closed := strings.Cut(rest, "}")
		if !closed {
			return nil, nil, i18n.Errorf("${ of variable %d is not closed", len(names)+1)
		}
		if !validName(name) {
			return nil, nil, i18n.Errorf("variable name %q: only letters, digits and _ are allowed", name)
		}
		names = append(names, name)
		text = after
	}
	if len(names) > maxVariables {
		return nil, nil, i18n.Errorf("%d variables: at most %d are allowed", len(names), maxVariables)
	}
	return literals, names, nil
}

// validName reports whether the API accepts s as a variable name.
func validName(s string) bool {
	for _, c := range []byte(s) {
		if !Alnum.has(rune(c), 1) && c != '_' {
			return false
		}
	}
	return s != ""
}

// checkVariables returns one rule for each variable name, and all errors that it finds. A rule
// limits the characters and the length of a value.
func checkVariables(t Template, literals, names []string) ([]VarRule, []error) {
	var faults []error
	rules := make([]VarRule, len(names))
	seen := make(map[string]bool, len(names))
	for i, name := range names {
		if seen[name] { // The API allows each variable only once in a template.
			faults = append(faults, i18n.Errorf("variable %s appears twice", name))
		}
		seen[name] = true
		rule, err := t.Vars[name].withDefaults()
		if err != nil {
			faults = append(faults, i18n.Errorf("variable %s: %w", name, err))
		}
		rules[i] = rule
	}
	for _, name := range sortedKeys(t.Vars) {
		if !seen[name] {
			faults = append(faults, i18n.Errorf("rule for %q: the text has no such variable", name))
		}
	}
	if len(faults) > 0 {
		return nil, faults
	}
	for i := 1; i < len(names); i++ {
		if literals[i] == "" && !separable(rules[i-1], rules[i]) {
			faults = append(faults, i18n.Errorf("nothing tells where ${%s} ends and ${%s} begins", names[i-1], names[i]))
		}
	}
	return rules, faults
}

// separable reports whether two adjacent variables, as in ${a}${b}, can be told apart. Either
// their character sets must not overlap, or one variable must have a fixed length.
func separable(a, b VarRule) bool {
	return a.Kind.disjoint(b.Kind) || a.Min == a.Max || b.Min == b.Max
}
