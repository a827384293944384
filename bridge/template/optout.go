package template

import (
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"smppbridge/configs/textfile"
)

// FindOptOut returns the position of the last opt-out notice in a text. Such a notice tells the
// reader which reply stops further messages, as in 拒收请回复R, 回复BK退订, 退订TD or "Reply STOP to
// opt out". A text about a cancelled booking or a refused parcel has none.
func FindOptOut(text string) (from, to int, found bool) {
	if containsAny(text, chineseOptOutHints...) {
		n := normalize(text, &scratch{normal: make([]byte, 0, len(text)), origins: make([]int32, 0, len(text)+1)})
		if from, to, found = n.lastOptOut(0); found {
			return int(n.offsets[from]), n.endBefore(to), true
		}
	}
	if containsAny(lowerASCII(text), englishOptOutHints...) {
		if at := englishOptOut.FindStringIndex(text); at != nil {
			return at[0], at[1], true
		}
	}
	return 0, 0, false
}

// Each opt-out notice, even a sure one, contains one of these hints.
var (
	chineseOptOutHints = []string{"退", "拒", "屏蔽", "取消", "不想", "不再", "阅"}
	englishOptOutHints = []string{"stop", "unsub", "opt"}
)

// MayHaveOptOut is a quick check. If it is false, no Set finds an opt-out notice in the text.
func MayHaveOptOut(text string) bool {
	letters := make([]byte, 0, 160)
	for _, c := range text { // A sure notice may have spaces and full-width letters.
		c = textfile.HalfWidth(c)
		if c < utf8.RuneSelf && isLetter(byte(c)) {
			letters = append(letters, lower(byte(c)))
		}
	}
	return containsAny(text, chineseOptOutHints...) || containsAny(string(letters), englishOptOutHints...)
}

// OptOutKeyword returns the reply that a text's opt-out notice asks for, such as N in 回N退订, or "".
func OptOutKeyword(text string) string {
	from, to, found := FindOptOut(text)
	if !found {
		return ""
	}
	notice := strings.Map(textfile.HalfWidth, text[from:to])
	if m := afterEnglishVerb.FindStringSubmatch(notice); m != nil {
		return m[1]
	}
	return firstKeyword.FindString(notice)
}

var (
	afterEnglishVerb = regexp.MustCompile(`(?i)\b(?:reply|te?xt|send|sms)(?: with)?\W*(\w+)`)
	firstKeyword     = regexp.MustCompile(`[[:alnum:]]+`)
)

// An opt-out notice consists of a verb, and of a reply word before or after the verb. All the
// Chinese expressions below apply to a normalized text.
const (
	replyVerb = `(?:[请請可]|直接)*(?:编辑短信|编辑|回复|回覆|回復|回|发送|發送|发)(?:短信|数字|字母)?:?`
	replyWord = `(?:"([@#]?[[:alnum:]]{1,8}|退订)"?|\(([[:alnum:]]{1,8})\)?|([@#]?[[:alnum:]]{1,8}))`
	replyTo   = `(?:[至到]\d+)?`

	// maxOptOutBytes is the greatest distance from the verb of a notice to either end of it.
	maxOptOutBytes = 60
)

