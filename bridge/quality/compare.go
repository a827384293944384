package quality

import "smppbridge/store/journal"

// A difference must be significant and must also reach these sizes.
const (
	minResults      = 20   // delivered or failed messages of each route
	minDeliveredGap = 0.01 // difference of the delivered shares
	minInTimeGap    = 0.1  // difference of the shares that arrive within a time limit
	minSecondsGap   = 2    // difference of the mean times to the phone
)

// windows lists the numbers of recent periods over which routes are compared.
var windows = [...]int{1, 3, 6, 18, periodCount}

// A tally counts the messages of one route.
type tally struct {
	delivered, failed int64
	unreported        int64                          // sent messages whose outcome is not known
	inTime            [len(journal.TimeLimits)]int64 // messages delivered within each time limit
	seconds           float64                        // total time to the phone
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

// deliversLess reports whether a delivers less than b, whatever the missing reports will say.
func deliversLess(a, b tally) bool {
	best := journal.Sums{Ended: a.sent(), Delivered: a.delivered + a.unreported}
	worst := journal.Sums{Ended: b.sent(), Delivered: b.delivered}
	return min(a.results(), b.results()) >= minResults && isLower(best, worst, minDeliveredGap)
}

// isSlower reports whether a is slower than b, whatever the missing reports will say. It compares
// the shares that arrive in time, because a few switched-off phones can dominate a mean.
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

// worseWindow returns the shortest window in which a is worse than b, or 0. Both routes are
// judged over the same periods, so an outage of the carrier affects both.
func worseWindow(a, b *series, worse func(a, b tally) bool) int {
	for _, n := range windows {
		recent, other := sum(a[:n]), sum(b[:n])
		switch {
		case worse(recent, other):
			return n
		case worse(other, recent), worse(sum(a[n:]), recent): // The older results of a are out of date.
			return 0
		}
	}
	return 0
}

// compare returns why a is worse than b, and the window that shows it. The window is 0 if a is not
// worse. The delivered share takes precedence over the time.
func compare(a, b *series) (verdict string, window int) {
	if n := worseWindow(a, b, deliversLess); n > 0 {
		return DeliversLess, n
	}
	if worseWindow(b, a, deliversLess) > 0 {
		return "", 0
	}
	return Slower, worseWindow(a, b, isSlower)
}
