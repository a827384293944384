package dispatch

import (
	rtmetrics "runtime/metrics"
	"time"

	"smppbridge/store"
)

// These constants configure the CPU limit. An API call needs about 50 µs of CPU time. If a
// few hundred calls are runnable at once, other goroutines wait tens of milliseconds for a
// processor. This also delays the goroutines that accept messages.
const (
	limitEvery    = 50 * time.Millisecond
	minCallLimit  = 8                    // number of concurrent calls that is always allowed
	limitSlow     = 500                  // calls per second; a lower rate cannot be the cause of high CPU load
	limitQuiet    = time.Second          // after this time without new messages, sending is no longer slowed down
	waitTooLong   = 3 * time.Millisecond // the limit is lowered if the scheduling latency (90th percentile) reaches this value
	waitGoodAgain = 1 * time.Millisecond // the limit is raised if the scheduling latency falls to this value
)

// cpuLimit limits the number of concurrent API calls when goroutines have to wait long for a
// processor. On a busy machine, accepting messages has priority over sending them, because a
// late submit_sm_resp makes ESMEs resubmit. The limit is lowered only while the node makes more
// than limitSlow calls a second. Otherwise the CPU load of another program could block sending
// for hours.
type cpuLimit struct {
	limit    float64
	maxCount float64
	started  int       // number of calls started after the last measurement
	at       time.Time // time of the last measurement

	accepted store.Number // sequence number of the most recently accepted message
	quiet    time.Time    // time when the field "accepted" last changed

	next  time.Time // time of the next measurement
	waits []rtmetrics.Sample
	last  []uint64 // counts of the histogram at the last measurement
}

func newCPULimit() *cpuLimit {
	return &cpuLimit{
		limit: 4 * minCallLimit,
		waits: []rtmetrics.Sample{{Name: "/sched/latencies:seconds"}},
	}
}

// allow returns the maximum number of concurrent calls. The parameter maxCount is the total
// number of workers. The parameter "accepted" identifies the last accepted message.
func (g *cpuLimit) allow(now time.Time, maxCount int, accepted store.Number) int {
	g.maxCount = float64(maxCount)
	if accepted != g.accepted {
		g.accepted, g.quiet = accepted, now
	}
	if now.Before(g.next) {
		return int(min(g.limit, g.maxCount))
	}
	perSecond := float64(g.started) / max(now.Sub(g.at), limitEvery).Seconds()
	g.started, g.at, g.next = 0, now, now.Add(limitEvery)
	rtmetrics.Read(g.waits)
	if h := g.waits[0].Value; h.Kind() == rtmetrics.KindFloat64Histogram {
		g.adjust(g.effectiveWait(now, g.percentile90(h.Float64Histogram())), perSecond)
	}
	return int(min(g.limit, g.maxCount))
}

// effectiveWait returns the scheduling latency that the limit should react to. It returns 0 if
// no message was accepted recently. In that case no ESME is waiting for a response, so high
// latency does no harm.
func (g *cpuLimit) effectiveWait(now time.Time, wait time.Duration) time.Duration {
	if now.Sub(g.quiet) >= limitQuiet {
		return 0
	}
	return wait
}

// adjust lowers the limit by a quarter if the scheduling latency is high, and raises it by an
// eighth if the latency is low. The parameter "wait" is the 90th percentile of the latency.
// perSecond is the rate of started calls.
func (g *cpuLimit) adjust(wait time.Duration, perSecond float64) {
	switch {
	case wait >= waitTooLong && perSecond > limitSlow:
		g.limit = max(g.limit*3/4, minCallLimit)
	case wait <= waitGoodAgain || wait >= waitTooLong && perSecond > 0:
		g.limit = min(max(g.limit*9/8, g.limit+1), max(g.maxCount, minCallLimit))
	}
}

// percentile90 returns the 90th percentile of the samples that were added to h since the last
// call.
func (g *cpuLimit) percentile90(h *rtmetrics.Float64Histogram) time.Duration {
	if len(g.last) != len(h.Counts) {
		g.last = make([]uint64, len(h.Counts))
	}
	total := uint64(0)
	for i, n := range h.Counts {
		total += n - g.last[i]
	}
	rest := total / 10
	decile := time.Duration(0)
	for i := len(h.Counts) - 1; i >= 0; i-- {
		n := h.Counts[i] - g.last[i]
		if n > rest && decile == 0 {
			decile = time.Duration(h.Buckets[i] * float64(time.Second)) // the bucket's lower bound
		}
		rest -= min(n, rest)
	}
	copy(g.last, h.Counts)
	return max(decile, 0)
}
