package wording

import (
	"fmt"
	"regexp"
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

// IsMaskedPhone reports whether a phone filter has wildcards, so that it can match several numbers.
func IsMaskedPhone(filter string) bool { return strings.ContainsAny(filter, "*xX×•●") }
