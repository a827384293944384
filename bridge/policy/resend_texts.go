package policy

import (
	"cmp"
	"encoding/json"
	"errors"
	"maps"
	"slices"

	"smppbridge/bridge/feature/kept"
	"smppbridge/bridge/template"
	"smppbridge/store"
)

// keepsAllTexts reports whether the account has "keep_texts: true".
func (a *Account) keepsAllTexts() bool { return a.KeepTexts != nil && *a.KeepTexts }

// keepsIfFailed reports whether a message's texts stay for a resend if it fails. t is nil for a part.
// The message's own words are tested only when it fails, because that is too slow for each submit.
func (a *Account) keepsIfFailed(t *Template) bool {
	isCode := t != nil && t.MayBeCode
	return a.KeepTexts == nil && !isCode
}

// MayBeCode reports whether a stored message may be a one-time code, by its class, its template, or
// the words that the phone would show.
func (p *Policy) MayBeCode(m store.Message) bool {
	a := p.Accounts[m.Account]
	text := m.Text
	if a != nil {
		text, _ = a.TextOf(&m) // A text that cannot be decoded is never sent.
	}
	if a != nil && len(m.Parts) > 0 && m.Text != "" {
		_, err := a.MatchJoined(&m)
		if miss, ok := errors.AsType[*template.NoMatch](err); ok {
			m.TemplateCode = cmp.Or(m.TemplateCode, miss.Code)
		}
	}
	t := cmp.Or(p.Templates[p.Doc.CurrentTemplate(m.TemplateCode)], &Template{})
	if text == "" {
		text = cmp.Or(template.Filled(t.Text, m.Params), m.Params) // The template may have been removed.
	}
	sentAs := t.Template
	sentAs.Class = cmp.Or(m.Class, t.Class)
	rules := p.Classes[m.Class]
	if m.Urgent || t.MayBeCode || kept.MayBeCode(text, sentAs, rules) {
		return true
	}
	return hasCodeInValue(m.Params) && kept.IsWithheld(text, sentAs, rules)
}

// hasCodeInValue reports whether a value brings its own words for a code. No class has approved those.
func hasCodeInValue(params string) bool {
	var values map[string]string
	_ = json.Unmarshal([]byte(params), &values) // A message may have none.
	return template.LikelyCode.In(slices.Collect(maps.Values(values))...)
}
