package dispatch

import (
	rtmetrics "runtime/metrics"
	"testing"
	"time"

	"smppbridge/store"
)

func TestSendingGivesWayToAccepting(t *testing.T) {
	g := newCPULimit()
	g.maxCount = 256
	for range 50 {
		g.adjust(100*time.Microsecond, 0)
	}
	if g.limit != 256 {
		t.Errorf("with idle processors the limit is %v, want all 256 workers", g.limit)
	}
	g.adjust(2*time.Millisecond, 5000)
	if g.limit != 256 {
		t.Errorf("limit with medium latency = %v, want 256 (unchanged)", g.limit)
	}
	for range 50 {
		g.adjust(20*time.Millisecond, 5000)
	}
	if g.limit != minCallLimit {
		t.Errorf("with busy processors the limit is %v, want %d", g.limit, minCallLimit)
	}
	g.adjust(0, 5000)
	if g.limit <= minCallLimit {
		t.Error("the limit did not rise again")
	}
}

// When the CPUs are busy, cpuLimit normally reduces the number of concurrent API calls. But if
// there are few API calls, they are not the cause of the load. cpuLimit must not reduce them
// then, because messages would wait and expire for no benefit.
func TestFewCallsAreNotLimited(t *testing.T) {
	g := newCPULimit()
	now := time.Unix(1, 0)
	limit := 0
	for i := range 200 {
		limit = g.allow(now, 256, store.Number(i+1))
		g.adjust(20*time.Millisecond, limitSlow/2)
		now = now.Add(limitEvery)
	}
	if limit != 256 {
		t.Errorf("with few calls and busy processors the limit is %d, want all 256 workers", limit)
	}
	for i := range 50 {
		g.started = 100 // 100 calls in 50 ms are 2,000 calls a second
		g.allow(now, 256, store.Number(i+1))
		g.adjust(20*time.Millisecond, 2000)
		now = now.Add(limitEvery)
	}
	if g.limit > 2*minCallLimit {
		t.Errorf("with many calls and busy processors the limit is %v, want at most 2*minCallLimit", g.limit)
	}
}

func TestGovernorNinthDecile(t *testing.T) {
	g := newCPULimit()
	h := &rtmetrics.Float64Histogram{Counts: []uint64{0, 0, 0, 0}, Buckets: []float64{0, 0.001, 0.01, 0.1, 1}}
	tests := []struct {
		name string
		add  [4]uint64 // new samples per bucket
		want time.Duration
	}{
		{"nothing", [4]uint64{}, 0},
		{"only short waits", [4]uint64{100, 0, 0, 0}, 0},
		{"5 percent long waits", [4]uint64{95, 0, 0, 5}, 0},
		{"20 percent long waits", [4]uint64{80, 0, 20, 0}, 10 * time.Millisecond},
		{"long waits in several buckets", [4]uint64{80, 8, 6, 6}, 10 * time.Millisecond},
		{"only long waits", [4]uint64{0, 0, 0, 7}, 100 * time.Millisecond},
	}
	for _, tt := range tests {
		for i, n := range tt.add {
			h.Counts[i] += n
		}
		if got := g.percentile90(h); got != tt.want {
			t.Errorf("%s: 90th percentile = %v, want %v", tt.name, got, tt.want)
		}
	}
}

// cpuLimit restricts API calls to leave CPU time for accepting messages. That is pointless while
// no messages arrive.
func TestNoLimitWithoutNewMessages(t *testing.T) {
	g, now := newCPULimit(), time.Unix(1, 0)
	g.limit, g.next = minCallLimit, now.Add(time.Hour) // The real scheduling latency must not change the limit.
	for i, step := range []struct {
		after    time.Duration
		accepted store.Number
		want     int
	}{
		{0, 7, minCallLimit}, {limitQuiet - 1, 8, minCallLimit}, {limitQuiet - 1, 8, minCallLimit}, {1, 8, 256}, {1, 9, 256},
	} {
		now = now.Add(step.after)
		if got := g.allow(now, 256, step.accepted); got != step.want {
			t.Errorf("step %d: limit = %d, want %d", i, got, step.want)
		}
	}
}

func TestLowLimitStaysWithoutEvidence(t *testing.T) {
	for _, tt := range []struct {
		name      string
		wait      time.Duration
		perSecond float64
	}{
		{"medium latency", 2 * time.Millisecond, 5000},
		{"high latency while no call starts", 20 * time.Millisecond, 0},
	} {
		g := cpuLimit{limit: minCallLimit, maxCount: 256}
		if g.adjust(tt.wait, tt.perSecond); g.limit != minCallLimit {
			t.Errorf("%s: limit = %v, want %d", tt.name, g.limit, minCallLimit)
		}
	}
}
