package trial

import (
	"fmt"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

const (
	minFailures = 10 // the failure rate is judged only after this many failures
	maxPercent  = 5  // failure rate in percent that is always tolerated
	minResults  = 50 // minimum number of finished messages for a trial to pass

	// journalWait is the maximum extension of a trial. A trial takes its results from the
	// journal (the message history), and is extended while the journal is incomplete.
	journalWait = 5 * time.Minute
)

// A verdict is the state of a trial. A trial tests a policy change on one ESME account. The
// verdict appears in the policy's history.
type verdict string

const (
	running verdict = "running"
	passed  verdict = "passed"
	undone  verdict = "undone"
)

// Limit returns the maximum share of failures that a trial tolerates, in percent.
func Limit(t *adminapi.Trial) float64 { return max(maxPercent, 2*t.Usual.Percent()) }

// judge returns the state of a trial at the given time. If the trial has ended, judge also
// returns the reason.
func judge(t *adminapi.Trial, now time.Time) (verdict, string) {
	r := t.Current
	counts := fmt.Sprintf("%d of %d results are failures (%.1f%%, usually %.1f%%)", r.Failures, r.Results, r.Percent(), t.Usual.Percent())
	switch {
	case r.Failures >= minFailures && r.Percent() > Limit(t):
		return undone, counts
	case now.Before(t.Until), t.Incomplete != "" && now.Before(t.Until.Add(journalWait)):
		return running, ""
	case t.Incomplete != "":
		return undone, "the leader could not count all results"
	case r.Results < minResults:
		return undone, fmt.Sprintf("only %d results, but %d are needed", r.Results, minResults)
	}
	return passed, counts
}
