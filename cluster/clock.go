package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"smppbridge/store"
)

const (
	// maxClockSkew is the maximum clock skew between nodes.
	maxClockSkew = 2 * time.Second

	// If the wall clock jumps by more than maxClockStep, the new time is checked against the
	// other voters' clocks.
	maxClockStep = 500 * time.Millisecond

	// clockMaxAge is how long a reading of another node's clock stays valid.
	clockMaxAge = 10 * time.Second

	// clockWait is the maximum time that a new leader waits to read the other nodes' clocks.
	clockWait = time.Second

	// clockLogInterval is the minimum time between two log messages about a wrong clock.
	clockLogInterval = time.Minute
)

// errClockOff means that a new leader must not accept commands because its clock is wrong.
var errClockOff = errors.New("this node's clock is off: a majority of the voters agrees on another time")

// A steadyClock provides the timestamps of Raft commands. It usually follows the wall clock. A
// wrong timestamp is hard to undo, because the store keeps the highest timestamp as its current
// time. So the steadyClock ignores the wall clock in two cases:
//
//   - The wall clock jumps, and a majority of the voters disagrees with the new time. The
//     steadyClock then follows the monotonic clock. This lasts until the wall clock is right
//     again or this node has handed over leadership.
//   - The leader's wall clock is set back, and no majority disagrees with the new time. The
//     steadyClock then waits for the wall clock to catch up. For a small difference, the
//     steadyClock stands still. For a large difference, it runs at half speed, because a
//     stopped clock would block rate limits and retries.
type steadyClock struct {
	wall     func() time.Time
	outvoted func() bool
	leading  func() bool

	mu     sync.Mutex
	anchor time.Time // guarded by mu; the last reading, initially zero
	at     time.Time // guarded by mu; monotonic time of that reading
}

// reset sets the clock to the later of two times: the wall clock's time and the floor argument.
// A new leader calls reset with the timestamp of the last command.
func (c *steadyClock) reset(floor time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.anchor, c.at = c.wall(), time.Now()
	if floor.After(c.anchor) {
		c.anchor = floor
	}
}

func (c *steadyClock) now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	wall, now := c.wall(), time.Now()
	shown := wall
	if !c.anchor.IsZero() {
		passed := now.Sub(c.at)
		steady, slow := c.anchor.Add(passed), c.anchor.Add(passed/2)
		// Compare Unix times, because Time.Sub uses monotonic readings and would miss a jump.
		switch step := time.Duration(wall.UnixNano() - steady.UnixNano()); {
		case step.Abs() > maxClockStep && c.outvoted():
			shown = steady
		case step < -maxClockStep && slow.UnixNano() > wall.UnixNano() && c.leading():
			shown = slow
		case step < 0 && c.anchor.UnixNano() > wall.UnixNano() && c.leading():
			shown = c.anchor
		}
	}
	c.anchor, c.at = shown, now
	return shown
}

// Now returns the time that this node uses for scheduling and for the timestamps of commands.
// It ignores a jump of the wall clock if a majority disagrees with the new time.
func (n *Node) Now() time.Time { return withMonotonic(n.clock.now()) }

// A clockView is the result of comparing this node's clock with the other voters' clocks.
type clockView struct {
	offset   time.Duration // this node's time minus the median time of the other voters
	known    bool          // at least one other voter's time is known
	outvoted bool          // a majority of all voters agrees on a different time
	agreed   bool          // this node belongs to a majority whose clocks agree
}

// compareWithVoters compares this node's clock with the median of the other voters' clocks. If
// there are two middle values, it uses the value nearer to this node's clock.
//
// This node's clock counts as wrong ("outvoted") only if a majority of all voters agrees on
// another time. With a weaker rule, two nodes that disagree could pass leadership back and
// forth forever.
//
// The responses of the SMS provider's API also carry a time. If the majority's time is far from
// both the API's time and this node's time, the majority is ignored.
func (n *Node) compareWithVoters() clockView {
	others, quorum := n.otherVoters()
	now, wall := time.Now(), n.cfg.Now()
	var ahead []time.Duration
	for _, s := range others {
		if p := n.peers.get(string(s.ID)); p.heardWithin(clockMaxAge) {
			ahead = append(ahead, p.clockAt(now).Sub(wall))
		}
	}
	view := compareClocks(ahead, quorum)
	if s := n.checked.status(); s.apiKnown && view.offset.Abs() > maxJump && (view.offset-s.aheadOfAPI).Abs() > maxJump {
		view.outvoted = false
	}
	return view
}

