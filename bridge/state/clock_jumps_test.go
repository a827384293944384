package state

import (
	"testing"
	"time"
)

// TestClockJumps: a jump of the state's clock does not make older what began before it.
func TestClockJumps(t *testing.T) {
	const s, m = time.Second, time.Minute
	begin := time.Unix(1_900_000_000, 0)
	clock, steady := begin, begin
	a := newClockJumps(func() time.Time { return clock }, func() time.Time { return steady })
	steps := []struct {
		name        string
		clock, pass time.Duration // pass before since is called
		begun       time.Duration // when it began, after the start of the test
		want        time.Duration
		wantOfStart time.Duration // for the start of the test
	}{
		{"at once", 0, 0, 0, 0, 0},
		{"a second later", s, s, 0, s, s},
		{"ten minutes that were one second", 10 * m, s, 0, 2 * s, 2 * s},
		{"begun between the last call and the jump", 0, 0, 1500 * time.Millisecond, s / 2, 2 * s},
		{"begun after the jump", 5 * s, 5 * s, 10*m + s, 5 * s, 7 * s},
		{"another jump", 3 * m, s, 10*m + s, 6 * s, 8 * s},
		{"set back: what is not known is not counted", -m, s, 0, 0, 0},
	}
	for _, step := range steps {
		clock, steady = clock.Add(step.clock), steady.Add(step.pass)
		if got := a.since(begin.Add(step.begun)); got != step.want {
			t.Errorf("%s: %v, want %v", step.name, got, step.want)
		}
		if got := a.since(begin); got != step.wantOfStart {
			t.Errorf("%s: %v since the beginning, want %v", step.name, got, step.wantOfStart)
		}
	}
}

// TestMergedClockJumps: when there are too many jumps to keep, merging them makes nothing older.
func TestMergedClockJumps(t *testing.T) {
	begin := time.Unix(1_900_000_000, 0)
	clock, steady := begin, begin
	a := newClockJumps(func() time.Time { return clock }, func() time.Time { return steady })
	for range 3 * maxJumps {
		clock, steady = clock.Add(time.Hour), steady.Add(time.Second)
		a.since(begin)
	}
	if got, want := a.since(begin), 3*maxJumps*time.Second; got != want || len(a.jumps) != maxJumps {
		t.Errorf("%v with %d jumps, want %v with %d", got, len(a.jumps), want, maxJumps)
	}
}

// TestAgeAfterAJumpIsTakenBack: the jump is no longer left out, or an uncertain call would stay young for hours.
func TestAgeAfterAJumpIsTakenBack(t *testing.T) {
	begun := time.Unix(1_800_000_000, 0)
	now, lead := begun, time.Duration(0)
	a := newClockJumps(func() time.Time { return now.Add(lead) }, func() time.Time { return now })
	for _, lead = range []time.Duration{time.Hour, 8 * time.Hour, 0, 0} {
		now = now.Add(time.Minute)
		if got, want := a.since(begun), now.Sub(begun); got != want {
			t.Errorf("lead %v: age %v, want %v", lead, got, want)
		}
	}
}