var (
	optOutVerbs = strings.Fields("退订 退訂 退定 退阅 拒收 拒绝接收 取消订阅 取消訂閱 取消接收 屏蔽 不再接收 不想接收 不想收到 不想再收到")
	optOutLeads = strings.Fields("如需 若需 如要 若要 如想 如欲 如果 如 若")

	// The object of the verb shows whether the reply stops messages or cancels a purchase.
	messageObject = regexp.MustCompile(`^(?:[该此本类]|所有|后续|营销|推广|活动)*(?:短信|信息|消息|通知|提醒(?:服务|短信)?)`)
	otherObject   = regexp.MustCompile(`^[该此本这您]?[次笔的]?(?:订单|预[订约]|酒店|房间|.?票|服务|业务|套餐)`)

	replyAfter  = regexp.MustCompile(`^,?(` + replyVerb + `)?` + replyWord + replyTo + `(?:即可|办理退订)?`)
	replyBefore = regexp.MustCompile(replyVerb + replyWord + replyTo + `(,?)(即?可以?|办理)?$`)

	englishOptOut = regexp.MustCompile(`(?i)\b((reply|te?xt|send|sms)( with)?\W{0,2}(stop|\w{1,11})\W?( to \d+)?\s*(to|2)\s*(opt\W?out|unsub(scribe)?)` +
		`|stop\W?\s*(to|2)\s*(opt\W?out|unsub(scribe)?|end|quit|cancel|stop)|(reply|te?xt)( with)?\W{0,2}stop(\W?\s*to(\s*\w+)?|\W*$)` +
		`|(opt\W?out|unsubscribe)\W{1,2}(reply|te?xt|send) \w{1,11})`)
)

// lastOptOut returns the position in n.text of the last Chinese opt-out notice whose verb begins
// at or after start.
func (n *normalText) lastOptOut(start int) (from, to int, found bool) {
	for at := len(n.text) - len("退"); at >= start; at-- {
		if n.text[at] < 0xE4 { // not the first byte of a Chinese character
			continue
		}
		switch n.text[at : at+len("退")] {
		case "退", "拒", "取", "屏", "不":
			if from, to, found = n.optOutAt(at); found {
				return n.widenOptOut(from, to)
			}
		}
	}
	return 0, 0, false
}

// optOutAt returns the notice whose verb begins at n.text[at].
func (n *normalText) optOutAt(at int) (from, to int, found bool) {
	rest := n.text[at:]
	if i := slices.IndexFunc(optOutVerbs, func(verb string) bool { return strings.HasPrefix(rest, verb) }); i >= 0 {
		return n.optOutAround(at, at+len(optOutVerbs[i]))
	}
	// Senders shorten the notice to save characters, as in 回T退 and 取消回TD.
	switch {
	case rest == "退" && at > 0 && isLetter(n.text[at-1]):
		from, to, found = n.optOutAround(at, len(n.text))
		return from, to, found && containsAny(n.text[from:], "回", "TD")
	case strings.HasPrefix(rest, "取消") && strings.Contains(n.text[max(0, at-maxOptOutBytes):min(len(n.text), at+maxOptOutBytes)], "TD"):
		from, to, found = n.optOutAround(at, at+len("取消"))
		return from, to, found && strings.Contains(n.text[from:to], "TD") && !n.chineseAt(to)
	}
	return 0, 0, false
}

// optOutAround returns the notice whose verb is n.text[at:to].
func (n *normalText) optOutAround(at, to int) (from, end int, found bool) {
	start := max(0, at-maxOptOutBytes)
	if to < len(n.text) {
		to += len(messageObject.FindString(n.text[to:min(len(n.text), to+maxOptOutBytes)]))
		if end, ok := n.replyAfterVerb(at, to); ok {
			return at, end, true
		}
		if otherObject.MatchString(n.text[to:]) {
			return 0, 0, false
		}
	}
	// The expression is slow, so it starts at the last reply verb.
	before := n.text[start:at]
	if verb := strings.LastIndexAny(before, "回发發编"); verb >= 0 {
		start += max(0, verb-len("请直接"))
		if m := replyBefore.FindStringSubmatch(n.text[start:at]); m != nil {
			word, newClause := m[1]+m[2]+m[3], m[4] != "" && m[5] == ""
			return at - len(m[0]), to, usualReply(word) || !newClause && (hasLetter(word) || !n.chineseAt(to))
		}
	}
	from, found = n.bareWordBefore(at)
	return from, to, found && !n.chineseAt(to)
}

