package policy

import (
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs/textfile"
)

// An opt-out reply often contains more than the keyword. People copy the whole instruction
// (回T退订, "reply T to unsubscribe") or add polite words ("Stop. Thank you"). So a reply
// counts as an opt-out if it contains only the account's keywords and the phrases below. A
// reply with any other word, such as "not", is an ordinary message.
var (
	// leadIns lists the phrases that may precede a keyword.
	leadIns = phrasesOf("回", "回复", "发送", "请", "麻烦", "我", "要", "想", "申请", "确认", "确定", "帮我", "帮忙", "给我",
		"全部", "立即", "马上", "短信", "你好", "您好",
		"reply", "text", "please", "pls", "plz", "just", "to", "i want to", "i would like to")
	// closings lists the phrases that may follow a keyword.
	closings = phrasesOf("谢谢", "谢谢你", "谢谢您", "多谢", "感谢", "吧", "啊", "一下", "全部", "所有", "此", "此类", "短信",
		"信息", "消息", "广告", "营销", "别发了", "别再发了", "不要发了", "不要再发了", "请勿再发",
		"please", "pls", "plz", "thanks", "thank you", "thankyou", "thx", "very much", "all", "now", "it", "me",
		"these", "sending", "texting", "messaging", "messages", "texts", "sms")
	// synonyms maps a keyword to its synonyms. An account that uses the keyword also accepts
	// its synonyms.
	synonyms = map[string]phrases{
		spaceWords("退订"):   phrasesOf("拒收", "退定", "取消订阅", "拒绝接收", "tuiding"),
		spaceWords("stop"): phrasesOf("stopall", "unsubscribe", "opt out", "optout"),
	}
	// The replacer "simplified" converts traditional Chinese to simplified Chinese. It covers
	// only the characters needed for the phrases above.
	simplified = strings.NewReplacer("訂", "订", "復", "复", "覆", "复", "複", "复", "請", "请", "謝", "谢", "發", "发",
		"煩", "烦", "確", "确", "認", "认", "幫", "帮", "給", "给", "馬", "马", "類", "类", "廣", "广", "營", "营", "銷", "销",
		"別", "别", "閱", "阅", "絕", "绝", "簡訊", "短信", "短訊", "短信", "訊息", "信息")
)

// phrases is a list of texts that [spaceWords] has normalized.
type phrases []string

func phrasesOf(texts ...string) phrases {
	list := make(phrases, len(texts))
	for i, text := range texts {
		list[i] = spaceWords(text)
	}
	return list
}

// withSynonyms returns the phrases and their synonyms.
func (p phrases) withSynonyms() phrases {
	all := slices.Clone(p)
	for _, word := range p {
		all = append(all, synonyms[word]...)
	}
	return all
}

// normalizeWord prepares an opt-out word for comparison. It converts the word to lower case and
// trims spaces and punctuation. It also converts full-width Latin letters, which Chinese
// keyboards produce, to ASCII.
func normalizeWord(text string) string {
	narrow := strings.ToLower(strings.Map(textfile.HalfWidth, text))
	return strings.TrimFunc(narrow, func(r rune) bool { return unicode.IsSpace(r) || unicode.IsPunct(r) })
}

// spaceWords returns the words of a text, each followed by one space. A Chinese character counts as
// a word. Punctuation and emoji only separate words.
func spaceWords(text string) string {
	var b strings.Builder
	for _, r := range simplified.Replace(normalizeWord(text)) {
		switch {
		case unicode.Is(unicode.Han, r):
			b.WriteString(" " + string(r) + " ")
		case r == '~' || unicode.In(r, unicode.P, unicode.So, unicode.Sk, unicode.Cc, unicode.Cf, unicode.Variation_Selector):
			b.WriteByte(' ')
		default:
			b.WriteRune(r)
		}
	}
	return strings.Join(append(strings.Fields(b.String()), ""), " ")
}

// makeUp reports whether a reply consists of one or more of the keywords in p. The reply may
// also contain phrases from leadIns and closings.
func (p phrases) makeUp(reply string) bool {
	if strings.ContainsAny(reply, "?？") {
		return false
	}
	var letters, words int // number of one-character keywords and of longer keywords found
	complete := false
	for rest := spaceWords(reply); rest != ""; {
		word, leadIn, closing := p.longestPrefix(rest), leadIns.longestPrefix(rest), 0
		if complete {
			closing = closings.longestPrefix(rest)
		}
		n := max(word, leadIn, closing)
		switch {
		case n == 0:
			return false
		case n == word && utf8.RuneCountInString(rest[:n-1]) == 1:
			letters++
		case n == word:
			words++
		}
		complete, rest = n == word || n == closing, rest[n:]
	}
	return complete && (words > 0 || letters == 1) // "T" is an opt-out, but the emoticon "T_T" is not
}

// longestPrefix returns the length of the longest phrase at the start of the text, or 0.
func (p phrases) longestPrefix(text string) (n int) {
	for _, phrase := range p {
		if strings.HasPrefix(text, phrase) {
			n = max(n, len(phrase))
		}
	}
	return n
}
