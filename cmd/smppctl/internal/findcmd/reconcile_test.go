package findcmd

import (
	"testing"
	"time"
)

func TestReconcileAcceptsNamedDays(t *testing.T) {
	now := time.Date(2025, 12, 31, 17, 0, 0, 0, time.UTC)
	for day, want := range map[string]string{"today": "2026-01-01", "yesterday": "2025-12-31", "20251120": "20251120"} {
		if got := dateOf(day, now); got != want {
			t.Errorf("dateOf(%s) = %s, want %s", day, got, want)
		}
	}
}
