package policy

import (
	"cmp"
	"errors"
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/configs"
	"smppbridge/configs/i18n"
)

// This file decides which variables and texts must not be shortened.

var freeTextKinds = []string{"", "any", "free", "others", "address", "user_nick"}

// These show a code, an amount, a number or a time: by the last word of a variable's name, or by the
// fixed text beside it. Never add to them, because a stored policy must stay valid.
var (
	numberNames  = strings.Fields("code otp pin amount money price balance number num count phone time date datetime")
	lastWord     = regexp.MustCompile(`([A-Z]?[a-z]+|[A-Z]+)[\d_]*$`)
	beforeNumber = regexp.MustCompile(`([¥￥$€£]|RMB|CNY|USD|人民币|([金余]额|时间|日期|电话|[单编尾]号|码)[是为：:]+) ?$`)
	afterNumber  = regexp.MustCompile(`^ ?([万美港]?元|[%％秒次个笔]|分钟|小时)`)
)

// checkFreeText returns the reason why a variable cannot have the key "shorten", or nil.
func checkFreeText(set *template.Set, t *configs.Template, name string) error {
	before, after, _ := strings.Cut(t.Text, "${"+name+"}")
	word := lastWord.FindStringSubmatch(name)
	namedAsNumber := word != nil && slices.Contains(numberNames, strings.ToLower(word[1]))
	looksLikeNumber := namedAsNumber || beforeNumber.MatchString(before) || afterNumber.MatchString(after)
	switch kind := t.Vars[name].Kind; {
	case t.Class == configs.ClassOTP, surroundCode(set, before, after):
		return i18n.Errorf("shorten is only for free text: a one-time code must arrive whole")
	case !slices.Contains(freeTextKinds, kind):
		return i18n.Errorf("shorten is only for free text: a part of a value of the kind %s would be a wrong value", kind)
	case looksLikeNumber && kind != template.Free.String():
		return i18n.Errorf("shorten is only for free text: the name or the words beside it show a code, an amount, a number or a time; if it is free text, set kind: free and max: 35")
	}
	return nil
}

// surroundCode reports whether a value between two fixed texts is a one-time code. Only the sure
// wordings count: they never change, so a stored policy stays valid.
func surroundCode(set *template.Set, before, after string) bool {
	const sample = "580417"
	text := before + sample + after
	from, to, found := template.FindCode(text)
	return found && strings.Contains(text[from:to], sample) && set.Sure().Nearest(text, template.Options{}).OneTimeCode
}

// plainCode matches a code that is unlike the ports, statuses and host names in alarms, such as
// "auth code 40001" or 验证码redis01连接失败.
var plainCode = regexp.MustCompile(`^\p{Nd}{3}[ -]?\p{Nd}{3,}$`)

// cutsOffEssentials reports whether t with the shortened params lacks the one-time code or the
// opt-out notice of an uncut text. Alarms can resemble both. So only sure wordings count if t is
// the text's own template or has fallback_any_text, and none if such a fallback has fixed words.
func (a *Account) cutsOffEssentials(t *Template, uncut, params string) bool {
	unguarded := t == a.fallback && a.FallbackAnyText
	if unguarded && !isCatchAll(t.Text) {
		return false
	}
	sent, _ := a.TemplateSet.Text(t.Code, params) // The set has just made these params.
	from, to, hasCode := template.FindCode(uncut)
	losesCode := hasCode && !strings.Contains(sent, uncut[from:to])
	losesNotice := hasOptOutNotice(uncut) && !hasOptOutNotice(sent)
	doubtCounts := a.takesAnyText(t) && !unguarded
	if loses := losesCode || losesNotice; !loses || doubtCounts {
		return loses
	}
	sure := a.TemplateSet.Sure().Nearest(uncut, template.Options{})
	losesSureCode := losesCode && sure.OneTimeCode && plainCode.MatchString(uncut[from:to])
	return losesSureCode || losesNotice && sure.OptOut
}

func hasOptOutNotice(text string) bool {
	_, _, found := template.FindOptOut(text)
	return found
}

// belongsElsewhere reports whether the catch-all t must leave a text alone: the text's own template
// refuses a value, or the fallback's guard objects.
func (a *Account) belongsElsewhere(t *Template, text string, n namedContent) bool {
	opts := a.matchOptions
	opts.Sign = cmp.Or(n.sign, opts.Sign)
	_, err := n.match(a.TemplateSet, text, opts)
	if miss, ok := errors.AsType[*template.NoMatch](err); ok {
		if own := a.templateByCode[miss.Code]; own != nil && !a.takesAnyText(own) {
			return true
		}
	}
	guarded := *a
	guarded.fallback = t
	return !a.FallbackAnyText && guarded.bypassedRules(guarded.resemblance(a.TemplateSet.Sure(), text)) != ""
}
