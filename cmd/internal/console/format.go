package console

import (
	"fmt"
	"html/template"
	"net/url"
	"time"

	"smppbridge/configs"
)

// chinaTime is the time zone of all pages.
var chinaTime = configs.ChinaTime

func (l *language) templateFuncs() template.FuncMap {
	return template.FuncMap{
		"t":        l.t,
		"word":     l.word,
		"duration": l.duration,
		"number":   formatNumber,
		"percent":  formatPercent,
		"clock":    formatClock,
		"dateTime": formatDateTime,
		"segment":  url.PathEscape, // escapes a name for use in a URL path

		"stateText":          l.stateText,
		"detail":             l.detail,
		"refusalSentence":    l.refusalSentence,
		"refusalDetail":      l.refusalDetail,
		"refusalNextStep":    l.refusalNextStep,
		"refusalForCustomer": l.refusalForCustomer,
	}
}

// formatNumber formats an integer of any type with thousands separators: 19806 becomes
// "19,806".
func formatNumber(n any) string {
	s := fmt.Sprintf("%d", n)
	for i := len(s) - 3; i > 0 && s[i-1] != '-'; i -= 3 {
		s = s[:i] + "," + s[i:]
	}
	return s
}

// formatPercent formats a percentage with one decimal: 97.24 becomes "97.2%".
func formatPercent(percent float64) string { return fmt.Sprintf("%.1f%%", percent) }

// formatClock returns a text such as "10:05:12".
func formatClock(t time.Time) string { return formatTime(t, time.TimeOnly) }

// formatDateTime returns a text such as "01-05 10:05:12".
func formatDateTime(t time.Time) string { return formatTime(t, "01-02 15:04:05") }

// formatTime formats a time in UTC+8. It returns a dash for the zero time.
func formatTime(t time.Time, layout string) string {
	if t.IsZero() {
		return "–"
	}
	return t.In(chinaTime).Format(layout)
}

// duration returns a rounded text such as "56 seconds".
func (l *language) duration(d time.Duration) string {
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
	return l.t(key, int64(d.Round(unit)/unit))
}
