package refusal

import (
	"testing"
	"time"
)

func TestTallyCoversOneDay(t *testing.T) {
	var tally Tally
	now := time.Date(2026, 1, 5, 9, 30, 0, 0, time.UTC)
	for range 60 {
		now = now.Add(time.Hour)
		tally.Add(Event{Account: "shop", At: now})
	}
	for later, want := range map[time.Duration]int{0: 24, 20 * time.Hour: 4} {
		if got := tally.Totals("shop", now.Add(later)); len(got) != 1 || got[0].Count != want {
			t.Errorf("totals after %v = %v, want a count of %d", later, got, want)
		}
	}
	if tally.Prune(now.Add(25 * time.Hour)); len(tally.series) != 0 {
		t.Errorf("%d series remain after a day, want none", len(tally.series))
	}
}