// replyAfterVerb returns the end of a reply that follows the verb n.text[from:to], as in
// 退订请回复BK and 退订TD.
func (n *normalText) replyAfterVerb(from, to int) (end int, found bool) {
	m := replyAfter.FindStringSubmatch(n.text[to:min(len(n.text), to+maxOptOutBytes)])
	if m == nil {
		return 0, false
	}
	word := m[2] + m[3] + m[4]
	if end = to + len(m[0]); end < len(n.text) && strings.HasSuffix(m[0], word) {
		// White space can divide the word from a link or a number.
		for at := end - 1; at > to+len(m[0])-len(word); at-- {
			if utf8.RuneStart(n.text[at]) && n.gapAt(at) != noGap {
				end = at
			}
		}
		word = n.text[to+len(m[0])-len(word) : end]
	}
	switch {
	case m[1] != "" && usualReply(word):
		return end, true
	case n.chineseAt(end), m[1] == "" && end+1 < len(n.text) && n.text[end] == '.' && isLetter(n.text[end+1]): // as in t.cn
		return 0, false
	case usualReply(word):
		return end, true
	}
	return end, !tellsOfCancelling(n.text[:from]) && (m[1] != "" || bareReply(word))
}

// bareWordBefore returns the start of a reply word that stands alone before the verb, as in
// BK退订.
func (n *normalText) bareWordBefore(verb int) (from int, found bool) {
	if strings.HasSuffix(n.text[:verb], "TD") {
		return verb - len("TD"), true
	}
	for from = verb; from > 0 && Alnum.hasASCII(n.text[from-1]); {
		if from--; n.gapAt(from) != noGap {
			break
		}
	}
	word := n.text[from:verb]
	return from, word == "T" || bareReply(word) && n.gapAt(verb) == noGap && !tellsOfCancelling(n.text[:from])
}

// widenOptOut adds the introduction and the brackets of a notice.
func (n *normalText) widenOptOut(from, to int) (int, int, bool) {
	if i := slices.IndexFunc(optOutLeads, func(lead string) bool { return strings.HasSuffix(n.text[:from], lead) }); i >= 0 {
		from -= len(optOutLeads[i])
	}
	for _, closing := range [...]string{")", ".)"} {
		if strings.HasPrefix(n.text[to:], closing) && (strings.HasSuffix(n.text[:from], "(") || to+len(closing) == len(n.text)) {
			to += len(closing)
		}
	}
	if from > 0 && (n.text[from-1] == '/' || n.text[from-1] == '(' && (n.text[to-1] == ')' || to == len(n.text))) {
		from--
	}
	return from, to, true
}

// usualReply reports whether a word means "unsubscribe" in any context.
func usualReply(word string) bool {
	switch strings.ToUpper(word) {
	case "TD", "QX", "T", "R", "N", "STOP", "退订":
		return true
	}
	return word != "" && strings.Trim(word, "0") == ""
}

// bareReply reports whether a word can be a reply although no verb such as 回复 says so. Longer
// words and words with digits name what was cancelled, as in 退订VIP and 退订G12.
func bareReply(word string) bool {
	return word != "" && strings.Trim(word, "ABCDEFGHIJKLMNOPQRSTUVWXYZ") == "" && (len(word) <= 2 || containsAny(word, "TD", "QX"))
}

// tellsOfCancelling reports whether the words before a verb show that the text is about a
// cancellation, as in 您已成功退订.
func tellsOfCancelling(before string) bool {
	return slices.ContainsFunc(cancellingWords, func(word string) bool { return strings.HasSuffix(before, word) })
}

var cancellingWords = strings.Fields("已 已经 成功 完成 办理 申请 为您 被 的 在 通过")

func (n *normalText) chineseAt(at int) bool {
	c, _ := utf8.DecodeRuneInString(n.text[at:])
	return isChinese(c)
}

func hasLetter(word string) bool { return strings.Trim(word, "@#0123456789") != "" }

func containsAny(s string, parts ...string) bool {
	return slices.ContainsFunc(parts, func(part string) bool { return strings.Contains(s, part) })
}

// lowerASCII is like strings.ToLower for ASCII letters, and much faster on Chinese texts.
func lowerASCII(s string) string {
	b := []byte(s)
	for i, c := range b {
		b[i] = lower(c)
	}
	return string(b)
}
