package console

import (
	"testing"

	"smppbridge/bridge/refusal"
	"smppbridge/store/journal"
)

func TestEachRefusalHasWords(t *testing.T) {
	words, err := readWords()
	if err != nil {
		t.Fatal(err)
	}
	for _, reason := range refusal.All() {
		if pair := words["refusal."+reason.Name]; pair[0] == "" || pair[1] == "" {
			t.Errorf("translations of the refusal %s = %q, want English and Chinese", reason.Name, pair)
		}
	}
}

func TestShareCurveOmitsIntervalsWithoutResults(t *testing.T) {
	got := shareCurve([]journal.Sums{{Ended: 4, Delivered: 4}, {Ended: 4, Delivered: 1}, {Accepted: 3}, {Ended: 1}})
	if want := "M0 0.0h1V75.0h1M3 100.0h1"; got != want {
		t.Errorf("SVG path = %q, want %q", got, want)
	}
}
