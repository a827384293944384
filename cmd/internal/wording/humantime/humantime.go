// Package humantime parses times entered by operators. The default time zone is UTC+8, as in
// the message journal and in Alibaba Cloud's bills.
package humantime

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	"smppbridge/configs"
	"smppbridge/configs/i18n"
	"smppbridge/configs/textfile"
)

var chineseWords = strings.NewReplacer("现在", "now", "今天", "today ", "昨天", "yesterday ")

// spellings rewrite other ways to write a date or a time, in this order.
var spellings = []struct {
	pattern *regexp.Regexp
	as      string
}{
	{regexp.MustCompile(`^(\d{4})\.(\d\d?)\.(\d\d?)`), "$1-$2-$3"},
	{regexp.MustCompile(`^(\d{4}) ?年 ?`), "$1-"},
	{regexp.MustCompile(`(\d) ?月 ?(\d\d?) ?[日号]?`), "$1-$2 "},
	{regexp.MustCompile(`(-\d\d?) ?月$`), "$1"},
	{regexp.MustCompile(`(\d)[点时](\d\d)分?$`), "$1:$2"},
	{regexp.MustCompile(`(\d)[点时]$`), "$1:00"},
}

var (
	withoutYear = regexp.MustCompile(`^(\d\d?)-\d\d?(?: |$)`)
	endOfDay    = regexp.MustCompile(` 24:00(?::00)?$`)
)

// Parse reads one of these forms. It returns the zero time for "".
//
//	now, 30m, 7d, 2h ago                     a duration before now
//	today, yesterday, 2026-01-05, 2026-01    the start of that day or month
//	10:00, yesterday 10:00:30                a time of today, or of the given day
//	2026年1月5日 10点, 2026.1.5 24:00        other spellings
//	01-05 10:00, 1月5日                      that day of the last twelve months
//	2026-01-05T10:00:00Z                     RFC 3339
func Parse(s string, now time.Time) (time.Time, error) {
	t, _, err := parse(s, now)
	return t, err
}

// ParseEnd is like Parse, but a day or a month means its end, which is the start of the next one.
func ParseEnd(s string, now time.Time) (time.Time, error) {
	t, layout, err := parse(s, now)
	switch layout {
	case monthLayout:
		return t.AddDate(0, 1, 0), nil
	case dayLayout, compactDayLayout:
		return t.AddDate(0, 0, 1), nil
	}
	return t, err
}

const (
	monthLayout      = "2006-1"
	dayLayout        = "2006-1-2"
	compactDayLayout = "20060102"
)

// parse also returns the layout that s has, or "" for a duration.
func parse(s string, now time.Time) (_ time.Time, layout string, _ error) {
	if s == "" {
		return time.Time{}, "", nil
	}
	text := tidy(chineseWords.Replace(textfile.Fold(s)))
	for _, spelling := range spellings {
		text = tidy(spelling.pattern.ReplaceAllString(text, spelling.as))
	}
	if ago, ok := parseAgo(strings.ToLower(text)); ok {
		return now.Add(-ago), "", nil
	}
	text = withDate(strings.ToUpper(text), now.In(configs.ChinaTime))
	text = strings.NewReplacer("/", "-", "T", " ").Replace(text)
	var days int
	if endOfDay.MatchString(text) {
		text = endOfDay.ReplaceAllString(text, " 00:00")
		days = 1
	}
	for _, layout := range []string{
		monthLayout, dayLayout, compactDayLayout, "2006-1-2 15:04", "2006-1-2 15:04:05",
		"2006-1-2 15:04Z07:00", "2006-1-2 15:04:05Z07:00", "2006-1-2 15:04:05Z0700", "2006-1-2 15:04:05 Z0700",
	} {
		if t, err := time.ParseInLocation(layout, text, configs.ChinaTime); err == nil {
			return t.AddDate(0, 0, days), layout, nil
		}
	}
	return time.Time{}, "", i18n.Errorf("%q is neither a time such as today, yesterday, 10:00, 2026-11-21 or "+
		"2026-11-21T20:15:00+08:00 nor a duration such as 30m or 7d", s)
}

func tidy(s string) string { return strings.Join(strings.Fields(s), " ") }

func parseAgo(s string) (time.Duration, bool) {
	s = strings.TrimSuffix(s, " ago")
	if s == "now" {
		return 0, true
	}
	return Duration(s)
}

// Duration reads a duration such as 30m or 7d. It returns false if s is invalid or negative.
func Duration(s string) (time.Duration, bool) {
	if days, ok := strings.CutSuffix(s, "d"); ok {
		n, err := strconv.ParseUint(days, 10, 16)
		return time.Duration(n) * 24 * time.Hour, err == nil
	}
	d, err := time.ParseDuration(s)
	return d, err == nil && d >= 0
}

// withDate replaces "TODAY" or "YESTERDAY" with the date. A bare time such as "10:00" gets
// today's date, and a date without a year is in this month or an earlier one.
func withDate(s string, now time.Time) string {
	if rest, ok := strings.CutPrefix(s, "YESTERDAY"); ok {
		return now.AddDate(0, 0, -1).Format(time.DateOnly) + rest
	}
	if rest, ok := strings.CutPrefix(s, "TODAY"); ok {
		return now.Format(time.DateOnly) + rest
	}
	if m := withoutYear.FindStringSubmatch(s); m != nil {
		month, _ := strconv.Atoi(m[1]) // The pattern allows only digits.
		year := now.Year()
		if month > int(now.Month()) {
			year--
		}
		return fmt.Sprint(year, "-", s)
	}
	if colon := strings.IndexByte(s, ':'); colon == 1 || colon == 2 {
		return now.Format(time.DateOnly) + " " + s
	}
	return s
}
