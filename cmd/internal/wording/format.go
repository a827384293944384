package wording

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
	"smppbridge/configs/textfile"
)

// FormatNumber formats an integer of any type with thousands separators: 19806 becomes
// "19,806".
func FormatNumber(n any) string {
	s := fmt.Sprintf("%d", n)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// FormatClock returns a text such as "10:05:12".
func FormatClock(t time.Time) string { return FormatTime(t, time.TimeOnly) }

// FormatDateTime returns a text such as "01-05 10:05:12".
func FormatDateTime(t time.Time) string { return FormatTime(t, "01-02 15:04:05") }

// FormatTime formats a time in UTC+8. It returns a dash for the zero time.
func FormatTime(t time.Time, layout string) string {
	if t.IsZero() {
		return "–"
	}
	return t.In(configs.ChinaTime).Format(layout)
}

// Duration returns a rounded text such as "56 seconds".
func (l *Language) Duration(d time.Duration) string {
	unit, key := 24*time.Hour, "duration.days"
	switch d = max(d, 0); {
	case d < time.Second:
		unit, key = time.Millisecond, "duration.milliseconds"
	case d < 2*time.Minute:
		unit, key = time.Second, "duration.seconds"
	case d < 2*time.Hour:
		unit, key = time.Minute, "duration.minutes"
	case d < 4*24*time.Hour:
		unit, key = time.Hour, "duration.hours"
	}
	return l.Text(key, int64(d.Round(unit)/unit))
}

// ShortDuration returns a text such as "48.6 s" or "12 minutes".
func (l *Language) ShortDuration(d time.Duration) string {
	if d >= 2*time.Minute {
		return l.Duration(d)
	}
	return l.Text("messages.seconds", fmt.Sprintf("%.1f", d.Seconds()))
}

// ClockOnDay formats t as a time of day. It adds the date unless t is on the given day.
func ClockOnDay(t, day time.Time) string {
	if journal.DayOf(t) != journal.DayOf(day) {
		return FormatDateTime(t)
	}
	return FormatClock(t)
}

// MinuteOnDay is like ClockOnDay, without the seconds.
func MinuteOnDay(t, day time.Time) string {
	if journal.DayOf(t) != journal.DayOf(day) {
		return FormatTime(t, "01-02 15:04")
	}
	return FormatTime(t, "15:04")
}

// lastFourDigits matches the end of a phone number, as a masked number shows it.
var lastFourDigits = regexp.MustCompile(`^\d{4}$`)

// MaskLastDigits converts the last four digits of a phone number to a value for
// journal.Filter.Phone. For any other input, ok is false.
func MaskLastDigits(input string) (masked string, ok bool) {
	digits := strings.TrimSpace(textfile.Fold(input))
	return "*" + digits, lastFourDigits.MatchString(digits)
}

// numberShapes has the forms of a phone number among words, the most certain first: a mobile or
// international number, any long number, and the last four digits.
var numberShapes = []*regexp.Regexp{
	regexp.MustCompile(`(?:\+|\b)(?:(?:00)?86[ -]?)?1[3-9]\d[ -]?(?:\d{4}|\*{3,4})[ -]?\d{4}\b|\+\d[\d ()-]{5,}\d`),
	regexp.MustCompile(`\d{7,}`),
	regexp.MustCompile(`\b\d{4}\b`),
}

var asciiLetters = regexp.MustCompile(`[A-Za-z_]+`)

// NumberIn returns the one phone number that stands among words, as in "手机:13912347001" or "尾号7001".
// It returns "" if the text is a bare number, or has none or several. Apply textfile.Fold first.
func NumberIn(text string) string {
	if _, notPhone := journal.PhoneCondition(text); notPhone == nil {
		return ""
	}
	shapes := numberShapes
	if MayBeID(text) { // Most ids have some digits.
		shapes = shapes[:1]
	}
	text = asciiLetters.ReplaceAllString(text, ",")
	for _, shape := range shapes {
		switch found := slices.Compact(shape.FindAllString(text, -1)); {
		case len(found) == 1:
			return found[0]
		case len(found) > 1:
			return ""
		}
	}
	return ""
}

// MayBeID reports whether a text can be a ref or another id of a message. These are single ASCII words.
func MayBeID(text string) bool {
	return !strings.ContainsFunc(text, func(c rune) bool { return c <= ' ' || c > '~' })
}

// IsMaskedPhone reports whether a phone filter has wildcards, so that it can match several numbers.
func IsMaskedPhone(filter string) bool { return strings.ContainsAny(filter, "*xX×•●") }
