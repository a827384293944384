package cluster

import (
	"context"
	"errors"
	"sync"
	"time"
)

const (
	// maxJump is the largest tolerated jump of the wall clock. It is also the largest tolerated
	// difference from the SMS API's clock.
	maxJump = time.Minute

	// At startup, the wall clock may be up to maxDowntime later than the last timestamp in the
	// store. A larger gap is treated as a possible clock jump.
	maxDowntime = 5 * time.Minute

	// If no other time source is available, a clock jump is accepted after these delays. The
	// delay for a forward jump is shorter, because the leader sends no messages during that
	// delay.
	forwardJumpDelay  = time.Minute
	backwardJumpDelay = 5 * time.Minute

	// firstYear is the earliest plausible year. A clock with a dead battery shows an earlier
	// year.
	firstYear = 2026
)

// These time sources can replace a wrong wall clock.
const (
	sourceAPI    = "the SMS API"
	sourceVoters = "the other nodes"
)

// A checkedClock is the wall clock, checked against other time sources: the SMS API, NTP and
// the other nodes.
//
// The wall clock is "in doubt" after it jumps relative to the monotonic clock. The new time may
// be correct, because the monotonic clock stops while a machine is suspended. So the new time
// is used, but the leader sends no messages until that time has been checked. If another source
// shows that the wall clock is wrong, the checkedClock switches to that source's time. From
// then on, the monotonic clock advances the time.
//
// The "origin" of a clock is its current time minus the uptime of this node. The origin changes
// only when the clock jumps, so clocks are compared by their origins.
type checkedClock struct {
	wall   func() time.Time
	uptime func() time.Duration // the monotonic clock
	wake   chan struct{}        // triggers a query of the time sources

	mu        sync.Mutex         // guards the fields below
	origin    time.Time          // origin of the wall clock
	believed  time.Time          // origin of the last trusted time
	api       time.Time          // origin of the API's clock, or zero while unknown
	source    string             // time source in use, or "" for the wall clock
	confirmed bool               // the API or NTP confirmed the time since the last jump
	jumps     int                // number of clock jumps
	doubt     *clockDoubt        // nil if the clock is not in doubt
	sureUntil time.Duration      // uptime at which the result of the last check expires
	stopWork  context.CancelFunc // cancels the work function of Node.Lead
}

// A clockDoubt describes a clock jump that is not yet confirmed or corrected.
type clockDoubt struct {
	since   time.Duration // uptime when the doubt began
	forward bool
	atStart bool // the jump was found at startup and may be downtime
	asked   bool // the time sources were queried without a result
}

// clockEvidence holds the answers of the other time sources.
type clockEvidence struct {
	jumps        int       // value of checkedClock.jumps before the sources were queried
	api          time.Time // origin of the API's clock, or zero for no answer
	noAPI        bool      // there is no API, or its response has no time
	synchronized bool      // NTP has synchronized the wall clock
	voters       clockView
}

// newCheckedClock returns a clock for a node. The argument "stored" is the last timestamp in
// the node's store, in Unix milliseconds.
func newCheckedClock(wall func() time.Time, uptime func() time.Duration, stored int64) *checkedClock {
	c := &checkedClock{wall: wall, uptime: uptime, wake: make(chan struct{}, 1), stopWork: func() {}}
	c.origin = c.originOf(wall())
	c.believed = c.origin
	last := c.originOf(time.UnixMilli(stored))
	if gap := c.origin.Sub(last); stored != 0 && (gap > maxDowntime || gap < -maxJump) {
		c.believed, c.doubt = last, &clockDoubt{since: uptime(), forward: gap > 0, atStart: true}
	}
	return c
}

func (c *checkedClock) originOf(now time.Time) time.Time { return now.Round(0).Add(-c.uptime()) }

func withinMaxJump(a, b time.Time) bool { return a.Sub(b).Abs() <= maxJump }

func (c *checkedClock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nowLocked()
}

// nowLocked returns the time. If it detects a clock jump, it first stops the leader's work.
// This prevents the leader from committing decisions based on an unchecked time.
func (c *checkedClock) nowLocked() time.Time {
	wall, was := c.wall(), c.origin
	c.origin = c.originOf(wall)
	if !withinMaxJump(c.origin, was) {
		c.jumps, c.api, c.confirmed = c.jumps+1, time.Time{}, false
		c.doubt = &clockDoubt{since: c.uptime(), forward: c.origin.After(c.believed)}
		c.stopWork()
		if withinMaxJump(c.origin, c.believed) { // the clock has returned to the trusted time
			c.settleLocked(c.origin, "")
		}
		c.trigger()
	}
	if c.source != "" {
		return c.believed.Add(c.uptime())
	}
	if c.doubt == nil {
		c.believed = c.origin
	}
	return wall
}

func (c *checkedClock) trigger() {
	select {
	case c.wake <- struct{}{}:
	default:
	}
}

func (c *checkedClock) settleLocked(origin time.Time, source string) {
	if !withinMaxJump(origin, c.believed) {
		c.stopWork()
	}
	// The sources are only accurate to a second, so ignore a smaller difference.
	if source != "" && origin.Sub(c.believed).Abs() <= time.Second {
		origin = c.believed
	}
	c.believed, c.source, c.doubt, c.sureUntil = origin, source, nil, c.uptime()+maxJump
}

