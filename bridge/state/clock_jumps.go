package state

import (
	"sync"
	"time"
)

// clockJumps finds out how much time has really passed since something in the state began.
//
// The state's clock can jump ahead: a wall clock is set, or a virtual machine wakes up, and no
// majority knows better. A call that began before the jump is not older for it. It may still be
// under way, and if it were taken for finished, the message could be sent twice. So clockJumps
// compares the state's clock with one that is never set, and leaves each jump out of the age of all
// that began before it.
//
// Every node does this from its start on. Otherwise a new leader would count the jumps of the
// leader before it as age.
type clockJumps struct {
	clock  func() time.Time // the state's clock
	steady func() time.Time // a clock that is never set

	mu         sync.Mutex
	lastClock  time.Time   // guarded by mu; clock at the last comparison
	lastSteady time.Time   // guarded by mu; steady at the last comparison
	jumps      []clockJump // guarded by mu; oldest first
}

// A clockJump is one jump of the state's clock.
type clockJump struct {
	until time.Time     // the state's clock just before the jump
	by    time.Duration // how far it jumped
}

// Limits of clockJumps.
const (
	minJump   = 250 * time.Millisecond // smaller differences are no jump: two clocks cannot be read at the same moment
	minRewind = 2 * time.Minute        // a smaller step back only makes everything seem younger, which is safe
	maxJumps  = 32                     // jumps that are told apart; more are merged
)

// newClockJumps makes a clockJumps for the state's clock and a clock that is never set.
func newClockJumps(clock, steady func() time.Time) *clockJumps {
	a := &clockJumps{clock: clock, steady: steady}
	a.lastSteady, a.lastClock = steady(), clock()
	return a
}

// since returns the time that has passed since the state's clock showed begun.
func (a *clockJumps) since(begun time.Time) time.Duration {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.checkLocked()
	age := a.lastClock.Sub(begun)
	for _, l := range a.jumps {
		if !begun.After(l.until) {
			age -= l.by
		}
	}
	return max(age, 0)
}

// checkLocked compares the two clocks, and notes a jump since the last comparison. The caller holds
// a.mu.
func (a *clockJumps) checkLocked() {
	before := a.steady()
	shown := a.clock().Round(0)
	// The time by steady runs from before the last comparison to after this one. So a process that
	// is held up between two readings sees no jump.
	until := a.lastClock.Add(a.steady().Sub(a.lastSteady))
	if by := shown.Sub(until); by > minJump {
		a.jumps = append(a.jumps, clockJump{until: until, by: by})
	}
	if back := until.Sub(shown); back > minRewind {
		a.takeBackLocked(back, shown)
	}
	if len(a.jumps) > maxJumps {
		a.jumps[1].by += a.jumps[0].by // something that began between these two now seems younger than it is, which is safe
		a.jumps = a.jumps[1:]
	}
	a.lastClock, a.lastSteady = shown, before
}

// takeBackLocked undoes the latest jumps after the clock was put back to now. The caller holds a.mu.
func (a *clockJumps) takeBackLocked(back time.Duration, now time.Time) {
	for i := len(a.jumps) - 1; i >= 0; i-- {
		j := &a.jumps[i]
		undone := min(j.by, back)
		j.by, back = j.by-undone, back-undone
		if j.until.After(now) {
			j.until = now
		}
	}
}
