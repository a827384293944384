package smpptest

import (
	"fmt"
	"maps"
	"regexp"
	"strings"

	"smppbridge/smpp"
)

// variable matches a reference to a variable, such as $id.
var variable = regexp.MustCompile(`\$[a-z][a-z0-9_]*`)

// variables holds the variables of a dialogue (a scripted exchange of PDUs), by name.
type variables map[string]string

func newVariables(given map[string]string) variables {
	if given == nil {
		return make(variables)
	}
	return maps.Clone(given)
}

// expand replaces the variables in s with their values.
func (v variables) expand(s string) (string, error) {
	var missing string
	s = variable.ReplaceAllStringFunc(s, func(name string) string {
		value, ok := v[name[1:]]
		if !ok {
			missing = name
		}
		return value
	})
	if missing != "" {
		return "", fmt.Errorf("%s has no value yet", missing)
	}
	return s, nil
}

// expandAll replaces the variables in each word with their values.
func (v variables) expandAll(words []string) ([]string, error) {
	out := make([]string, len(words))
	for i, w := range words {
		var err error
		if out[i], err = v.expand(w); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// capture sets variables from a received PDU. For example, the word "message_id=$id" stores the
// PDU's message_id in $id. A variable that is already set keeps its value.
func (v variables) capture(h smpp.Header, pdu smpp.PDU, words []string) error {
	for _, word := range words {
		name, value, _ := strings.Cut(word, "=")
		if variable.FindString(value) != value || value == "" {
			continue
		}
		if _, known := v[value[1:]]; known {
			continue
		}
		got, err := fieldOf(h, pdu, name)
		if err != nil {
			return err
		}
		v[value[1:]] = got
	}
	return nil
}
