package billing

import (
	"testing"
	"time"
)

func TestMonthEndsAtMidnightInChina(t *testing.T) {
	midnight := time.Date(2026, 12, 31, 16, 0, 0, 0, time.UTC)
	for at, want := range map[time.Time]period{midnight.Add(-time.Millisecond): 20261231, midnight: 20270101} {
		if day, month := periodsAt(at); day != want || month != want/100 {
			t.Errorf("periodsAt(%v) = %d, %d, want %d, %d", at, day, month, want, want/100)
		}
	}
}

func TestTotalsAreBoundedAndSurviveAClockJump(t *testing.T) {
	got := totals{}
	for day := period(20260101); day <= 20260120; day++ {
		got.add(day, 1)
		got.add(202601, 1)
	}
	got.add(20360101, 1)
	got.add(203601, 1)
	got.add(20260121, 1)
	if got[20260120] != 1 || got[20360101] != 0 || got[202601] != 20 || len(got) != 5 {
		t.Errorf("totals = %d, want 3 days and 2 months, including 20260120:1 and 202601:20", got)
	}
}
