package infer

import (
	"regexp"
	"strings"
)

const (
	dayNumber   = `[一二三四五六日天]`
	weekdayForm = `((周|星期|礼拜)` + dayNumber + `|\b((Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day|Mon|Tues?|Wed|Thu|Thurs?|Fri|Sat|Sun)\b)`
	dayJoiner   = ` ?([-~～—－–至到、/和及与或&]|to|through|and|or)? ?`
)

var (
	weekday = regexp.MustCompile(weekdayForm)
	// These match the fixed text around a weekday that is no date. It is a part of opening hours
	// (周一至周五, 每周三, 周一闭馆), of a name (Black Friday), or of other words (两周一次).
	noDateBefore = regexp.MustCompile(`(` + weekdayForm + dayJoiner + `|[每逢]个?|[一两]|黑色|(?i:every|each|closed|closed on|black|cyber) )$`)
	noDateAfter  = regexp.MustCompile(`^(` + dayJoiner + weekdayForm + `|[-~～—至到、/]?` + dayNumber + `($|[^点时楼号诊年层早])|` +
		`[次共均]|不营业|闭馆|休息|公休|除外|[及和、](法定)?节假日)`)
	// moreHours matches opening hours that a further weekday continues: 每周二上午、周四下午.
	moreHours = regexp.MustCompile(`([每逢]|` + weekdayForm + dayJoiner + `)` + weekdayForm + `([-~～\d:：点至到上下午全天、，, ]|` + weekdayForm + `)+$`)
	// otherWord matches common words and names that begin like a weekday.
	otherWord = regexp.MustCompile(`^(周(天|六福|日[程志常报]|[三四]维|一[般直定起])|Sun\b)`)
	// endsWord matches the text after a weekday that is certainly a word of its own.
	endsWord = regexp.MustCompile(`^ ?($|[^\p{Han}A-Z ]|[上中下]午|[早晚前后的]|[之以][前后]|凌晨)`)
)

// freeWeekdays returns a copy of the layout in which each weekday that is a date is a variable. The
// texts of one day all have the same weekday.
func (l layout) freeWeekdays() (_ layout, found bool) {
	for i := len(l.fixed) - 1; i >= 0; i-- {
		text, code := l.fixed[i], l.codeSlot()
		days := weekday.FindAllStringIndex(text, -1)
		for j := len(days) - 1; j >= 0; j-- {
			from, to := days[j][0], days[j][1]
			before, after := text[:from], text[to:]
			followsDate := i > 0 && l.slots[i-1].token == dateTime && strings.Trim(before, " (（") == ""
			isHours := noDateBefore.MatchString(before) || noDateAfter.MatchString(after) || moreHours.MatchString(before)
			// The draft of a code drops each clause with another variable, so it must not guess.
			inWord := (code >= 0 || otherWord.MatchString(text[from:])) && !endsWord.MatchString(after)
			isDate := followsDate || !isHours && !inWord
			// Adjacent variables are joined, and a code that is joined loses its class.
			touchesCode := i > 0 && code == i-1 && strings.TrimSpace(before) == "" || code == i && strings.TrimSpace(after) == ""
			if isDate && !touchesCode {
				l, found = l.withVariable(i, from, to, false), true
				l.slots[i].token = dateTime
			}
		}
	}
	return l.joinAdjacent(), found
}
