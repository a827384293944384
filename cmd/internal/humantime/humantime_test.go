package humantime

import (
	"testing"
	"time"
)

func TestParseEnd(t *testing.T) {
	now := time.Date(2026, 1, 4, 18, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"2026-01-31": "2026-02-01", "2026/1/31": "2026-02-01", "20260131": "2026-02-01", "2026-12": "2027-01-01",
		"昨天": "today", "2026-01-31 00:00": "2026-01-31", "30m": "30m", "": "",
	} {
		got, err := ParseEnd(text, now)
		if end, _ := Parse(want, now); err != nil || !got.Equal(end) {
			t.Errorf("ParseEnd(%q) = %v, %v; want %v", text, got, err, end)
		}
	}
}

func TestParse(t *testing.T) {
	// Parse works in China time (UTC+8). There, "now" is 02:00 on 5 January.
	now := time.Date(2026, 1, 4, 18, 0, 0, 0, time.UTC)
	for text, want := range map[string]string{
		"":                          "0001-01-01 00:00:00",
		"now":                       "2026-01-04 18:00:00",
		"30m":                       "2026-01-04 17:30:00",
		"2d ago":                    "2026-01-02 18:00:00",
		"昨天9:30":                    "2026-01-04 01:30:00",
		"Today":                     "2026-01-04 16:00:00",
		"yesterday":                 "2026-01-03 16:00:00",
		"yesterday  9:30":           "2026-01-04 01:30:00",
		"１０：００":                     "2026-01-05 02:00:00",
		"2026-01":                   "2025-12-31 16:00:00",
		"2026/1/5":                  "2026-01-04 16:00:00",
		"2026-01-05 09:40:51.002":   "2026-01-05 01:40:51",
		"2026-01-05T09:40:51Z":      "2026-01-05 09:40:51",
		"2026-01-05T09:40:51-02:00": "2026-01-05 11:40:51",
	} {
		got, err := Parse(text, now)
		if err != nil || got.UTC().Format(time.DateTime) != want {
			t.Errorf("Parse(%q) = %v, %v; want %s UTC", text, got.UTC(), err, want)
		}
	}
	for _, text := range []string{" ", "-5m", "25:00", "2026-02-30", "10", "d", "soon", "01/05/2026", "99999999d"} {
		if got, err := Parse(text, now); err == nil {
			t.Errorf("Parse(%q) = %v, want an error", text, got)
		}
	}
}
