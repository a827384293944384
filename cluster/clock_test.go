package cluster

import (
	"testing"
	"time"
	"unsafe"
)

func TestClocksAreCompared(t *testing.T) {
	const s = time.Second
	tests := []struct {
		name     string
		ahead    []time.Duration // for each peer: its clock minus this node's clock
		voters   int
		offset   time.Duration // expected value of this node's clock minus the peers' clocks
		outvoted bool
	}{
		{"no other clock known", nil, 3, 0, false},
		{"all agree", []time.Duration{s / 10, s / 5}, 3, -s / 10, false},
		{"this node is ahead of both", []time.Duration{-5 * s, -6 * s}, 3, 5 * s, true},
		{"this node is behind both", []time.Duration{3 * s, 4 * s}, 3, -3 * s, true},
		{"one of the two other clocks is ahead", []time.Duration{time.Hour, s / 2}, 3, -s / 2, false},
		{"one of the two other clocks is behind", []time.Duration{-time.Hour, -s / 2}, 3, s / 2, false},
		{"all three differ", []time.Duration{5 * s, 10 * s}, 3, -5 * s, false},
		{"only one other clock is known", []time.Duration{-time.Hour}, 3, time.Hour, false},
		{"two nodes", []time.Duration{-time.Hour}, 2, time.Hour, false},
		{"skew at the limit", []time.Duration{2 * s, 2 * s}, 3, -2 * s, false},
		{"five voters, two agree with this node", []time.Duration{0, 0, -9 * s, -9 * s}, 5, 0, false},
		{"five voters, three disagree with this node", []time.Duration{-9 * s, -9 * s, -9 * s, 0}, 5, 9 * s, true},
		{"five voters, two disagree and two are down", []time.Duration{-9 * s, -9 * s}, 5, 9 * s, false},
	}
	for _, test := range tests {
		got := compareClocks(test.ahead, test.voters/2+1)
		if got.offset != test.offset || got.outvoted != test.outvoted || got.known != (len(test.ahead) > 0) {
			t.Errorf("%s: compareClocks = %+v, want offset %v and outvoted %v", test.name, got, test.offset, test.outvoted)
		}
	}
}

// If only this node's wall clock jumps, a steadyClock ignores the jump. If the wall clocks of
// all nodes jump, the steadyClock jumps too.
func TestSteadyClockDoesNotFollowALeap(t *testing.T) {
	for _, jump := range []time.Duration{time.Hour, -time.Hour} {
		var off time.Duration
		outvoted := false
		c := &steadyClock{
			wall:     func() time.Time { return setBy(time.Now(), off) },
			outvoted: func() bool { return outvoted },
			leading:  func() bool { return false },
		}
		begin := time.Now().Round(0)
		near := func(when string, want time.Time) {
			t.Helper()
			if got := c.now().Round(0); got.Sub(want).Abs() > time.Minute {
				t.Errorf("%s: time = %v, want about %v", when, got, want)
			}
		}
		near("first reading", begin)
		off, outvoted = jump, true
		near("after only this clock has jumped", begin)
		first := c.now()
		if later := c.now(); !later.After(first) {
			t.Errorf("second reading = %v, want later than %v", later, first)
		}
		outvoted = false
		near("after all clocks have jumped", begin.Add(jump))
		off, outvoted = 0, true
		c.reset(time.Time{})
		near("after the reset for a new Raft term", begin)
	}
}

// When the leader's wall clock is set back, its steadyClock runs at half speed. Going back
// would make the timestamps in the Raft log decrease. Standing still would keep the rate limits
// from refilling.
func TestSteadyClockOfALeaderNeverGoesBack(t *testing.T) {
	var off time.Duration
	leading := true
	c := &steadyClock{
		wall:     func() time.Time { return setBy(time.Now(), off) },
		outvoted: func() bool { return false },
		leading:  func() bool { return leading },
	}
	ahead := time.Now().Round(0).Add(time.Hour)
	c.reset(ahead)
	for _, set := range []time.Duration{0, -time.Hour} {
		off = set
		begin, was := time.Now(), c.now().Round(0)
		if was.Before(ahead) {
			t.Fatalf("time = %v, want at least %v, the time passed to reset", was, ahead)
		}
		for from := time.Now(); time.Since(from) < 20*time.Millisecond; {
			if now := c.now().Round(0); now.Before(was) {
				t.Fatalf("time = %v, want at least the previous reading %v", now, was)
			}
		}
		went := c.now().Round(0).Sub(was)
		if took := time.Since(begin); went < 5*time.Millisecond || went > took*3/4 {
			t.Errorf("the clock advanced by %v in %v, want half speed", went, took)
		}
	}
	leading, off = false, 0
	if now := c.now(); time.Since(now.Round(0)).Abs() > time.Minute {
		t.Errorf("former leader's time is %v, want the wall clock's time", now)
	}
}

// setBy shifts the wall clock reading of t by d. The monotonic reading stays unchanged. Package
// time has no function for this.
func setBy(t time.Time, d time.Duration) time.Time {
	type layout struct {
		wall uint64 // 1 flag bit, 33 bits of seconds, 30 bits of nanoseconds
		ext  int64
		loc  *time.Location
	}
	(*layout)(unsafe.Pointer(&t)).wall += uint64(int64(d/time.Second)) << 30
	return t
}

// TestSetBy checks the memory layout that setBy assumes.
func TestSetBy(t *testing.T) {
	now := time.Now()
	for _, d := range []time.Duration{time.Hour, -time.Hour} {
		if set := setBy(now, d); set.Sub(now) != 0 || set.Round(0).Sub(now.Round(0)) != d {
			t.Fatalf("setBy(%v, %v) = %v, want only the wall clock reading shifted", now, d, set)
		}
	}
}
