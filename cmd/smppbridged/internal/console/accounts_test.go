package console

import (
	"testing"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/observe/refusal"
	"smppbridge/cmd/internal/wording"
)

func TestEachRefusalHasWords(t *testing.T) {
	for _, reason := range refusal.All() {
		if key := "refusal." + reason.Name; english.Word(key, "") == "" || wording.Languages()["zh"].Word(key, "") == "" {
			t.Errorf("the refusal %s lacks its English or Chinese text", reason.Name)
		}
	}
}

func TestShareCurveOmitsIntervalsWithoutResults(t *testing.T) {
	got := shareCurve([]journal.Sums{{Ended: 4, Delivered: 4}, {Ended: 4, Delivered: 1}, {Accepted: 3}, {Ended: 1}})
	if want := "M0 0.0h1V75.0h1M3 100.0h1"; got != want {
		t.Errorf("SVG path = %q, want %q", got, want)
	}
}