// compareClocks computes a clockView from the offsets of the other clocks. A positive offset
// means that the other clock is ahead.
func compareClocks(ahead []time.Duration, quorum int) clockView {
	if len(ahead) == 0 {
		return clockView{}
	}
	slices.Sort(ahead)
	median := ahead[len(ahead)/2]
	if low := ahead[(len(ahead)-1)/2]; low.Abs() < median.Abs() {
		median = low
	}
	agree := 0
	for _, a := range ahead {
		if (a - median).Abs() <= maxClockSkew {
			agree++
		}
	}
	off := median.Abs() > maxClockSkew
	return clockView{offset: -median, known: true, outvoted: off && agree >= quorum, agreed: !off && agree+1 >= quorum}
}

func (n *Node) outvoted() bool { return n.compareWithVoters().outvoted }

// clockAgrees reports whether a voter's clock is near the median of the voters' clocks. If this
// node takes its time from the SMS API, a clock near the API's time is accepted too. The result
// is also true if the voter's time is unknown.
func (n *Node) clockAgrees(p peerState, view clockView) bool {
	if !view.known || !p.heardWithin(clockMaxAge) {
		return true
	}
	ahead := p.clockAt(time.Now()).Sub(n.cfg.Now())
	if s := n.checked.status(); s.source == sourceAPI && (ahead+s.ahead).Abs() <= maxClockSkew {
		return true
	}
	return (ahead + view.offset).Abs() <= maxClockSkew
}

// watchClock logs an error if this node's clock skew is too large. pollLoop calls it.
func (n *Node) watchClock() {
	view := n.compareWithVoters()
	n.clockOffset.Store(int64(view.offset))
	if view.offset.Abs() <= maxClockSkew {
		return
	}
	if time.Since(n.clockAlarmed) < clockLogInterval && !n.clockAlarmed.IsZero() {
		return
	}
	n.clockAlarmed = time.Now()
	n.log.Error("this node's clock is off", "node", n.cfg.NodeID, "ahead_ms", view.offset.Milliseconds())
}

// checkClock runs on a new leader. If a majority disagrees with the leader's clock, it hands
// over leadership. Before deciding, it waits for one attempt to read each voter's clock. The
// attempts need not succeed, because the previous leader is often down.
func (n *Node) checkClock(r *leaderTerm) error {
	ctx, cancel := n.termContext(context.Background(), r)
	defer cancel()
	limit := time.Now().Add(clockWait)
	for !n.clocksTried() && time.Now().Before(limit) {
		n.peers.trigger()
		if !pause(ctx, retryPause) {
			return ErrNotLeader
		}
	}
	if n.outvoted() {
		return errors.Join(errClockOff, n.yield(r))
	}
	n.clock.reset(store.FromMillis(n.store.Clock()))
	return nil
}

// clocksTried reports whether every other voter has been polled at least once.
func (n *Node) clocksTried() bool {
	others, _ := n.otherVoters()
	for _, s := range others {
		if n.peers.get(string(s.ID)).tried.IsZero() {
			return false
		}
	}
	return true
}

// guardClock hands leadership over if a majority disagrees with the leader's clock. It runs
// periodically.
func (n *Node) guardClock(_ context.Context, r *leaderTerm) error {
	if !n.outvoted() {
		return n.yieldToRightClock(r)
	}
	if err := n.yield(r); err != nil {
		return fmt.Errorf("%w: %w", errClockOff, err)
	}
	return nil
}

// yieldToRightClock hands over leadership to a voter whose clock matches the SMS API's clock.
// It does so only if the API has shown that this node's clock is wrong.
func (n *Node) yieldToRightClock(r *leaderTerm) error {
	if n.checked.status().source != sourceAPI {
		return nil
	}
	others, _ := n.otherVoters()
	for _, s := range others {
		p := n.peers.get(string(s.ID))
		if p.heardWithin(n.statusMaxAge()) && p.clockAt(time.Now()).Sub(n.checked.now()).Abs() <= maxClockSkew {
			return n.yieldTo(r, string(s.ID))
		}
	}
	return nil
}
