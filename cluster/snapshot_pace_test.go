package cluster

import (
	"testing"
	"time"
)

// The pacer keeps a snapshot transfer within its rate limit. While Raft proposals are waiting,
// the transfer also pauses for at least half of the time.
func TestPacer(t *testing.T) {
	tests := []struct {
		name string
		rate int64
		busy bool
		work time.Duration // time to send one piece of 64 KiB
		want time.Duration // total time for 100 pieces
	}{
		{"at the rate limit", 1 << 20, false, 0, 6250 * time.Millisecond},
		{"sending time shortens the sleep", 1 << 20, false, 10 * time.Millisecond, 6250 * time.Millisecond},
		{"below the rate limit", 1 << 20, false, 100 * time.Millisecond, 10 * time.Second},
		{"proposals wait", 1 << 30, true, 10 * time.Millisecond, 2 * time.Second},
		{"proposals wait, but the rate limit is stricter", 1 << 20, true, 10 * time.Millisecond, 6250 * time.Millisecond},
		{"short delays accumulate", 1 << 30, true, 100 * time.Microsecond, 20 * time.Millisecond},
	}
	for _, test := range tests {
		clock := time.Unix(0, 0)
		p := newPacer(test.rate, func() bool { return test.busy })
		p.now = func() time.Time { return clock }
		p.sleep = func(d time.Duration) {
			if d > maxSleep {
				t.Errorf("%s: sleep = %v, want at most maxSleep", test.name, d)
			}
			clock = clock.Add(d)
		}
		p.sent(0) // starts the pacer's clock
		for range 100 {
			clock = clock.Add(test.work)
			p.sent(64 << 10)
		}
		if got := clock.Sub(time.Unix(0, 0)); got < test.want*9/10 || got > test.want*11/10 {
			t.Errorf("%s: 100 pieces took %v, want about %v", test.name, got, test.want)
		}
	}
}
