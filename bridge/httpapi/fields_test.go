package httpapi

import (
	"testing"
	"time"
)

func TestParseTime(t *testing.T) {
	want := time.Date(2026, 1, 5, 12, 0, 0, 0, time.UTC)
	for _, s := range []string{
		"2026-01-05T20:00:00+08:00", "2026-01-05t12:00:00z", "2026-01-05T20:00+08:00", "2026-01-05T12:00Z", "2026-01-05T20:00:00+0800",
		"2026-01-05 20:00:00.000000+08:00", "2026-01-05T20:00+08:00[Asia/Shanghai]",
	} {
		if got, ok := parseTime(s); !ok || !got.Equal(want) {
			t.Errorf("parseTime(%q) = %v, %v; want %v", s, got, ok, want)
		}
	}
	for _, s := range []string{"", "2026-01-05 20:00:00", "2026-01-05T20:00[Asia/Shanghai]", "1767614400", "2026-01-05T20:00+08:00 tomorrow"} {
		if got, ok := parseTime(s); ok {
			t.Errorf("parseTime(%q) = %v; want an error", s, got)
		}
	}
}
