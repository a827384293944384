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
	limitEvery   = 50 * time.Millisecond
	minCallLimit = 8 // lowest limit on concurrent API calls
	// At up to limitSlow API calls per second, sending cannot be the cause of high CPU load.
	limitSlow     = 500
	limitQuiet    = 250 * time.Millisecond // time without new messages after which the limit is lifted
	waitTooLong   = 3 * time.Millisecond   // scheduling latency (90th percentile) that lowers the limit
	waitGoodAgain = 1 * time.Millisecond   // scheduling latency that raises the limit again
)

// A cpuLimit reduces the number of concurrent API calls while the CPU is overloaded. Accepting
// messages has priority over sending, because a late submit_sm_resp makes ESMEs resubmit. The
// limit is lowered only while the node makes more than limitSlow calls a second. Without this
// condition, another program's CPU load could block sending for hours.
type cpuLimit struct {
	limit    float64
	maxCount float64
	started  int       // number of API calls started since the last measurement
	at       time.Time // time of the last measurement

	accepted store.Number // sequence number of the most recently accepted message
	quiet    time.Time    // time when the field "accepted" last changed

	next  time.Time // time of the next measurement
	waits []rtmetrics.Sample
	last  []uint64 // the latency histogram's buckets at the last measurement
}

func newCPULimit() *cpuLimit {
	return &cpuLimit{
		limit: 4 * minCallLimit,
		waits: []rtmetrics.Sample{{Name: "/sched/latencies:seconds"}},
	}
}

// allow returns the maximum number of concurrent API calls. The parameter maxCount is the total
// number of workers. The parameter "accepted" identifies the last accepted message.
func (g *cpuLimit) allow(now time.Time, maxCount int, accepted store.Number) int {
	g.maxCount = float64(maxCount)
	if accepted != g.accepted {
		g.accepted, g.quiet = accepted, now
	}
	// Without new messages, no ESME waits for a response, so a high latency does no harm.
	if now.Sub(g.quiet) >= limitQuiet {
		g.limit = max(g.maxCount, minCallLimit)
		return maxCount
	}
	if now.Before(g.next) {
		return int(min(g.limit, g.maxCount))
	}
	perSecond := float64(g.started) / max(now.Sub(g.at), limitEvery).Seconds()
	g.started, g.at, g.next = 0, now, now.Add(limitEvery)
	rtmetrics.Read(g.waits)
	if h := g.waits[0].Value; h.Kind() == rtmetrics.KindFloat64Histogram {
		g.adjust(g.percentile90(h.Float64Histogram()), perSecond)
	}
	return int(min(g.limit, g.maxCount))
}

// adjust updates the limit. A high scheduling latency lowers the limit by a quarter, and a low
// latency raises it by an eighth. The arguments are the 90th percentile of the latency and the
// rate of API calls.
func (g *cpuLimit) adjust(wait time.Duration, perSecond float64) {
	switch {
	case wait >= waitTooLong && perSecond > limitSlow:
		g.limit = max(g.limit*3/4, minCallLimit)
	case wait <= waitGoodAgain || wait >= waitTooLong && perSecond > 0:
		g.limit = min(max(g.limit*9/8, g.limit+1), max(g.maxCount, minCallLimit))
	}
}

// percentile90 returns the 90th percentile of the new samples in h. A sample is new if it was
// added since this method last ran.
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
