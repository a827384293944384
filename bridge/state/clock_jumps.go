package state

import (
	"sync"
	"time"
)

// clockJumps computes the real age of stored events. Their timestamps come from the state
// clock, which is the time of the replicated state (see Node.Clock).
//
// That clock can jump ahead, for example when a wall clock is set or a virtual machine resumes.
// A running API call would then seem to have timed out, and its message could be sent twice. So
// clockJumps compares the state clock with a monotonic clock, and subtracts each jump from the
// age of earlier events.
//
// Followers track jumps too. Otherwise a new leader would not know about the jumps of the
// previous leader.
type clockJumps struct {
	clock  func() time.Time // the state's clock
	steady func() time.Time // a monotonic clock

	mu         sync.Mutex
	lastClock  time.Time   // guarded by mu; state clock at the last comparison
	lastSteady time.Time   // guarded by mu; monotonic clock at the last comparison
	jumps      []clockJump // guarded by mu; oldest first
}

// A clockJump is one jump of the state's clock.
type clockJump struct {
	until time.Time     // the state's clock just before the jump
	by    time.Duration // size of the jump
}

// These constants are the thresholds and limits of clockJumps.
const (
	// minJump is the threshold for forward jumps. Small differences are normal, because two
	// clocks cannot be read at the same instant.
	minJump = 250 * time.Millisecond
	// minRewind is the threshold for backward jumps. Ignoring a smaller jump only delays
	// timeouts.
	minRewind = 2 * time.Minute
	maxJumps  = 32 // maximum number of stored jumps
)

// newClockJumps returns a clockJumps that compares the state clock with a monotonic clock.
func newClockJumps(clock, steady func() time.Time) *clockJumps {
	a := &clockJumps{clock: clock, steady: steady}
	a.lastSteady, a.lastClock = steady(), clock()
	return a
}

// The method "since" returns the real age of a timestamp from the state clock.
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

// checkLocked compares the two clocks and records any new jump. The caller holds a.mu.
func (a *clockJumps) checkLocked() {
	before := a.steady()
	shown := a.clock().Round(0)
	// Compute the latest time that the state clock could show without a jump. The elapsed time
	// is measured from before the previous reading of that clock until after the current
	// reading. A stalled process therefore cannot mistake the stall for a forward jump.
	until := a.lastClock.Add(a.steady().Sub(a.lastSteady))
	if by := shown.Sub(until); by > minJump {
		a.jumps = append(a.jumps, clockJump{until: until, by: by})
	}
	if back := until.Sub(shown); back > minRewind {
		a.undoJumpsLocked(back, shown)
	}
	if len(a.jumps) > maxJumps {
		// Merge the two oldest jumps. Events between these jumps then seem younger, which is
		// safe.
		a.jumps[1].by += a.jumps[0].by
		a.jumps = a.jumps[1:]
	}
	a.lastClock, a.lastSteady = shown, before
}

// undoJumpsLocked subtracts a backward jump from the recorded forward jumps, newest first. The
// arguments are the size of the backward jump and the new time. The caller holds a.mu.
func (a *clockJumps) undoJumpsLocked(back time.Duration, now time.Time) {
	for i := len(a.jumps) - 1; i >= 0; i-- {
		j := &a.jumps[i]
		undone := min(j.by, back)
		j.by, back = j.by-undone, back-undone
		if j.until.After(now) {
			j.until = now
		}
	}
}
