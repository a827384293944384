package policy

import (
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/template"
	"smppbridge/bridge/template/symbol"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/store"
)

// maxUncutText is the greatest size of a text whose values are shortened, in bytes.
const maxUncutText = 64 << 10

// maxAdvisedText is the greatest size of a text whose refusal names the key, in bytes. The search
// runs for each refusal over HTTP, also if no variable has the key.
const maxAdvisedText = 8 << 10

// errNotShortened means that the refusal of the uncut message stands. No client sees it.
var errNotShortened = errors.New("the message must arrive whole")

// shortening holds the template sets for the variables' key "shorten". They get only the messages
// that cannot be sent whole.
type shortening struct {
	// unlimited takes any free text whole. It alone chooses the template of a text that is shortened.
	unlimited func() *template.Set

	chosen *template.Set // shortens the variables with the key; nil if there is none
	// possible shortens every variable that could have the key. It serves only for advice.
	possible func() *template.Set
}

// addShortening compiles p.shortening.
func (p *Policy) addShortening(doc *configs.Policy) error {
	set, templates := p.templateSet, p.Templates
	used := false
	for _, t := range doc.Templates {
		names, _ := set.Variables(t.Code)
		for _, name := range names {
			if !t.Vars[name].Shorten {
				continue
			}
			if err := checkFreeText(set, &t, name); err != nil {
				return i18n.Errorf("template %s: variable %s: %w", t.Code, name, err)
			}
			used, templates[t.Code].shortens = true, true
		}
	}
	if used {
		p.shortening.chosen = set.Shortening(func(code, name string) bool { return templates[code].Vars[name].Shorten })
	}
	p.shortening.unlimited = sync.OnceValue(func() *template.Set { return set.Shortening(nil) })
	p.shortening.possible = sync.OnceValue(func() *template.Set {
		return set.Shortening(func(code, name string) bool {
			return checkFreeText(set, &templates[code].Template, name) == nil
		})
	})
	return nil
}

// with returns a copy of the account that uses only the given set.
func (a *Account) with(set *template.Set, maxText int) *Account {
	other := *a
	other.TemplateSet, other.maxText, other.shortening.chosen = set, maxText, nil
	return &other
}

// findOrShorten is like findTemplate, but shortens values if the text cannot go to its phone whole.
func (a *Account) findOrShorten(text string, n namedContent) (template.Match, error) {
	match, err := a.findTemplate(text, n)
	if a.shortening.chosen == nil {
		return match, err
	}
	if err == nil && n.to.allows(a.templateByCode[match.Code]) {
		return a.withoutSymbols(match), nil
	}
	short, shortErr := a.shortenText(a.shortening.chosen, text, n)
	if shortErr == nil || err != nil && a.tellsMore(shortErr) {
		return short, shortErr
	}
	return match, err
}

// withoutSymbols takes uncommon symbols out of the variables with the key, in a match that fits.
func (a *Account) withoutSymbols(match template.Match) template.Match {
	if !a.hasSymbols(match.Code, match.Params) {
		return match
	}
	params, err := paramsIn(a.shortening.chosen, match.Code, valuesOf(match.APIParams()))
	if err != nil || params == match.APIParams() {
		return match
	}
	return template.Match{SignName: match.SignName, Code: match.Code, Params: params, Index: match.Index}
}

// hasSymbols reports whether the key may take symbols out of a template's params. Only the
// mainland's service refuses them.
func (a *Account) hasSymbols(code, params string) bool {
	if a.shortening.chosen == nil {
		return false
	}
	t := a.templateByCode[code]
	return t.shortens && t.AllowedNumbers != numbersInternational && strings.ContainsFunc(params, symbol.Uncommon)
}

// valuesOf decodes a TemplateParam that package template has written.
func valuesOf(params string) (values map[string]string) {
	_ = json.Unmarshal([]byte(params), &values) // That package writes valid JSON.
	return values
}

// shortenText is findTemplate with a set that shortens.
func (a *Account) shortenText(set *template.Set, text string, n namedContent) (template.Match, error) {
	match, err := a.matchOwnTemplate(set, text, n)
	if err != nil {
		return match, err
	}
	t := a.templateByCode[match.Code]
	caught := n.code == "" && a.takesAnyText(t)
	if a.cutsOffEssentials(t, text, match.Params) || caught && a.belongsElsewhere(t, text, n) {
		return template.Match{}, errNotShortened
	}
	return match, nil
}

// matchOwnTemplate lets a set that shortens try one template: the named one, or else the one that
// would win if free text had no limits. Another template could take the fixed words of that one as
// the end of a value, and cut them off. "The job has not succeeded" would lose its "not".
func (a *Account) matchOwnTemplate(set *template.Set, text string, n namedContent) (template.Match, error) {
	short := a.with(set, maxUncutText)
	if n.code != "" {
		return short.findTemplate(text, n)
	}
	own, err := a.ownTemplate(text, n)
	if err != nil {
		return template.Match{}, err
	}
	to := n.to
	mayTry := func(code string) bool {
		t := a.templateByCode[code]
		// A catch-all has no words to lose, so another one of its class may stand in for it.
		return t == own || isCatchAll(own.Text) && a.takesAnyText(t) && t.Class == own.Class && to.allows(t)
	}
	short.matchOptions.Allowed = set.Narrow(a.matchOptions.Allowed, mayTry)
	if a.fallback != nil && !mayTry(a.fallback.Code) {
		short.fallback = nil
	}
	n.to = destination{} // The phone has had its say in the choice.
	return short.findTemplate(text, n)
}

