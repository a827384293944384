package infer

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"unicode/utf8"

	"smppbridge/bridge/template"
)

var signatureBrackets = [...][2]string{{"【", "】"}, {"[", "]"}, {"［", "］"}}

// A signing tells SMS signatures (sender names) from other words in brackets. It records how
// each name at the start or the end of a text is used.
type signing map[string]nameUse

// A nameUse counts the texts with a name, and those of them in which another name is the more
// likely signature.
type nameUse struct{ texts, beaten int }

func (u nameUse) isSignature() bool { return 2*u.beaten < u.texts }

func newSigning(texts []string) signing {
	type ends struct{ first, last, beforeLast string }
	var both []ends
	s := signing{}
	for _, text := range texts {
		text = trimText(text)
		first, _ := cutFirst(text)
		last, before := cutLast(text)
		s[first] = nameUse{texts: s[first].texts + 1}
		if last != first {
			s[last] = nameUse{texts: s[last].texts + 1}
		}
		if first != "" && last != "" && last != first {
			both = append(both, ends{first, last, before})
		}
	}
	for _, e := range both {
		name := e.last
		if s.prefersLast(e.first, e.last, e.beforeLast) {
			name = e.first
		}
		s[name] = nameUse{s[name].texts, s[name].beaten + 1}
	}
	return s
}

// Signatures returns the names that the texts use as their signatures, the most frequent first.
func Signatures(texts []string) (names []string) {
	uses := newSigning(texts)
	for name, use := range uses {
		if name != "" && use.isSignature() {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(uses[b].texts-uses[a].texts, strings.Compare(a, b)) })
	return names
}

// prefersLast chooses between two names at the ends of one text. A sender's signature is in
// more texts than any of its labels. A name that continues a sentence is a value.
func (s signing) prefersLast(first, last, beforeLast string) bool {
	if a, b := labelEnding.MatchString(first), labelEnding.MatchString(last); a != b {
		return a
	}
	c, _ := utf8.DecodeLastRuneInString(beforeLast)
	order := cmp.Compare(s[last].texts, s[first].texts)
	return order > 0 || order == 0 && !isHan(c)
}

// cut separates the signature from the rest of a text. Like a node, it removes signatures from
// both ends and returns the first. So a name must be a signature in all texts or in none.
func (s signing) cut(text string) (signature, body string) {
	body = trimText(text)
	for _, cutName := range [...]func(string) (string, string){cutFirst, cutLast} {
		name, rest := cutName(body)
		// A name that is not in the sample is a signature only if the text has no other.
		if use, seen := s[name]; name != "" && (use.isSignature() || !seen && signature == "") {
			signature, body = cmp.Or(signature, name), rest
		}
	}
	return signature, body
}

func trimText(text string) string { return strings.TrimSpace(strings.TrimPrefix(text, "\uFEFF")) }

// cutFirst removes a possible signature from the start of a text.
func cutFirst(text string) (name, rest string) {
	for _, pair := range signatureBrackets {
		if inside, ok := strings.CutPrefix(text, pair[0]); ok {
			if name, rest, ok := strings.Cut(inside, pair[1]); ok && isSignature(strings.TrimSpace(name)) {
				return strings.TrimSpace(name), strings.TrimSpace(rest)
			}
		}
	}
	return "", text
}

// cutLast removes a possible signature from the end of a text, or from before a final opt-out
// notice.
func cutLast(text string) (name, rest string) {
	for _, pair := range signatureBrackets {
		if !strings.Contains(text, pair[0]) { // This is much faster than LastIndex.
			continue
		}
		at := strings.LastIndex(text, pair[0])
		if at <= 0 {
			continue
		}
		name, after, ok := strings.Cut(text[at+len(pair[0]):], pair[1])
		if name, after = strings.TrimSpace(name), strings.TrimLeft(after, "。."); !ok || !isSignature(name) {
			continue
		}
		if before, optOut := cutOptOut(after); after == "" || optOut && strings.TrimSpace(before) == "" {
			return name, strings.TrimSpace(text[:at] + after)
		}
	}
	return "", text
}

const labelWords = `通知|提醒|提示|进度|公告|告警|报警|预警|警告|活动|福利|快讯|账单|消息|验证码|成功|失败|确认|更新|优惠|特惠`

var (
	labelEnding = regexp.MustCompile(`(` + labelWords + `)$`)
	// plainLabel matches words in brackets that name no sender, such as 温馨提示.
	plainLabel = regexp.MustCompile(`^(` + labelWords + `|温馨|友情|重要|紧急|系统|安全|服务|售后|订单|物流|发货|退款|支付|缴费|预约|会员|限时)+$|^请勿|[，,。！!]`)
)

// isSignature reports whether a string found in brackets looks like a sender name. Brackets can
// also contain a label, a warning or a one-time code.
func isSignature(name string) bool {
	n := utf8.RuneCountInString(name)
	isCode := n == len(name) && strings.ContainsFunc(name, isDigit)
	if n < 2 || n > 20 || isCode || !utf8.ValidString(name) || strings.ContainsAny(name, "【】\n") || plainLabel.MatchString(name) {
		return false
	}
	_, _, optOut := template.FindOptOut(name)
	return !optOut
}
