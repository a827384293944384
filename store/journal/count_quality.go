package journal

import (
	"fmt"
	"math"
)

// TimeLimits lists the values of the column "within", in seconds. A delivered message has the
// lowest limit that it met. The column is empty for all other messages.
var TimeLimits = [...]int{5, 10, 30, 60}

func withinSQL() string {
	sql := "CASE WHEN state <> 'delivered' THEN ''"
	for _, limit := range TimeLimits {
		sql += fmt.Sprintf(" WHEN handset_ms <= %d THEN '%d'", limit*1000, limit)
	}
	return sql + " ELSE '' END"
}

// firstTriesSQL implements Filter.FirstTries. See appendStepLine for the format of the steps.
const firstTriesSQL = "NOT instr(steps, ' retry') AND NOT instr(steps, ' second_of')"

// DeliversLess reports whether the delivered share of a is significantly lower than that of b.
// The two confidence intervals must not overlap.
func DeliversLess(a, b Sums) bool {
	_, high := interval(a)
	low, _ := interval(b)
	return high < low
}

// interval returns the Wilson score interval of the delivered share, for a confidence of 99%.
func interval(s Sums) (low, high float64) {
	if s.Ended == 0 {
		return 0, 1
	}
	const z = 2.576
	n, delivered := float64(s.Ended), float64(s.Delivered)
	centre, margin := delivered+z*z/2, z*math.Sqrt(delivered*(n-delivered)/n+z*z/4)
	return (centre - margin) / (n + z*z), (centre + margin) / (n + z*z)
}
