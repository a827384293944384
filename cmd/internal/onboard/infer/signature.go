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

// A Signing tells SMS signatures (sender names) from other words in brackets. The zero value
// judges each text by itself.
type Signing struct {
	listed map[string]bool    // the site's signatures
	former map[string]bool    // the listed signatures that the site has replaced
	uses   map[string]nameUse // the other names at the start or the end of a text
	labels map[string]bool    // the result of findLabels
}

// A nameUse counts the texts with a name, and those of them in which another name is the more
// likely signature.
type nameUse struct{ texts, beaten int }

func (u nameUse) isSignature() bool { return 2*u.beaten < u.texts }

// NewSigning learns how the texts use names. listed has the site's signatures, approved or not. If it
// is empty, any name may be a signature, so names that share a wording are not taken for labels.
// former has those of the listed signatures that the site has replaced.
func NewSigning(texts, listed []string, former ...string) (s Signing, err error) {
	s = Signing{listed: map[string]bool{}, former: map[string]bool{}, uses: map[string]nameUse{}}
	for _, name := range listed {
		s.listed[name] = true
	}
	for _, name := range former {
		s.former[name] = true
	}
	s.countUses(texts)
	if len(listed) > 0 && len(s.Unlisted()) > 0 {
		s.labels, err = s.findLabels(texts)
	}
	return s, err
}

func (s Signing) countUses(texts []string) {
	type ends struct{ first, last, beforeLast string }
	var both []ends
	for _, text := range texts {
		signature, body := s.cutListed(trimText(text))
		first, _ := cutFirst(body, isSignature)
		last, before := cutLastUnlessValue(body, isSignature)
		for _, name := range slices.Compact([]string{first, last}) {
			use := s.uses[name]
			use.texts++
			if signature != "" {
				use.beaten++
			}
			s.uses[name] = use
		}
		hasTwoNames := first != "" && last != "" && last != first
		if hasTwoNames && signature == "" {
			both = append(both, ends{first, last, before})
		}
	}
	delete(s.uses, "")
	for _, e := range both {
		name := e.last
		if s.prefersLast(e.first, e.last, e.beforeLast) {
			name = e.first
		}
		s.uses[name] = nameUse{s.uses[name].texts, s.uses[name].beaten + 1}
	}
}

// Unlisted returns the signatures that the texts use but the site lacks, the most frequent first.
func (s Signing) Unlisted() (names []string) {
	for name := range s.uses {
		if s.isUsedAsSignature(name) {
			names = append(names, name)
		}
	}
	slices.SortFunc(names, func(a, b string) int { return cmp.Or(s.uses[b].texts-s.uses[a].texts, strings.Compare(a, b)) })
	return names
}

func (s Signing) isUsedAsSignature(name string) bool {
	return s.uses[name].isSignature() && !s.labels[name]
}

// prefersLast chooses between two names at the ends of one text. A sender's signature is in
// more texts than any of its labels. A name that continues a sentence is a value.
func (s Signing) prefersLast(first, last, beforeLast string) bool {
	if a, b := labelEnding.MatchString(first), labelEnding.MatchString(last); a != b {
		return a
	}
	c, _ := utf8.DecodeLastRuneInString(beforeLast)
	order := cmp.Compare(s.uses[last].texts, s.uses[first].texts)
	return order > 0 || order == 0 && !isHan(c)
}

// cut separates the signature from the rest of a text. A listed signature makes any other name text.
// Otherwise cut removes signatures from both ends and returns the first, as a node will once it has them.
func (s Signing) cut(text string) (signature, body string) {
	signature, body = s.cutListed(trimText(text))
	if signature != "" {
		return signature, body
	}
	accepts := func(name string) bool {
		if _, seen := s.uses[name]; seen {
			return s.isUsedAsSignature(name)
		}
		// A name that is not in the sample is a signature only if the text has no other.
		return signature == "" && isSignature(name)
	}
	signature, body = cutFirst(body, accepts)
	last, body := cutLastUnlessValue(body, accepts)
	return cmp.Or(signature, last), body
}

