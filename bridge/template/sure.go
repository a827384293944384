package template

import (
	"regexp"
	"slices"
	"strings"

	"smppbridge/configs/textfile"
)

// The recogniser has two levels. FindOptOut and FindCode report every wording that may be an
// opt-out notice or a one-time code. This file lists the wordings about which it is sure. Only
// they can be the reason to refuse a text.
//
// Never add a wording to this file: the bridge would refuse texts that clients send today.

// Sure returns a Set with the same templates that recognises only the sure wordings. For it,
// 拒收回复2 is no opt-out notice, and 确认码 is no word for a one-time code. The Subsets of s also
// fit that Set. The first call compiles it.
//
// The bridge refuses a text only if both Sets refuse it.
func (s *Set) Sure() *Set {
	if s.sureOnly() {
		return s
	}
	return s.sure()
}

// sureOnly reports whether s is a result of Set.Sure.
func (s *Set) sureOnly() bool { return s.base != nil }

func (s *Set) compileSure() *Set {
	sure := s.unindexedCopy()
	sure.base = s
	sure.buildIndexes()
	return sure
}

// These expressions match the parts of a normalized opt-out notice.
const (
	sureVerb  = `(退订|退訂|拒收|取消订阅)`
	sureReply = `[请請]?(回复|回覆|回復|回|发送):?`
	sureWord  = `["(]?(?i:TD|QX|T|R|N|STOP|0{1,5})[")]?`

	// sureNoticeBytes is the greatest length of a sure notice at the end of a text.
	sureNoticeBytes = 36
)

// sureEnding matches a notice at the end of a normalized text, such as 拒收请回复R or 回复TD退订.
var sureEnding = regexp.MustCompile(`[(/]?((如需|若需)?` + sureVerb + `,?(` + sureReply + `)?` + sureWord +
	`|(` + sureReply + sureWord + `|TD|\bT),?(即?可)?` + sureVerb + `)\.?\)?$`)

// finalSureOptOut returns the start of the sure notice that ends n.text.
func (n *normalText) finalSureOptOut() (from int, found bool) {
	from = max(0, len(n.text)-sureNoticeBytes)
	if !containsAny(n.text[from:], "退", "拒", "阅") {
		return 0, false
	}
	at := sureEnding.FindStringIndex(n.text[from:])
	if at == nil {
		return 0, false
	}
	return from + at[0], true
}

// A phrase is a wording that reveals the purpose of a text.
type phrase struct {
	// hints holds lower-case keywords. The expression is slow, so it runs only on texts that
	// contain one of them.
	hints   []string
	wording *regexp.Regexp
}

func newPhrase(hints, wording string) phrase {
	return phrase{strings.Fields(hints), regexp.MustCompile(wording)}
}

func hasPhrase(text string, phrases []phrase) bool {
	lower := strings.ToLower(text)
	return slices.ContainsFunc(phrases, func(p phrase) bool {
		return containsAny(lower, p.hints...) && p.wording.MatchString(text)
	})
}

// sureOptOuts match a notice anywhere in a normalized text, for example before a link.
var sureOptOuts = []phrase{
	newPhrase("退 拒 阅", sureVerb+`,?`+sureReply+sureWord+`|`+sureReply+sureWord+`([至到]\d+)?,?(即?可)?`+sureVerb),
	newPhrase("退订", `退订,?`+sureReply+`["(]?\w|`+sureReply+`["(]?\w{1,5}[")]?退订`),
	newPhrase("stop unsub", `(?i)(reply|te?xt)"?stop"?(to|$)|stop"?to(opt-?out|unsubscribe)|reply"?\w{1,5}"?tounsubscribe`),
}

// These expressions apply to a text with half-width characters.
const (
	sureCode        = `\b(\d{3}[ -]\d{3}|[A-Z]{4,6}|(\d\w{3}|\w\d\w\w|\w\w\d\w|\w{3,7}\d)\w{0,4})\b`
	sureOpening     = `[\s:(<\[【「"“]*`
	sureChineseName = `((验证|校验|注册|动态|登录|认证|安全|随机|短信)码|驗證碼|(动态|短信|随机|一次性)(密码|口令))`
	sureEnglishName = `(?i:\b((your|verification|security|login|sign-in|auth\w*) code|one[- ]time (code|password|pin)|passcode|otp)\b)`
)

var (
	sureCodeValue = regexp.MustCompile(codeDigits + `|([码碼是为:]|\bis)` + sureOpening + `[[:alnum:]]{4,8}\b`)
	sureCodes     = []phrase{
		newPhrase("码 碼 口令", sureChineseName+`(\([^)]{1,12}\))?\s*(是|为|為|如下)?`+sureOpening+sureCode+
			`|\d{4}[ ,)\]】]*(是|为|\()[^,。]{0,20}`+sureChineseName),
		newPhrase("code password pin otp", sureEnglishName+`( for [^.,:]{1,30}( is|:)| is|是|为)?`+sureOpening+sureCode+
			`|\d{3} (?i:[ia]s (your [^.,]{0,20}code|[^.,]{0,20}`+sureEnglishName+`))`),
		newPhrase("效", validForMinutes),
	}
)

// recogniseSure sets the fields of r that depend on the wording of a text.
func (r *Resemblance) recogniseSure(body string, work *scratch) {
	n := normalize(body, work)
	n.cutEnding(true)
	r.OptOut = n.optOut || hasPhrase(n.text, sureOptOuts)
	narrow := strings.Map(textfile.HalfWidth, body)
	r.HasCode = sureCodeValue.MatchString(narrow)
	r.OneTimeCode = r.HasCode && hasPhrase(narrow, sureCodes)
}
