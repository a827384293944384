package policy

import (
	"slices"

	"smppbridge/bridge/observe/refusal"
	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/store"
)

// preferFallback returns the result of find. A template that takes the signature as text sends under
// another signature, so an account with a fallback first searches without such templates. They are
// tried only if the message would otherwise be refused.
func (a *Account) preferFallback(n namedContent, find func(namedContent) (template.Match, error)) (template.Match, error) {
	if a.fallback == nil || n.code != "" {
		return find(n)
	}
	signed := n
	signed.keepsSignature = true
	match, err := find(signed)
	if err == nil && a.isUsable(match, n) {
		return match, nil
	}
	return find(n)
}

// isUsable reports whether a match passes the later checks of its phone, signature and template.
func (a *Account) isUsable(match template.Match, n namedContent) bool {
	t := a.templateByCode[match.Code]
	return n.to.passes(t) && !a.namesOtherSignature(n, match) && a.checkWithdrawn(t, match.SignName) == nil
}

// match is like set.Match, but may read a signature as text although the account has a fallback.
func (n namedContent) match(set *template.Set, text string, opts template.Options) (template.Match, error) {
	match, err := set.Match(text, opts)
	if err == nil || opts.Fallback == "" || n.keepsSignature {
		return match, err
	}
	opts.Fallback = ""
	return set.Match(text, opts)
}

// matchOrFallBack returns the template that matches the text. If none matches, it uses the
// account's fallback template, such as "${content}". But the fallback is refused for a text
// that resembles a promotion or a one-time code (see bypassedRules). This check also applies if
// the text matches the fallback template directly.
func (a *Account) matchOrFallBack(text string, opts template.Options, n namedContent) (template.Match, error) {
	return unlessSure(a.TemplateSet, func(set *template.Set) (template.Match, error) { return a.matchIn(set, text, opts, n) })
}

// unlessSure returns the result of try. A wording that the recogniser is not sure about must not
// cost a message, so a refusal counts only if the sure wordings alone also lead to one.
func unlessSure[T any](set *template.Set, try func(*template.Set) (T, error)) (T, error) {
	result, err := try(set)
	if err == nil {
		return result, nil
	}
	if sure, err := try(set.Sure()); err == nil {
		return sure, nil
	}
	return result, err
}

// matchIn is matchOrFallBack for one level of the recogniser.
func (a *Account) matchIn(set *template.Set, text string, opts template.Options, n namedContent) (template.Match, error) {
	match, err := n.match(set, text, opts)
	if a.fallback == nil || err == nil && match.Code != a.fallback.Code {
		return match, err
	}
	if err != nil {
		match, err = set.Fill(a.fallback.Code, text, opts)
	}
	if err != nil || a.FallbackAnyText {
		return match, err
	}
	if like := a.resemblance(set, text); a.bypassedRules(like) != "" {
		return template.Match{}, &template.NoMatch{Reason: template.FallbackRefused, Code: like.Code}
	}
	return match, nil
}

// resemblance compares a text with all templates of the policy, including those that the account
// is not allowed to use.
func (a *Account) resemblance(set *template.Set, text string) template.Resemblance {
	return set.Nearest(text, template.Options{Fallback: a.fallback.Code})
}

// bypassedRules returns the class whose rules a text would bypass with the fallback template, or
// "". A promotion would be sent regardless of opt-outs and sending hours. A one-time code would
// not expire quickly.
//
// A promotion has an opt-out notice. A one-time code has a code, and a word such as 验证码 or an ending
// such as 分钟内有效. Half of the wording of the nearest template, if that is of the class, can stand
// in for the notice or the word.
func (a *Account) bypassedRules(like template.Resemblance) (class string) {
	promotion, code := like.OptOut, like.OneTimeCode
	if nearest := a.templateByCode[like.Code]; like.Close {
		promotion = promotion || a.isPromotion(nearest)
		code = code || like.HasCode && nearest.Class == configs.ClassOTP
	}
	switch {
	case code && a.fallback.Class != configs.ClassOTP:
		return configs.ClassOTP
	case promotion && !a.isPromotion(a.fallback):
		return configs.ClassPromotion
	}
	return ""
}

// catchAllOptOut is like advertOptOut, if m goes by a catch-all template and looks like an advertisement.
// Such a text is not refused for other phones, because it can be a notice.
func (c *Current) catchAllOptOut(a *Account, m *store.Message) (at int64, refused error) {
	t := a.templateByCode[m.TemplateCode]
	if t == nil || !a.takesAnyText(t) || !a.HeedsOptOuts() || isAdvert(t.Class, t) {
		return 0, nil
	}
	text, _ := a.TextOf(m) // The message has a template, so it has been decoded.
	// The three checks are in the order of their cost.
	if !template.MayHaveOptOut(text) {
		return 0, nil
	}
	at, refused = c.advertOptOut(a, m)
	if refused == nil || !a.looksLikeAdvert(t, text) || template.NamedSecret.In(text) {
		return 0, nil
	}
	return at, refused
}

// looksLikeAdvert judges a text of the catch-all template t by its opt-out notice.
func (a *Account) looksLikeAdvert(t *Template, text string) bool {
	if t == a.fallback && !a.FallbackAnyText { // The sure advertisements are refused for every phone.
		return a.resemblance(a.TemplateSet, text).OptOut
	}
	// This template is meant for alarms and notices of any wording, so a doubtful notice does not count.
	like := a.TemplateSet.Sure().Nearest(text, template.Options{Fallback: t.Code})
	resemblesNotice := like.Close && !a.isPromotion(a.templateByCode[like.Code])
	return like.OptOut && !resemblesNotice
}

// ReportSent passes a message that a provider has accepted to Hooks.Problem, if its text needs a
// template of its own.
func (c *Current) ReportSent(a *Account, t *Template, m *store.Message) {
	if t != a.fallback || c.hooks.Problem == nil {
		return
	}
	text, _ := a.TextOf(m) // A sent message has been decoded.
	if class := a.bypassedRules(a.resemblance(a.TemplateSet, text)); class != "" {
		c.hooks.Problem(refusal.Event{Account: a.SystemID, Operation: refusal.OpFallback, Reason: class,
			Detail: fallbackAdvice[class], At: c.node.Now()})
	}
}

// fallbackAdvice is the detail of such an event. cmd/internal/wording/words/account.yaml repeats it.
var fallbackAdvice = map[string]string{
	configs.ClassOTP:       "the texts look like one-time codes. Give them a template of their own, so that they are sent first and expire soon.",
	configs.ClassPromotion: "the texts look like advertisements. Give them a template of their own, so that opt-outs and sending hours apply.",
}

// isPromotion reports whether a template is an advertisement or is subject to opt-outs.
func (a *Account) isPromotion(t *Template) bool {
	return isAdvert(t.Class, t) || slices.Contains(a.OptOut.Classes, t.Class)
}

// ReportFreeText passes a message's text to Hooks.Unmatched if t is a catch-all template. That
// means the account's fallback template, or any template that consists of a single variable.
func (c *Current) ReportFreeText(a *Account, t *Template, it *store.DueItem) {
	if a.Learn == 0 || c.hooks.Unmatched == nil {
		return
	}
	if isCatchAll(t.Text) || t == a.fallback {
		text, _ := a.TextOf(&it.Message) // The message has a template, so it has been decoded.
		c.hooks.Unmatched(a.SystemID, text, it.Number)
	}
}
