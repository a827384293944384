package infer

import (
	"regexp"
	"slices"
	"strings"

	"smppbridge/bridge/template"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs/i18n"
)

// A proposal is a draft, or a wording that cannot be a template.
type proposal struct {
	draft    *drafts.Draft
	texts    int
	unusable error // the reason, or nil for a usable draft
}

var errCatchAll = i18n.Errorf("the variables hold most of the wording")

// propose groups similar texts and returns the proposals for each group of at least needed
// texts.
func propose(texts []string, needed int) (list []proposal) {
	for _, c := range mineByClass(texts) {
		if countTexts(c.entries) < needed {
			break
		}
		list = append(list, c.propose(needed)...)
	}
	return list
}

// mineByClass never puts a text with an opt-out notice into a cluster with other texts. It
// leaves out a final notice, which would make all promotions look similar.
func mineByClass(texts []string) []cluster {
	var plain, ended, other []string
	separator := map[string]string{} // the punctuation between a text and its final notice
	for _, text := range texts {
		_, _, optOut := template.FindOptOut(text)
		if optOut {
			code := template.DoubtfulCode.In(text)
			optOut = !code
		}
		if !optOut {
			plain = append(plain, text)
		} else if before, found := cutOptOut(text); found {
			text = strings.TrimRight(before, drafts.Separators)
			ended, separator[text] = append(ended, text), before[len(text):]
		} else {
			other = append(other, text)
		}
	}
	clusters := mine(plain)
	for _, c := range mine(ended) {
		c.optOut, c.ending = true, separator[c.entries[0].texts[0]]+drafts.OptOut
		clusters = append(clusters, c)
	}
	for _, c := range mine(other) {
		c.optOut = true
		clusters = append(clusters, c)
	}
	sortBySize(clusters)
	return clusters
}

// propose returns one proposal for the cluster, or several if it has several wordings.
func (c cluster) propose(needed int) (list []proposal) {
	l := newLayout(c)
	if versions := l.versions(needed); versions != nil {
		for _, version := range versions {
			p := c.judge(version)
			if len(versions) > 1 {
				p.draft.Note("is one of %d versions, because the class otp allows one variable: "+
					"a wording without the differing part needs only one template", len(versions))
			}
			list = append(list, p)
		}
		return list
	}
	if groups := c.byWordsAtCode(); len(groups) > 1 {
		for _, texts := range groups {
			list = append(list, propose(texts, needed)...)
		}
		return list
	}
	finished := l.finish(c.optOut)
	whole := c.judge(finished)
	if whole.unusable == errCatchAll && !l.hasNames() {
		for _, e := range c.entries {
			if part := c; len(e.texts) >= needed {
				part.pattern, part.entries = e.tokens, []*entry{e}
				list = append(list, part.propose(needed)...)
				whole.texts -= len(e.texts)
			}
		}
	}
	if whole.texts >= needed && !c.damaged {
		list = append(list, c.splitLong(finished, &whole, needed)...)
	}
	if whole.texts >= needed {
		list = append(list, whole)
	}
	return list
}

// byWordsAtCode groups the texts by the token next to their one-time code, if a gap touches the
// code. Otherwise 是 or a colon would become part of the code's variable.
func (c cluster) byWordsAtCode() (groups [][]string) {
	at := slices.Index(c.pattern, oneTimeCode)
	for _, side := range [...]int{-1, 1} {
		if at < 0 || at+side < 0 || at+side == len(c.pattern) || c.pattern[at+side] != gap {
			continue
		}
		index := map[token]int{}
		groups = nil
		for _, e := range c.entries {
			next := e.tokens[slices.Index(e.tokens, oneTimeCode)+side]
			if _, ok := index[next]; !ok {
				index[next], groups = len(groups), append(groups, nil)
			}
			groups[index[next]] = append(groups[index[next]], e.texts...)
		}
		if len(groups) > 1 {
			break
		}
	}
	return groups
}

// judge makes the draft of a layout, with variables for its calendar words if enough fixed text
// remains. Weekdays come first, so each step has the draft that some release has made.
func (c cluster) judge(l layout) proposal {
	best := c.judgeAsIs(l)
	for _, weekdays := range [...]bool{true, false} {
		if best.unusable != nil {
			break
		}
		freed, found := l.freeCalendar(weekdays)
		if !found {
			continue
		}
		if p := c.judgeAsIs(freed); p.unusable == nil {
			p.draft.Former = append([]*drafts.Draft{best.draft}, best.draft.Former...)
			l, best = freed, p
		}
	}
	return best
}

// judgeAsIs makes the draft of a layout, and decides whether it can be a template.
func (c cluster) judgeAsIs(l layout) proposal {
	p := proposal{draft: c.draft(l), texts: l.texts}
	fixed, variable, open := l.wording(p.draft)
	lostCode := l.codeSlot() < 0 && slices.Contains(c.pattern, oneTimeCode) // it was joined with its neighbour
	switch {
	case c.damaged:
		p.unusable = i18n.Errorf("truncated, or a value is empty")
	case variable > 2*fixed, variable > 1.25*fixed && fixed < 10, open && fixed < 6, lostCode && slices.Contains(c.pattern, gap):
		p.unusable = errCatchAll
	default:
		p.unusable = c.whyUnusable(p.draft, fixed)
	}
	if variable > fixed {
		p.draft.Note("has more words in its variables than in its fixed text: it may stand for several templates")
	}
	if lostCode {
		p.draft.Note("has a one-time code next to another value, so it is a notice, which can be sent late or twice")
	}
	return p
}

// formalWord matches words that are typical of a company's messages.
var formalWord = regexp.MustCompile(`(?i)您|尊敬|成功|失败|通知|提醒|告警|码|\b(your|dear|code)\b`)

// whyUnusable explains why d, with the given amount of fixed text, cannot be a template. It
// returns nil for a usable draft.
//
// A short phrase can be frequent even in messages that people type. A short draft is therefore
// accepted only if it looks machine-generated. Signs of that are numbers, times, formal words
// and punctuation.
func (c cluster) whyUnusable(d *drafts.Draft, letters float32) error {
	withNumbers := slices.DeleteFunc(slices.Clone(c.entries), func(e *entry) bool { return !slices.ContainsFunc(e.tokens, token.isPlaceholder) })
	var needed float32 = 12
	switch {
	case 2*countTexts(withNumbers) > countTexts(c.entries):
		needed = 2
	case formalWord.MatchString(d.Text), c.optOut:
		needed = 4
	case strings.HasSuffix(d.Text, "。") && len(d.Variables) > 0 && len(c.entries) >= minEvidence:
		needed = 5
	case slices.ContainsFunc(c.pattern, token.endsClause) && len(d.Variables) > 0:
		needed = 9
	}
	if letters < needed || 8*letters < c.entries[0].tokens.letters() {
		return i18n.Errorf("too little fixed text")
	}
	m, err := newMatcher([]*drafts.Draft{d})
	if err != nil || len(d.ForClients().UsedVariables()) != len(d.Variables) {
		return i18n.Errorf("too many variables, or ${ in the texts")
	}
	matches := func(text string) bool { return m.match(text+c.ending) != nil }
	if !slices.ContainsFunc(c.entries, func(e *entry) bool { return slices.ContainsFunc(e.texts, matches) }) {
		return i18n.Errorf("the values are too long or have refused characters")
	}
	return nil
}
