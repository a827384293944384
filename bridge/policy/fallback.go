package policy

import (
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// MatchText returns the template, the SMS signature (sender name) and the template parameters
// for a text of this account. The error is a *template.NoMatch.
func (a *Account) MatchText(text string) (template.Match, error) {
	return a.matchOrFallBack(text, a.matchOptions)
}

// matchOrFallBack returns the template that matches the text. If none matches, it uses the
// account's fallback template, such as "${content}". A text that resembles a promotion or a
// one-time code may not use the fallback template; see bypassesRules. That rule applies even if
// the ordinary search returns the fallback template.
func (a *Account) matchOrFallBack(text string, opts template.Options) (template.Match, error) {
	match, err := a.TemplateSet.Match(text, opts)
	if a.fallback == nil || err == nil && match.Code != a.fallback.Code {
		return match, err
	}
	if err != nil {
		match, err = a.TemplateSet.Fill(a.fallback.Code, text, opts)
	}
	if err != nil || a.FallbackAnyText {
		return match, err
	}
	// Compare with all templates of the policy. A text can resemble a promotion that the
	// account is not allowed to use.
	if like := a.TemplateSet.Nearest(text, template.Options{Fallback: a.fallback.Code}); a.bypassesRules(like) {
		return template.Match{}, &template.NoMatch{Reason: template.FallbackRefused, Code: like.Code}
	}
	return match, nil
}

// bypassesRules reports whether the fallback template would let a text avoid the rules for
// promotions or for one-time codes. For example, a promotion would be sent regardless of
// opt-outs and sending hours, and a one-time code would not expire quickly.
func (a *Account) bypassesRules(like template.Resemblance) bool {
	promotion, code := like.OptOut, like.OneTimeCode
	if nearest := a.templateByCode[like.Code]; like.Close {
		promotion = promotion || a.isPromotion(nearest)
		code = code || like.HasCode && nearest.Class == configs.ClassOTP
	}
	return promotion && !a.isPromotion(a.fallback) || code && a.fallback.Class != configs.ClassOTP
}

// isPromotion reports whether a template is an advertisement or is subject to opt-outs.
func (a *Account) isPromotion(t *Template) bool {
	return t.promotion || t.Class == configs.ClassPromotion || slices.Contains(a.OptOut.Classes, t.Class)
}

// ReportFreeText collects texts that have no template of their own. It passes the message's
// text to Hooks.Unmatched if t is the account's fallback template or consists of a single
// variable.
func (c *Current) ReportFreeText(a *Account, t *Template, it *store.DueItem) {
	if a.Learn == 0 || c.hooks.Unmatched == nil {
		return
	}
	oneVariable := strings.HasPrefix(t.Text, "${") && strings.Index(t.Text, "}") == len(t.Text)-1
	if oneVariable || t == a.fallback {
		c.hooks.Unmatched(a.SystemID, it.Message.Text, it.Number)
	}
}
