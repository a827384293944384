package policy

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"smppbridge/configs"
	"smppbridge/store"
)

// A stored message keeps the code of a template that the setting former_templates has since
// replaced, so each reader of a stored code maps it.

// CurrentTemplate returns the replacement of a former template, and any other code unchanged.
func (a *Account) CurrentTemplate(code string) string { return a.doc.CurrentTemplate(code) }

// replaceFormerTemplate gives m the current code. It keeps the values, because m may have no text.
func (a *Account) replaceFormerTemplate(m *store.Message) error {
	code := a.CurrentTemplate(m.TemplateCode)
	if code == m.TemplateCode {
		return nil
	}
	isAllowed := a.MayUseTemplate(code) || code == a.FallbackTemplate
	if !isAllowed {
		return errUnknownTemplate
	}
	m.TemplateCode = code
	return nil
}

// A twoReadingsError refuses a call whose variable names could mean other values. It advises a code.
type twoReadingsError string

func (e twoReadingsError) Error() string {
	return "these names have two meanings, so name the old template " + string(e)
}

// inOwnNames returns the values of a call under the names in the text of t. The call has named the given
// code. With a successor's own code, it may also use Alibaba Cloud's names. Only the names decide, so that
// a bad value cannot change its place.
func (t *Template) inOwnNames(code string, values map[string]string) (map[string]string, error) {
	if code != t.Code && slices.Contains(t.ambiguousCodes, code) {
		return nil, twoReadingsError(t.plainCode)
	}
	isRenamedSuccessor := code == t.Code && len(t.FormerCodes) > 0 && len(t.ApprovedNames) > 0
	if !isRenamedSuccessor {
		return values, nil
	}
	ownNames := configs.ClientNames(t.ApprovedNames)
	renamed := make(map[string]string, len(values))
	for name, value := range values {
		renamed[cmp.Or(ownNames[name], name)] = value
	}
	hasCollision := len(renamed) < len(values)
	switch {
	case hasCollision, !t.fitsNames(renamed):
		return values, nil
	case t.fitsNames(values) && !maps.Equal(values, renamed):
		return nil, twoReadingsError(t.plainCode)
	}
	return renamed, nil
}

// withReplacement tells the caller of a former code why a refusal for a missing value names another template.
func (t *Template) withReplacement(err error, code string, values map[string]string) error {
	if !slices.Contains(t.FormerCodes, code) || t.fitsNames(values) {
		return err
	}
	names := strings.Join(configs.VariableNames(t.Text), ", ")
	return fmt.Errorf("template %s has been replaced by %s, and calls need the variables %s: %w", code, t.Code, names, err)
}

// fitsNames reports whether each variable of the text has a value.
func (t *Template) fitsNames(values map[string]string) bool {
	for _, name := range configs.VariableNames(t.Text) {
		if _, has := values[name]; !has {
			return false
		}
	}
	return true
}

// digestOf returns the dedupeDigest of m under the oldest code of its template. A resubmit after a
// replacement, or after its rollback, is then still a duplicate of the queued message.
func (a *Account) digestOf(m *store.Message, schedule string) [16]byte {
	digested := *m
	digested.Phone = a.inMode(m.Phone)
	if t := a.templateByCode[m.TemplateCode]; t != nil {
		digested.TemplateCode = t.digestCode
	}
	return dedupeDigest(&digested, schedule)
}

// PausedCode returns the current or former code under which a template is paused, or "". A pause
// in the mode PauseRefuse takes precedence. t may be nil.
func (s *Pauses) PausedCode(t *Template) string {
	if t == nil {
		return ""
	}
	for _, mode := range [...]string{PauseRefuse, PauseHold} {
		if s.mode(PauseTemplate, t.Code) == mode {
			return t.Code
		}
		for _, code := range t.FormerCodes {
			if s.mode(PauseTemplate, code) == mode {
				return code
			}
		}
	}
	return ""
}

// pausedCode is [Pauses.PausedCode] for the template of a new message.
func (c *Current) pausedCode(a *Account, m *store.Message) string {
	return c.paused.Load().PausedCode(a.templateByCode[m.TemplateCode])
}