// cutListed removes the listed signature with which a node would send the text. A second one stays
// in the text, so that it reaches the recipient.
func (s Signing) cutListed(text string) (signature, body string) {
	isListed := func(name string) bool { return s.listedForm(name) != "" }
	first, withoutFirst := cutFirst(text, isListed)
	last, withoutLast := cutLast(text, isListed)
	nodePrefersLast := last != "" && strings.HasSuffix(text, "】") && !strings.HasPrefix(text, "【")
	switch {
	case first != "" && first == last:
		_, body = cutLast(withoutFirst, isListed)
		return s.listedForm(first), body
	case first == "", nodePrefersLast:
		return s.listedForm(last), withoutLast
	}
	return s.listedForm(first), withoutFirst
}

// listedForm returns the site's spelling of a name, or "". Like a node, it tolerates extra white space.
func (s Signing) listedForm(name string) string {
	for _, form := range [...]string{name, strings.Join(strings.Fields(name), "")} {
		if s.listed[form] {
			return form
		}
	}
	return ""
}

// hasBrackets reports whether a text can have a signature.
func hasBrackets(text string) bool {
	return slices.ContainsFunc(signatureBrackets[:], func(pair [2]string) bool { return strings.Contains(text, pair[0]) })
}

func trimText(text string) string { return strings.TrimSpace(strings.TrimPrefix(text, "\uFEFF")) }

// cutFirst removes an accepted name from the start of a text.
func cutFirst(text string, accepts func(name string) bool) (name, rest string) {
	for _, pair := range signatureBrackets {
		if inside, ok := strings.CutPrefix(text, pair[0]); ok {
			if name, rest, ok := strings.Cut(inside, pair[1]); ok && accepts(strings.TrimSpace(name)) {
				return strings.TrimSpace(name), strings.TrimSpace(rest)
			}
		}
	}
	return "", text
}

// cutLast removes an accepted name from the end of a text, or from before a final opt-out
// notice.
func cutLast(text string, accepts func(name string) bool) (name, rest string) {
	for _, pair := range signatureBrackets {
		if !strings.Contains(text, pair[0]) { // This is much faster than LastIndex.
			continue
		}
		at := strings.LastIndex(text, pair[0])
		if at <= 0 {
			continue
		}
		name, after, ok := strings.Cut(text[at+len(pair[0]):], pair[1])
		if name, after = strings.TrimSpace(name), strings.TrimLeft(after, "。."); !ok || !accepts(name) {
			continue
		}
		if before, optOut := cutOptOut(after); after == "" || optOut && strings.TrimSpace(before) == "" {
			return name, strings.TrimSpace(text[:at] + after)
		}
	}
	return "", text
}

// cutLastUnlessValue is like cutLast, but keeps a name that completes a sentence, as in 结果为[阳性].
func cutLastUnlessValue(text string, accepts func(name string) bool) (name, rest string) {
	name, rest = cutLast(text, accepts)
	if name == "" {
		return "", text
	}
	opening := strings.LastIndexAny(text[:strings.LastIndex(text, name)], "【[［")
	previous, _ := utf8.DecodeLastRuneInString(strings.TrimSpace(text[:opening]))
	if strings.ContainsRune(":：为為是", previous) {
		return "", text
	}
	return name, rest
}

const labelWords = `通知|提醒|提示|进度|公告|告警|报警|预警|警告|活动|福利|快讯|账单|消息|验证码|成功|失败|确认|更新|优惠|特惠`

var (
	labelEnding = regexp.MustCompile(`(` + labelWords + `)$`)
	// plainLabel matches words in brackets that name no sender, such as 温馨提示.
	plainLabel = regexp.MustCompile(`^(` + labelWords + `|温馨|友情|重要|紧急|系统|安全|服务|售后|订单|物流|发货|退款|支付|缴费|预约|会员|限时)+$|^请勿|[，,。！!]`)
)

// isSignature reports whether a string found in brackets looks like a sender name.
func isSignature(name string) bool {
	return utf8.RuneCountInString(name) >= 2 && isName(name) && !plainLabel.MatchString(name)
}

// isName reports whether a string found in brackets can be a sender name or a label. Brackets can
// also contain a one-time code or an opt-out notice.
func isName(name string) bool {
	n := utf8.RuneCountInString(name)
	isCode := n == len(name) && strings.ContainsFunc(name, isDigit)
	if n == 0 || n > 20 || isCode || !utf8.ValidString(name) || strings.ContainsAny(name, "【】\n") {
		return false
	}
	_, _, optOut := template.FindOptOut(name)
	return !optOut
}
