package calendar

import "regexp"

const (
	dayNumber   = `[一二三四五六日天]`
	weekdayForm = `((周|星期|礼拜)` + dayNumber + `|\b((Mon|Tues|Wednes|Thurs|Fri|Satur|Sun)day|Mon|Tues?|Wed|Thu|Thurs?|Fri|Sat|Sun)\b)`
	dayJoiner   = ` ?([-~～—－–至到、/和及与或&]|to|through|and|or)? ?`
)

var (
	weekday    = regexp.MustCompile(`^` + weekdayForm + `$`)
	anyWeekday = regexp.MustCompile(weekdayForm)
	// endsInDate matches the text before a weekday that belongs to a date.
	endsInDate = regexp.MustCompile(DateForm + `([ T]?` + ClockForm + `)?[ (（]*$`)
	// These match the text around a weekday that is no date. It is a part of opening hours
	// (周一至周五, 每周三, 周一闭馆), of a name (Black Friday), or of other words (两周一次).
	noDateBefore = regexp.MustCompile(`(` + weekdayForm + dayJoiner + `|[每逢]个?|[一两]|黑色|(?i:every|each|closed|closed on|black|cyber) )$`)
	noDateAfter  = regexp.MustCompile(`^(` + dayJoiner + weekdayForm + `|[-~～—至到、/]?` + dayNumber + `($|[^点时楼号诊年层早])|` +
		`[次共均]|不营业|闭馆|休息|公休|除外|[及和、](法定)?节假日)`)
	// moreHours matches opening hours that a further weekday continues: 每周二上午、周四下午.
	moreHours = regexp.MustCompile(`([每逢]|` + weekdayForm + dayJoiner + `)` + weekdayForm + `([-~～\d:：点至到上下午全天、，, ]|` + weekdayForm + `)+$`)
	// otherWord matches common words and names that begin like a weekday.
	otherWord = regexp.MustCompile(`^(周(天|六福|日[程志常报]|[三四]维|一[般直定起])|Sun\b)`)
)

// MayHaveWeekday is false if [Find] finds no weekday in a text. It is much faster.
func MayHaveWeekday(text string) bool { return anyWeekday.MatchString(text) }

// namesNoDay reports whether a weekday belongs to opening hours or to another word.
func namesNoDay(before, day, after string) bool {
	isHours := noDateBefore.MatchString(before) || noDateAfter.MatchString(after) || moreHours.MatchString(before)
	return isHours || otherWord.MatchString(day+after) && !endsWord.MatchString(after)
}
