package journal

import (
	"fmt"
	"math"
)

// TimeLimits lists the possible values of the column "within", in seconds. That column holds
// the time that a delivery took, rounded up to the next limit: 7 becomes 10. The column is
// empty for undelivered messages and for times above the last limit.
var TimeLimits = [...]int{5, 10, 30, 60}

func withinSQL() string {
	sql := "CASE WHEN state <> 'delivered' THEN ''"
	for _, limit := range TimeLimits {
		sql += fmt.Sprintf(" WHEN handset_ms <= %d THEN '%d'", limit*1000, limit)
	}
	return sql + " ELSE '' END"
}

// firstTriesSQL implements Filter.FirstTries. It excludes retried messages, and one-time codes
// that were repeated through a second provider. The column "steps" holds a message's events, in
// the format of appendStepLine.
const firstTriesSQL = "NOT instr(steps, ' retry') AND NOT instr(steps, ' second_of')"

// DeliversLess reports whether the first delivery rate is significantly lower than the second.
// The difference is significant if the two confidence intervals do not overlap.
func DeliversLess(a, b Sums) bool {
	_, high := interval(a)
	low, _ := interval(b)
	return high < low
}

// interval returns the 99% confidence interval of the delivery rate (Wilson score interval).
func interval(s Sums) (low, high float64) {
	if s.Results() == 0 {
		return 0, 1
	}
	const z = 2.576
	n, delivered := float64(s.Results()), float64(s.Delivered)
	centre, margin := delivered+z*z/2, z*math.Sqrt(delivered*(n-delivered)/n+z*z/4)
	return (centre - margin) / (n + z*z), (centre + margin) / (n + z*z)
}
