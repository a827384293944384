package quality

import "smppbridge/bridge/journal"

// A route counts as worse than another only if the difference is statistically significant. In
// addition, the sample size and the difference must reach these minimums.
const (
	minResults      = 20   // number of delivered or failed messages that each route needs
	minDeliveredGap = 0.01 // difference between the delivery rates
	minInTimeGap    = 0.1  // difference between the fractions of messages delivered within a time limit
	minSecondsGap   = 2    // difference between the mean delivery times, in seconds
)

// windows lists the time spans over which routes are compared. Each value is a number of
// ten-minute periods, counted back from the newest period.
var windows = [...]int{1, 3, 6, 18, periodCount}

// A tally counts the messages of one route.
type tally struct {
	delivered, failed int64
	unreported        int64                          // sent messages whose outcome is not known
	inTime            [len(journal.TimeLimits)]int64 // messages delivered within each time limit
	seconds           float64                        // sum of the delivery times
}

func (t tally) results() int64 { return t.delivered + t.failed }
func (t tally) sent() int64    { return t.results() + t.unreported }

func (t tally) meanSeconds() float64 { return t.seconds / float64(max(t.delivered, 1)) }

func ratio(part, total int64) float64 { return float64(part) / float64(max(total, 1)) }

// A series has one tally for each period. The newest period comes first.
type series [periodCount]tally

func sum(periods []tally) (total tally) {
	for _, t := range periods {
		total.delivered += t.delivered
		total.failed += t.failed
		total.unreported += t.unreported
		total.seconds += t.seconds
		for i, n := range t.inTime {
			total.inTime[i] += n
		}
	}
	return total
}

// deliversLess reports whether route a has a lower delivery rate than route b. Missing delivery
// reports must not make route a look worse. So messages without a report count as delivered for
// route a, and as failed for route b.
func deliversLess(a, b tally) bool {
	best := journal.Sums{Ended: a.sent(), Delivered: a.delivered + a.unreported}
	worst := journal.Sums{Ended: b.sent(), Delivered: b.delivered}
	return min(a.results(), b.results()) >= minResults && isLower(best, worst, minDeliveredGap)
}

// isSlower reports whether route a is slower than route b. Messages without a report count as
// fast for route a and as slow for route b.
//
// The mean delivery time is not enough, because a few switched-off phones can distort it. So
// isSlower also compares the fractions of messages that arrive within each time limit.
func isSlower(a, b tally) bool {
	if min(a.delivered, b.delivered) < minResults || a.meanSeconds() < b.meanSeconds()+minSecondsGap {
		return false
	}
	for i := range a.inTime {
		best := journal.Sums{Ended: a.delivered + a.unreported, Delivered: a.inTime[i] + a.unreported}
		worst := journal.Sums{Ended: b.delivered + b.unreported, Delivered: b.inTime[i]}
		if isLower(best, worst, minInTimeGap) {
			return true
		}
	}
	return false
}

func isLower(a, b journal.Sums, gap float64) bool {
	return ratio(a.Delivered, a.Ended)+gap <= ratio(b.Delivered, b.Ended) && journal.DeliversLess(a, b)
}

// worseWindow finds the shortest time window in which route a is worse than route b. It returns
// the window's length in periods, or 0 if there is no such window. Both routes are measured
// over the same periods, so a carrier outage affects them equally.
func worseWindow(a, b *series, worse func(a, b tally) bool) int {
	for _, n := range windows {
		recent, other := sum(a[:n]), sum(b[:n])
		switch {
		case worse(recent, other):
			return n
		// Stop if route a has recently beaten route b or its own earlier results. Longer
		// windows would then judge route a by outdated data.
		case worse(other, recent), worse(sum(a[n:]), recent):
			return 0
		}
	}
	return 0
}

// compare checks whether route a is worse than route b. If so, it returns the reason and the
// length of the time window. Otherwise the returned window is 0. The delivery rate takes
// precedence over the delivery time.
func compare(a, b *series) (verdict string, window int) {
	if n := worseWindow(a, b, deliversLess); n > 0 {
		return DeliversLess, n
	}
	if worseWindow(b, a, deliversLess) > 0 {
		return "", 0
	}
	return Slower, worseWindow(a, b, isSlower)
}
