package findcmd

import (
	"testing"
	"time"

	"smppbridge/bridge/feature/catalog"
)

func TestReconcileAcceptsNamedDays(t *testing.T) {
	now := time.Date(2025, 12, 31, 17, 0, 0, 0, time.UTC)
	for day, want := range map[string]string{"today": "2026-01-01", "yesterday": "2025-12-31", "20251120": "20251120"} {
		if got := dateOf(day, now); got != want {
			t.Errorf("dateOf(%s) = %s, want %s", day, got, want)
		}
	}
}

func TestLengthOfShift(t *testing.T) {
	for _, tt := range []struct {
		accounts    string // a letter for each day
		differences []int64
		want        int
	}{
		{"aaa", []int64{-5, 5, 1}, 2},
		{"aaa", []int64{-5, -2, 7}, 3}, // a batch on each evening
		{"aa", []int64{5, -5}, 0},
		{"aa", []int64{-5, 4}, 0},
		{"aaa", []int64{-5, 6, -1}, 0},
		{"aaa", []int64{-5, 0, 5}, 0},
		{"aa", []int64{0, 0}, 0},
		{"ab", []int64{-5, 5}, 0},
	} {
		var days []catalog.Reconciled
		for i, n := range tt.differences {
			all := catalog.KindCount{Ours: catalog.Counts{Segments: 10}, Theirs: catalog.Counts{Sent: 10 + n}}
			days = append(days, catalog.Reconciled{Account: tt.accounts[i : i+1], Kinds: []catalog.KindCount{all}})
		}
		if got := lengthOfShift(days); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}
