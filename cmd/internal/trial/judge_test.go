package trial

import (
	"testing"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

func TestJudge(t *testing.T) {
	for _, tc := range []struct {
		failures, results, usualPercent int64
		afterEnd                        time.Duration
		incomplete                      string
		want                            verdict
	}{
		{9, 9, 0, -1, "", running},
		{10, 10, 0, -1, "", undone},
		{10, 200, 0, -1, "", running},
		{10, 199, 0, -1, "", undone},
		{20, 100, 10, 0, "", passed},
		{21, 100, 10, 0, "", undone},
		{0, 49, 0, 0, "", undone},
		{9, 50, 0, 0, "", passed},
		{0, 50, 0, 0, "a gap", running},
		{0, 50, 0, journalWait, "a gap", undone},
	} {
		trial := adminapi.Trial{
			Until: time.Unix(1e9, 0), Incomplete: tc.incomplete,
			Current: adminapi.TrialResults{Failures: tc.failures, Results: tc.results},
			Usual:   adminapi.TrialResults{Failures: tc.usualPercent, Results: 100},
		}
		if got, _ := judge(&trial, trial.Until.Add(tc.afterEnd)); got != tc.want {
			t.Errorf("unexpected verdict %s in the case %+v", got, tc)
		}
	}
}
