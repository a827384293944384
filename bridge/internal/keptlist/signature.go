package keptlist

import (
	"slices"
	"strings"
	"unicode"

	"smppbridge/configs"
	"smppbridge/store"
)

// hasOwnSignature reports whether the client of a message with a template has named its signature. If
// the text is erased, the message's keys decide alone.
func (l *List) hasOwnSignature(m *store.Message, text string) bool {
	isBracket := func(r rune) bool { return unicode.In(r, unicode.Ps, unicode.Pe) }
	if text == "" || slices.Contains(strings.FieldsFunc(text, isBracket), m.SignName) {
		return false
	}
	usual, known := l.signNamesAt(m.PolicyVersion)[m.Account]
	return known && m.SignName != usual
}

// signNamesAt returns each account's sign_name in a policy version, or none if that cannot be read.
func (l *List) signNamesAt(version uint64) map[string]string {
	if names, ok := l.signNames[version]; ok {
		return names
	}
	stored, err := l.node.Store.PolicyVersion(version)
	if err != nil {
		return nil
	}
	doc, err := configs.ParseStoredPolicy("policy", stored.Doc)
	if err != nil {
		return nil
	}
	names := map[string]string{}
	for _, a := range doc.Accounts {
		names[a.SystemID] = a.SignName
	}
	if len(l.signNames) > 2*store.KeptPolicies {
		clear(l.signNames)
	}
	l.signNames[version] = names
	return names
}