// ownTemplate returns the template that would win if free text had no limits.
func (a *Account) ownTemplate(text string, n namedContent) (*Template, error) {
	wide := a.with(a.shortening.unlimited(), maxUncutText)
	winner, err := wide.findTemplate(text, n)
	if err != nil {
		return nil, err
	}
	own := a.templateByCode[winner.Code]
	if !isCatchAll(own.Text) {
		return own, nil
	}
	// Without limits, a catch-all would hide each template whose punctuation differs from the text.
	hasWords := func(code string) bool { return !isCatchAll(a.templateByCode[code].Text) }
	wide.matchOptions.Allowed, wide.fallback = wide.TemplateSet.Narrow(a.matchOptions.Allowed, hasWords), nil
	if worded, err := wide.findTemplate(text, n); err == nil && n.to.allows(a.templateByCode[worded.Code]) {
		return a.templateByCode[worded.Code], nil
	}
	return own, nil
}

// shortenParams returns the TemplateParam that a set that shortens makes of named values.
func (a *Account) shortenParams(set *template.Set, code string, values map[string]string) (string, error) {
	params, err := paramsIn(set, code, values)
	if err != nil {
		return "", err
	}
	for _, value := range values {
		if a.cutsOffEssentials(a.templateByCode[code], value, params) {
			return "", errNotShortened
		}
	}
	return params, nil
}

func paramsIn(set *template.Set, code string, values map[string]string) (string, error) {
	return unlessSure(set, func(set *template.Set) (string, error) { return set.Params(code, values) })
}

// Shortens reports whether a template's variable has the key shorten.
func (a *Account) Shortens(code, variable string) bool {
	t := a.templateByCode[code]
	return t != nil && t.Vars[variable].Shorten
}

// tellsMore reports whether a refusal after shortening has another cause than the shortened value.
// It is false for templates without the key, whose refusals must not change.
func (a *Account) tellsMore(err error) bool {
	miss, ok := errors.AsType[*template.NoMatch](err)
	if !ok {
		return false
	}
	t := a.templateByCode[miss.Code]
	if miss.Reason == template.FallbackRefused {
		t = a.fallback
	}
	return t != nil && t.shortens && !t.Vars[miss.Variable].Shorten
}

// paramsOrShorten returns the TemplateParam for named values. Such a message has no text that
// keeps what was cut. So msg.Digest gets a hash of the uncut values, as an input of dedupeDigest.
func (a *Account) paramsOrShorten(msg *store.Message, code string, values map[string]string) (string, error) {
	params, err := paramsIn(a.TemplateSet, code, values)
	if err == nil && !a.hasSymbols(code, params) {
		return params, nil
	}
	if a.shortening.chosen != nil {
		short, shortErr := a.shortenParams(a.shortening.chosen, code, values)
		if err == nil && (shortErr != nil || short == params) { // as in withoutSymbols
			return params, nil
		}
		if shortErr == nil {
			if a.Dedupe > 0 {
				uncut, _ := json.Marshal(values) // Encoding strings cannot fail.
				sum := sha256.Sum256(uncut)
				msg.Digest = [16]byte(sum[:])
			}
			return short, nil
		}
		if a.tellsMore(shortErr) {
			err = shortErr
		}
	}
	return "", &unfitError{error: err, account: a, retry: func(set *template.Set) (template.Match, error) {
		params, err := a.shortenParams(set, code, values)
		return template.Match{Code: code, Params: params}, err
	}}
}

// withShortenCure lets the refusal of a text name the key.
func (a *Account) withShortenCure(err error, text string, n namedContent) error {
	return &unfitError{error: err, account: a, retry: func(set *template.Set) (template.Match, error) {
		if len(text) > maxAdvisedText {
			return template.Match{}, errLongText
		}
		return a.shortenText(set, text, n)
	}}
}

// An unfitError is a refusal that the key might cure.
type unfitError struct {
	error
	account *Account
	retry   func(*template.Set) (template.Match, error)

	once sync.Once // A list has one error for all its numbers.
	cure *refusal.Facts
}

func (e *unfitError) Unwrap() error { return e.error }

// ShortenCure names a variable that needs the key, or returns zero if the key would not help.
// Package httpapi calls it too.
func (e *unfitError) ShortenCure() refusal.Facts {
	e.once.Do(func() { e.cure = new(e.findCure()) })
	return *e.cure
}

func (e *unfitError) findCure() refusal.Facts {
	a := e.account
	match, err := e.retry(a.shortening.possible())
	if err != nil {
		return refusal.Facts{}
	}
	values := valuesOf(match.Params)
	names, _ := a.TemplateSet.Variables(match.Code)
	if len(names) > 1 {
		names = slices.DeleteFunc(slices.Clone(names), func(name string) bool { return !strings.Contains(values[name], "…") })
	}
	// The refused variable comes first. Another one may have lost only symbols, which cause no refusal.
	if miss, ok := errors.AsType[*template.NoMatch](e.error); ok && miss.Code == match.Code {
		if miss.Reason == template.BadCharacter || slices.Contains(names, miss.Variable) { // ✅ leaves no omission.
			names = append([]string{miss.Variable}, names...)
		}
	}
	for _, name := range names {
		if !a.templateByCode[match.Code].Vars[name].Shorten {
			cause := refusal.CauseUnfitValue
			if facts := FactsOf(e.error); facts.IsUnfit() {
				cause = facts.Cause
			}
			cure := fmt.Sprintf(cureShorten, name, match.Code)
			return refusal.Facts{Cause: cause, Template: match.Code, Variable: name, Cure: cure}
		}
	}
	return refusal.Facts{}
}
