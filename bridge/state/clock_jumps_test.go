package state

import (
	"testing"
	"time"
)

// The cluster's wall clock can jump forward. A jump after an event must not add to the event's
// age.
func TestClockJumps(t *testing.T) {
	const s, m = time.Second, time.Minute
	begin := time.Unix(1_900_000_000, 0)
	clock, steady := begin, begin
	a := newClockJumps(func() time.Time { return clock }, func() time.Time { return steady })
	steps := []struct {
		name        string
		clock, pass time.Duration // how far the cluster's clock and real time advance
		begun       time.Duration // time of the event, as an offset from begin
		want        time.Duration
		wantOfStart time.Duration // expected result of since(begin)
	}{
		{"at once", 0, 0, 0, 0, 0},
		{"a second later", s, s, 0, s, s},
		{"clock jumps ten minutes in one second", 10 * m, s, 0, 2 * s, 2 * s},
		{"event just before the jump", 0, 0, 1500 * time.Millisecond, s / 2, 2 * s},
		{"event after the jump", 5 * s, 5 * s, 10*m + s, 5 * s, 7 * s},
		{"another jump", 3 * m, s, 10*m + s, 6 * s, 8 * s},
		{"clock set back: the age is not negative", -m, s, 0, 0, 0},
	}
	for _, step := range steps {
		clock, steady = clock.Add(step.clock), steady.Add(step.pass)
		if got := a.since(begin.Add(step.begun)); got != step.want {
			t.Errorf("%s: age = %v, want %v", step.name, got, step.want)
		}
		if got := a.since(begin); got != step.wantOfStart {
			t.Errorf("%s: time since the start = %v, want %v", step.name, got, step.wantOfStart)
		}
	}
}

// clockJumps stores at most maxJumps jumps, and merges the oldest ones to make room. Merging
// must not make any event appear older.
func TestMergedClockJumps(t *testing.T) {
	begin := time.Unix(1_900_000_000, 0)
	clock, steady := begin, begin
	a := newClockJumps(func() time.Time { return clock }, func() time.Time { return steady })
	for range 3 * maxJumps {
		clock, steady = clock.Add(time.Hour), steady.Add(time.Second)
		a.since(begin)
	}
	if got, want := a.since(begin), 3*maxJumps*time.Second; got != want || len(a.jumps) != maxJumps {
		t.Errorf("age = %v, stored jumps = %d; want %v and %d", got, len(a.jumps), want, maxJumps)
	}
}

// The clock jumps forward by hours and is then corrected. After the correction, clockJumps must
// stop subtracting the jump from an event's age. Otherwise the age would stay 0 for hours.
func TestAgeAfterAJumpIsTakenBack(t *testing.T) {
	begun := time.Unix(1_800_000_000, 0)
	now, lead := begun, time.Duration(0)
	a := newClockJumps(func() time.Time { return now.Add(lead) }, func() time.Time { return now })
	for _, lead = range []time.Duration{time.Hour, 8 * time.Hour, 0, 0} {
		now = now.Add(time.Minute)
		if got, want := a.since(begun), now.Sub(begun); got != want {
			t.Errorf("clock ahead by %v: age = %v, want %v", lead, got, want)
		}
	}
}
