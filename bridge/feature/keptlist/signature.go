package keptlist

import (
	"cmp"
	"strings"
	"unicode"

	"smppbridge/bridge/policy"
	"smppbridge/configs"
	"smppbridge/store"
)

// sentSignature returns the signature of a message with a template, and whether its client has named
// it. likely is the stored signature, or else that of today's policy.
func (l *List) sentSignature(rules *policy.Account, m *store.Message, text, likely string) (sign string, own bool) {
	isSigned := inBrackets(text, likely) || rules.TemplateSet.WithCurrentSignature(text) != text
	if text == "" || isSigned { // Without a text, the message's keys decide alone.
		return likely, false
	}
	usual, known := l.signNamesAt(m.PolicyVersion)[m.Account]
	if !known {
		return likely, false
	}
	sign = cmp.Or(m.SignName, usual) // A long text stores only a named one.
	return sign, sign != usual
}

func inBrackets(text, name string) bool {
	unify := func(r rune) rune {
		if unicode.In(r, unicode.Ps, unicode.Pe) {
			return '('
		}
		return r
	}
	return strings.Contains(strings.Map(unify, text), strings.Map(unify, "("+name+")"))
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
