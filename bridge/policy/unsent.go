package policy

import (
	"slices"
	"strings"
	"sync"

	"smppbridge/configs"
	"smppbridge/store"
)

// OutdatesValues returns a function that finds the messages in which a policy change can leave a value
// missing or misplaced, because it edits their template's variables. For such a message, the function
// returns the template's current code, and otherwise "". It is nil if the change edits no variables.
//
// That deserves only a warning, and stored values are never matched again: a swap of two names can
// correct a mistake, or follow a client's new wording. Only the operator knows which.
func OutdatesValues(old, next *configs.Policy) func(*store.Message) (code string) {
	edited := editedVariables(old, next)
	if len(edited) == 0 {
		return nil
	}
	before, after := compileOnDemand(old), compileOnDemand(next)
	return func(m *store.Message) string {
		switch {
		case m.Segment.Total > 0: // An incomplete message has neither a template nor values.
			return ""
		case m.Params == "":
			return rematchMovesValue(before(), after(), *m)
		}
		names, isEdited := edited[m.TemplateCode]
		if !isEdited || hasExactly(m.Params, names) {
			return ""
		}
		return next.CurrentTemplate(m.TemplateCode)
	}
}

// editedVariables returns the new variables for each current or former code whose variables have
// other names or another order. That includes an added code, because an uncertain message outlasts the
// removal of its template.
func editedVariables(old, next *configs.Policy) map[string][]string {
	before := textsByCode(old)
	edited := map[string][]string{}
	for code, text := range textsByCode(next) {
		was, existed := before[code]
		if was == text {
			continue
		}
		names := configs.VariableNames(text)
		if !existed || !slices.Equal(names, configs.VariableNames(was)) {
			edited[code] = names
		}
	}
	return edited
}

func textsByCode(doc *configs.Policy) map[string]string {
	texts := make(map[string]string, len(doc.Templates))
	for i := range doc.Templates {
		texts[doc.Templates[i].Code] = doc.Templates[i].Text
	}
	for _, former := range doc.FormerTemplates {
		texts[former.Code] = texts[former.Use]
	}
	return texts
}

// hasExactly reports whether a TemplateParam has these names in this order. No value can imitate a
// name, because its quotes are escaped.
func hasExactly(params string, names []string) bool {
	rest := params
	for _, name := range names {
		_, after, found := strings.Cut(rest, `"`+name+`":"`)
		if !found {
			return false
		}
		rest = after
	}
	return len(valuesOf(params)) == len(names)
}

// rematchMovesValue returns the template of a long message if one of its variables gets another value
// under the new policy, or else "". Such a message has no stored values, but is matched when it is sent.
func rematchMovesValue(before, after *Policy, m store.Message) (code string) {
	was, is := matchedBy(before, m), matchedBy(after, m)
	if was.Params == is.Params || is.Params == "" || after.Doc.CurrentTemplate(was.TemplateCode) != is.TemplateCode {
		return ""
	}
	values := valuesOf(is.Params)
	for name, earlier := range valuesOf(was.Params) {
		value, isKept := values[name]
		if isKept && value != earlier {
			return is.TemplateCode
		}
	}
	return ""
}

// matchedBy returns a long message with the template and values that p gives it, if any.
func matchedBy(p *Policy, m store.Message) store.Message {
	if p != nil && p.Accounts[m.Account] != nil {
		_, _ = p.Accounts[m.Account].MatchJoined(&m) // Without a match, m has no values.
	}
	return m
}

// MayBeSent returns a function that reports whether an unsent message can get another call under a
// policy. One that is cancelled cannot, nor an uncertain one that will only be reported.
func MayBeSent(doc *configs.Policy) func(*store.DueItem) bool {
	compiled := compileOnDemand(doc)
	return func(it *store.DueItem) bool {
		isUncertain := it.Status.State == store.StateUncertain
		if !isUncertain && !it.Status.NoSecond {
			return true
		}
		p := compiled()
		switch {
		case p == nil, it.Status.NoSecond && p.LateCancelPreventsRetry(it.Message):
			return false
		case !isUncertain, p.ClassOf(it.Message).OnUncertain == "resend":
			return true
		}
		isSecondDue := !it.Status.NoSecond && it.Status.Partner == 0
		hasSecondWay := !p.LateCancelPreventsRetry(it.Message)
		return isSecondDue && hasSecondWay
	}
}

// compileOnDemand returns a function that compiles doc once. Its result is nil after an error.
func compileOnDemand(doc *configs.Policy) func() *Policy {
	return sync.OnceValue(func() *Policy {
		p, _ := compile(0, doc)
		return p
	})
}