// judge decides which time source is right. If the API and the wall clock disagree, the API
// normally wins. The wall clock wins if NTP keeps it synchronized. The wall clock also wins if
// it has been confirmed since its last jump.
func (c *checkedClock) judge(e clockEvidence) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nowLocked(); e.jumps != c.jumps {
		return
	}
	answered := !e.api.IsZero()
	outvoted := e.voters.outvoted && e.voters.offset.Abs() > maxJump
	if answered || e.noAPI {
		c.api = e.api
	}
	switch {
	case answered && withinMaxJump(e.api, c.origin), e.synchronized && !outvoted:
		c.confirmed = true
		c.settleLocked(c.origin, "")
	case answered && (!c.confirmed || c.doubt != nil):
		c.confirmed = false
		c.settleLocked(e.api, sourceAPI)
	// The API did not answer this query. Keep using the time derived from its last answer.
	case c.source == sourceAPI && c.doubt == nil:
	case outvoted:
		c.settleLocked(c.origin.Add(-e.voters.offset), sourceVoters)
	case c.doubt != nil:
		c.judgeAloneLocked(e)
	case c.source == sourceVoters && (e.voters.agreed || withinMaxJump(c.origin, c.believed)):
		c.settleLocked(c.origin, "")
	}
}

// judgeAloneLocked decides whether to accept a clock jump when neither the API nor NTP knows
// the time.
//
// A jump forward is accepted at once if a majority agrees. So is one at the start, if there is no route
// to Alibaba Cloud, or if an endpoint accepts the connection but gives no Date in time.
func (c *checkedClock) judgeAloneLocked(e clockEvidence) {
	d := c.doubt
	d.asked = true
	waited := c.uptime() - d.since
	switch {
	case d.forward && (e.voters.agreed || waited >= forwardJumpDelay || d.atStart && e.noAPI),
		waited >= backwardJumpDelay && c.origin.Year() >= firstYear:
		c.settleLocked(c.origin, "")
	}
}

// sure reports whether the time was checked recently. If not, it marks the time as in doubt and
// requests a new check.
func (c *checkedClock) sure() bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nowLocked(); c.doubt == nil && c.uptime() >= c.sureUntil {
		c.doubt = &clockDoubt{since: c.uptime()}
		c.trigger()
	}
	return c.doubt == nil
}

// admit reports whether the leader may start sending messages. If so, the function "stop" will
// be called when sending must end.
//
// A clock in doubt normally blocks sending. The exception is a backward jump that the other
// sources were asked about without a result. The leader then continues from the timestamp of
// the last store command.
func (c *checkedClock) admit(stop context.CancelFunc) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.nowLocked(); c.doubt != nil && (c.doubt.forward || !c.doubt.asked) {
		return false
	}
	c.stopWork = stop
	return true
}

// interrupt cancels the work function of Node.Lead.
func (c *checkedClock) interrupt() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.stopWork()
}

// hint reports whether the Date header of an API response differs from the wall clock. If they
// match, the wall clock counts as confirmed. A difference proves nothing, because the response
// may have been delayed.
func (c *checkedClock) hint(date time.Time) (differs bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	agrees := withinMaxJump(c.originOf(date), c.origin)
	c.confirmed = c.confirmed || agrees && c.doubt == nil && c.source == ""
	return !agrees
}

// A clockStatus is the state of a checkedClock at one moment.
type clockStatus struct {
	jumps      int
	doubted    bool
	unasked    bool // in doubt, and the sources were not queried yet
	source     string
	ahead      time.Duration // wall clock minus the last trusted time
	apiKnown   bool
	aheadOfAPI time.Duration
}

func (c *checkedClock) status() clockStatus {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.nowLocked()
	s := clockStatus{jumps: c.jumps, doubted: c.doubt != nil, source: c.source, ahead: c.origin.Sub(c.believed)}
	s.unasked = s.doubted && !c.doubt.asked
	if !c.api.IsZero() {
		s.apiKnown, s.aheadOfAPI = true, c.origin.Sub(c.api)
	}
	return s
}

// fault returns an error that describes a wrong wall clock. It returns nil if the clock is
// right.
func (s clockStatus) fault() error {
	switch {
	case s.doubted && s.ahead.Abs() > maxJump:
		return phrasef("this node's clock is %s the last known time, and no other source confirms it yet", aheadOf(s.ahead))
	case s.source != "":
		return phrasef("this node's clock is %s %s, whose time the node uses instead", aheadOf(s.ahead), errors.New(s.source))
	case s.aheadOfAPI.Abs() > maxJump:
		return phrasef("this node's clock is %s %s", aheadOf(s.aheadOfAPI), phrasef(sourceAPI))
	}
	return nil
}

func aheadOf(d time.Duration) error {
	if d < 0 {
		return phrasef("%v behind", d.Abs().Round(time.Second))
	}
	return phrasef("%v ahead of", d.Round(time.Second))
}
