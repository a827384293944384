package template

import (
	"regexp"
	"slices"
	"strings"
)

// A phrase recognizes words that reveal the purpose of an SMS text, such as "your verification
// code is".
type phrase struct {
	// hints holds lower-case keywords. The regexp is slow, so it runs only on texts that
	// contain one of them.
	hints   []string
	wording *regexp.Regexp
}

func newPhrase(hints, wording string) phrase {
	return phrase{strings.Fields(hints), regexp.MustCompile(wording)}
}

// phrases is a list of alternative phrases for the same purpose.
type phrases []phrase

// foundIn reports whether the text contains one of the phrases.
func (ms phrases) foundIn(text string) bool {
	lower := strings.ToLower(text)
	has := func(hint string) bool { return strings.Contains(lower, hint) }
	return slices.ContainsFunc(ms, func(m phrase) bool { return slices.ContainsFunc(m.hints, has) && m.wording.MatchString(text) })
}

// optOutPhrases match an opt-out notice, such as "reply STOP", in a normalized text. The notice
// can be followed by a link or other words.
var optOutPhrases = phrases{
	newPhrase("退 拒 阅", noticeLeave+`,?`+noticeReply+noticeWord+`|`+noticeReply+noticeWord+`([至到]\d+)?,?(即?可)?`+noticeLeave),
	newPhrase("退订", `退订,?`+noticeReply+`["(]?\w|`+noticeReply+`["(]?\w{1,5}[")]?退订`),
	newPhrase("stop unsub", `(?i)(reply|te?xt)"?stop"?(to|$)|stop"?to(opt-?out|unsubscribe)|reply"?\w{1,5}"?tounsubscribe`),
}

// These regular expressions are the parts of codePhrases.
const (
	codeItself  = `\b(\d{3}[ -]\d{3}|[A-Z]{4,6}|(\d\w{3}|\w\d\w\w|\w\w\d\w|\w{3,7}\d)\w{0,4})\b`
	codeOpening = `[\s:(<\[【「"“]*`
	chineseName = `((验证|校验|注册|动态|登录|认证|安全|随机|短信)码|驗證碼|(动态|短信|随机|一次性)(密码|口令))`
	englishName = `(?i:\b((your|verification|security|login|sign-in|auth\w*) code|one[- ]time (code|password|pin)|passcode|otp)\b)`
)

// codeValue matches a possible one-time code. codePhrases match the typical wording around such
// a code. The caller must first convert full-width characters to ASCII.
var (
	codeValue   = regexp.MustCompile(`\b(\d{4,8}|\d{3}[ -]\d{3})\b|([码碼是为:]|\bis)` + codeOpening + `[[:alnum:]]{4,8}\b`)
	codePhrases = phrases{
		newPhrase("码 碼 口令", chineseName+`(\([^)]{1,12}\))?\s*(是|为|為|如下)?`+codeOpening+codeItself+
			`|\d{4}[ ,)\]】]*(是|为|\()[^,。]{0,20}`+chineseName),
		newPhrase("code password pin otp", englishName+`( for [^.,:]{1,30}( is|:)| is|是|为)?`+codeOpening+codeItself+
			`|\d{3} (?i:[ia]s (your [^.,]{0,20}code|[^.,]{0,20}`+englishName+`))`),
		newPhrase("效", `((分钟|秒)(内?有效|后失效)|有效期为?\d+(分钟|秒))([,。.! ]*([请切]勿|[如若]?非本人操作,?)[^,。]{0,10})*[.。!]*$`),
	}
)
