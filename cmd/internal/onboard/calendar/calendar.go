// Package calendar finds the calendar words of a text. Such a word names one day, week, month,
// quarter, term or year. An export of one month shows it with one value, but next month's texts have
// another one. So it is never the fixed text of a draft.
//
// Some words look similar, but stay the same in later texts: opening hours (周一至周五), durations
// (三个月, 一月内), recurring times (每周三), and relative times (本月, 上一季度).
package calendar

import (
	"regexp"
	"strings"
)

// These regular expressions match dates and times that have digits.
const (
	ClockForm = `(\d\d?[:：]\d\d([:：]\d\d)?( ?[AaPp][Mm]\b)?|\d\d? ?[AaPp][Mm]\b|\d\d?[点时](\d\d?分(\d\d?秒)?|半)?)`
	DateForm  = `(\d{4}[-/.]\d\d?[-/.]\d\d?|\d\d?/\d\d?/\d{2,4}|(\d{2,4}年)?\d\d?月(\d\d?[日号])?|` +
		`(` + monthName + ` \d\d?(st|nd|rd|th)?|\d\d? ` + monthName + `)\b(,? 20\d\d\b)?)`
)

const (
	monthName    = `(Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)(uary|ruary|ch|il|e|y|ust|tember|ober|ember)?`
	capitalMonth = `(JAN|FEB|MAR|APR|JUN|JUL|AUG|SEP|OCT|NOV|DEC)(UARY|RUARY|CH|IL|E|Y|UST|T|TEMBER|OBER|EMBER)?`
	digit        = `[0-9０-９]`
	numeral      = `[一二三四五六七八九]`
	through      = `[-~～—－–至到、/]`

	number  = `(` + digit + `{1,2}|[二三四五]?十` + numeral + `?|` + numeral + `)`
	numbers = `(` + number + through + `)*` + number
	year    = `((19|20|２０)` + digit + `{2}|二[〇零○0O][〇零○0O一二三四五六七八九]{2})`
	years   = `(` + year + `(` + through + `(` + year + `|\d\d))?)`
	day     = `(` + number + `[日号]|初[一二三四五六七八九十]|廿` + numeral + `)`

	// period is a part of a year. The year can stand before it with two digits.
	period = `(` + digit + `{2}年)?(` + numbers + ` ?月(份|` + day + `)?|[正腊元]月(份|` + day + `)?|[上中下]旬|[上下]半年|` +
		`(第 ?)?` + numbers + ` ?季度|第 ?` + numbers + ` ?(教学周|周|个?星期|学期|季)|[春夏秋冬]季?学期)`
	chineseForm = years + ` ?(年度?|[学财]年度?)([上下]学期|[春夏秋冬]季)?|\d\d(年度|[学财]年)|` + period + `|` + day
	latinForm   = `((20\d\d|FY ?(20)?\d\d)[ -]?)?Q[1-4]([ /]20\d\d)?|FY ?(20)?\d\d|20\d\d[-/.](0?[1-9]|1[0-2])|(0?[1-9]|1[0-2])/20\d\d|` +
		`(` + monthName + `|Sept|` + capitalMonth + `)(,? 20\d\d)?|20\d\d-?W\d\d|(?i:week \d\d?|quarter [1-4]|year 20\d\d|(first|second|third|fourth|1st|2nd|3rd|4th) quarter)`
)

var (
	word = longest(weekdayForm + `|` + DateForm + `|` + chineseForm + `|` + latinForm)

	// A day without its month can be a house number or a duration. datedDay matches the certain ones.
	bareDay  = regexp.MustCompile(`^` + day + `$`)
	datedDay = regexp.MustCompile(`[本当次上下]月‹|(号|十` + numeral + `日)›([之以]前|前($|[^台门厅楼])|起|截止)`)

	// lookalike matches the words that name no point of the calendar. The word stands between ‹ and ›.
	lookalike = regexp.MustCompile(strings.Join([]string{
		`[每逢][年个]?‹\p{Han}`,   // 每一季度, 每年三月
		`每(个?月|个?季度|学期|年)的?‹`, // 每月上旬
		`(有效期|为期|[术产]后|连续|赠送)‹[^第年]*(月|季度)›|‹一月›[之以]?后`, // 术后三月
		`[上下前后这同满统唯]‹一(月|季度)›`,                          // 上一季度, 统一月结
		`‹[^第年]*(月|季度)›(一次|龄)|‹[^第年四五七八九十]*(月|季度)›内`,    // 三月内
		`周›[年岁期]`,                                   // 第十周年
		`(^|[^a-z] |[^ ])‹May›`,                     // May we
		`[0-9０-９]‹[0-9０-９]|[十百千]‹` + numeral,        // the end of a longer number
		`[\w/=.#@-]‹[ -~]+›|‹[ -~]+›([\w/@元]|\.\w)`, // a part of a word, a link or an amount
	}, "|"))

	// certain matches the words that cannot be the start of a name, unlike 周三 or 十月.
	certain = regexp.MustCompile(`\d|[第年份度旬]|学期|月.`)
	// endsWord matches the text after a word that is certainly complete.
	endsWord = regexp.MustCompile(`^ ?($|[^\p{Han}A-Z ]|[上中下]午|[早晚前后的]|[之以][前后]|凌晨)`)
)

func longest(form string) *regexp.Regexp {
	compiled := regexp.MustCompile(form)
	compiled.Longest()
	return compiled
}

// A Word is a calendar word in a text.
type Word struct {
	From, To int // in bytes
	Weekday  bool
	Doubtful bool // it may be the start of a name, as in 十月妈咪
}

// Find returns the calendar words of a text, in their order. Each unit can be a word of its own, so
// 2026年第4季度 has two.
func Find(text string) (words []Word) {
	for _, at := range word.FindAllStringIndex(text, -1) {
		w := Word{From: at[0], To: at[1]}
		before, found, after := text[:w.From], text[w.From:w.To], text[w.To:]
		marked := before + "‹" + found + "›" + after
		w.Weekday = weekday.MatchString(found)
		w.Doubtful = !certain.MatchString(found) && !endsWord.MatchString(after)
		switch {
		case w.Weekday && endsInDate.MatchString(before):
			w.Doubtful = false
		case w.Weekday && namesNoDay(before, found, after):
			continue
		case bareDay.MatchString(found) && !datedDay.MatchString(marked):
			continue
		case !w.Weekday && lookalike.MatchString(marked):
			continue
		}
		words = append(words, w)
	}
	return words
}

var leadingYear = regexp.MustCompile(`^` + year)

// BeginsWithYear reports whether a value can be a year or a period, such as 202612.
func BeginsWithYear(value string) bool { return leadingYear.MatchString(value) }

var changing = regexp.MustCompile(monthName + `|` + digit + `|` + numeral + `|[十〇零○廿初正腊上中下春夏秋冬]`)

// Changes reports whether a part of a calendar word has more than units, such as 第 and 季度.
func Changes(part string) bool { return changing.MatchString(part) }
