// Package counterpart adapts the policy's templates to other providers. A counterpart is the
// version of a template that another provider has approved.
//
//	counterpart.go  decides which messages a route can send, and translates calls
//	lint.go         compares a template with its counterparts
package counterpart

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

const mainlandCode = "86"

// ID returns the id of a template at the provider of a route kind, or "" if it has none there.
func ID(kind string, t *configs.Template) string {
	if c := t.Counterpart(kind); c != nil {
		return c.ID
	}
	return t.Code
}

// SendsOnlyText reports whether a kind of route uses no templates.
func SendsOnlyText(kind string) bool { return kind == configs.KindSMPP }

func sendsTextAbroad(kind string) bool { return kind == configs.KindAliyunIntl }

// SendsText reports whether a kind of route sends the submitted text to a phone number, instead
// of a template. The number begins with its country code.
func SendsText(kind, number string) bool {
	return SendsOnlyText(kind) || sendsTextAbroad(kind) && !strings.HasPrefix(number, mainlandCode)
}

// Usable reports whether a kind of route can send a template to any of its allowed destinations.
func Usable(doc *configs.Policy, kind string, t *configs.Template) bool {
	return ID(kind, t) != "" || sendsTextAbroad(kind) && cmp.Or(t.Numbers, doc.Classes[t.Class].Numbers) != configs.NumbersMainland
}

// DependsOnNumber reports whether the result of [Reaches] can depend on the phone number.
func DependsOnNumber(r *configs.Route) bool { return len(r.Countries) > 0 || sendsTextAbroad(r.Kind) }

// Reaches reports whether a route can send a template to a phone number. The number begins with
// its country code.
func Reaches(r *configs.Route, t *configs.Template, number string) bool {
	matches := func(prefix string) bool { return strings.HasPrefix(number, strings.TrimPrefix(prefix, "+")) }
	if len(r.Countries) > 0 && !slices.ContainsFunc(r.Countries, matches) {
		return false
	}
	return ID(r.Kind, t) != "" || SendsText(r.Kind, number)
}

// Translate gives a call the template id, the signature and the numbered values of t's
// counterpart. It does nothing if the call's kind uses no counterparts.
func Translate(call *provider.Call, t *configs.Template) {
	c := t.Counterpart(call.Kind)
	if c == nil {
		return
	}
	call.Template = c.ID
	order := c.Order(t)
	for i := range call.Recipients {
		to := &call.Recipients[i]
		to.SignName = cmp.Or(c.Signature, to.SignName)
		var params map[string]string
		_ = json.Unmarshal([]byte(to.Params), &params) // The bridge encoded Params, so they are valid.
		to.Values = make([]string, len(order))
		for j, name := range order {
			to.Values[j] = params[name]
		}
	}
}
