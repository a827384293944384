package trial

import (
	"fmt"
	"math"
	"time"

	"smppbridge/cmd/internal/adminapi"
)

const (
	minFailures = 10 // the failure rate is judged only after this many failures
	maxPercent  = 5  // failure rate in percent that is always tolerated
	minResults  = 50 // minimum number of finished messages for a trial to pass

	minBaseline    = 50 // the usual failure rate is ignored if it is based on fewer results
	allowedRise    = 10 // tolerated rise of a high failure rate, in percentage points
	ceilingPercent = 90 // a higher failure rate is never tolerated

	// journalWait is the maximum extension of a trial. A trial takes its results from the
	// journal (the message history), and is extended while the journal is incomplete.
	journalWait = 5 * time.Minute
)

// A verdict is the state of a trial. A trial tests a policy change on one ESME account. The
// verdict appears in the policy's history.
type verdict string

const (
	running verdict = "running"
	passed  verdict = adminapi.CommandPassed
	undone  verdict = adminapi.CommandUndone
)

// Limit returns the maximum share of failures that a trial tolerates, in percent.
func Limit(t *adminapi.Trial) float64 {
	if t.Usual.Results < minBaseline {
		return maxPercent
	}
	// The rate of a few results varies by chance. Its standard deviation is at most 50/√n
	// percentage points, and three standard deviations are tolerated.
	chance := 3 * 50 / math.Sqrt(float64(max(t.Current.Results, 1)))
	usual := t.Usual.Percent()
	return max(maxPercent, min(2*usual, usual+max(allowedRise, chance), ceilingPercent))
}

// judge returns the state of a trial at the given time. If the trial has ended, judge also
// returns the causes.
func judge(t *adminapi.Trial, now time.Time) (verdict, []adminapi.PolicyCommand) {
	r := t.Current
	counts := cause(adminapi.TrialFailures, fmt.Sprint(r.Failures), fmt.Sprint(r.Results), percent(r.Percent()), percent(t.Usual.Percent()))
	switch {
	case r.Failures >= minFailures && r.Percent() > Limit(t):
		return undone, append(counts, cause(adminapi.TrialLimit, percent(Limit(t)))...)
	case now.Before(t.Until), t.Incomplete != "" && now.Before(t.Until.Add(journalWait)):
		return running, nil
	case t.Incomplete != "":
		return undone, cause(adminapi.TrialUncounted)
	case r.Results < minResults:
		return undone, cause(adminapi.TrialFewResults, fmt.Sprint(r.Results), fmt.Sprint(minResults))
	}
	return passed, counts
}

// cause returns a list of one cause.
func cause(name string, args ...string) []adminapi.PolicyCommand {
	return []adminapi.PolicyCommand{{Name: name, Args: args}}
}

func percent(value float64) string { return fmt.Sprintf("%.1f%%", value) }
