package configs

import (
	"testing"
	"time"
)

// Hours.Wait returns the time until sending is allowed. The allowed hours are in UTC+8 and may
// span midnight.
func TestHours(t *testing.T) {
	at := func(clock string) time.Time {
		when, err := time.Parse(time.RFC3339, "2026-11-21T"+clock+"+08:00")
		if err != nil {
			t.Fatal(err)
		}
		return when.UTC()
	}
	for _, tt := range []struct {
		hours, now string
		want       time.Duration
	}{
		{"", "03:00:00", 0},
		{"08:00-21:00", "07:59:59", time.Second},
		{"08:00-21:00", "08:00:00", 0},
		{"08:00-21:00", "20:59:59", 0},
		{"08:00-21:00", "21:00:00", 11 * time.Hour},
		{"08:00-24:00", "23:59:59", 0},
		{"08:00-24:00", "00:00:00", 8 * time.Hour},
		{"00:00-06:30", "00:00:00", 0},
		{"00:00-06:30", "06:30:00", 17*time.Hour + 30*time.Minute},
		{"22:00-06:00", "23:00:00", 0},
		{"22:00-06:00", "05:59:59", 0},
		{"22:00-06:00", "06:00:00", 16 * time.Hour},
		{"22:00-06:00", "21:59:00", time.Minute},
	} {
		h, err := ParseHours(tt.hours)
		if err != nil {
			t.Errorf("%q: %v", tt.hours, err)
		} else if got := h.Wait(at(tt.now)); got != tt.want {
			t.Errorf("hours %q: Wait(%s) = %v, want %v", tt.hours, tt.now, got, tt.want)
		}
	}
}

func TestFirstPause(t *testing.T) {
	midnight := time.Date(2026, 3, 1, 0, 0, 0, 0, time.FixedZone("", 8*3600))
	for _, tt := range []struct {
		hours                 string
		start, validity, want time.Duration // in hours
	}{
		{"", 3, 48, 0}, {"00:00-24:00", 3, 48, 0},
		{"08:00-20:00", 8, 12, 0}, {"08:00-20:00", 9, 12, 12}, {"08:00-20:00", 20, 1, 12}, {"08:00-20:00", 7, 72, 1},
		{"22:00-06:00", 23, 7, 0}, {"22:00-06:00", 23, 8, 16}, {"22:00-06:00", 12, 1, 10},
		{"08:00-24:00", 22, 1, 0}, {"08:00-24:00", 22, 3, 8}, {"00:00-06:00", 0, 6, 0}, {"00:00-06:00", 5, 2, 18},
	} {
		h, err := ParseHours(tt.hours)
		if got := h.FirstPause(midnight.Add(tt.start*time.Hour), tt.validity*time.Hour); err != nil || got != tt.want*time.Hour {
			t.Errorf("hours %q: FirstPause(%d:00, %d h) = %v, error = %v; want %d h", tt.hours, tt.start, tt.validity, got, err, tt.want)
		}
	}
}
