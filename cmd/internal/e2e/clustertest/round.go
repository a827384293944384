//go:build linux

package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"
)

// These timeouts and limits apply to a round, which is one run of a fault scenario.
const (
	flowTimeout       = defaultTimeout         // timeout for traffic to start on every node
	flowCount         = 15                     // messages that each node must accept before the fault
	trafficAfterFault = 800 * time.Millisecond // duration of traffic after the fault has ended
	answerSlack       = defaultTimeout         // timeout for the last responses (longer than answerTimeout)
	drainTimeout      = 2 * defaultTimeout     // timeout for the last receipts

	responseTimeout = 2 * time.Second // the nodes' timeout for deliver_sm
)

// A round injects one fault while ESMEs submit messages.
type round struct {
	cluster *cluster
	book    *book
	traffic *traffic
	random  *rand.Rand
	options options
	number  int

	disturbances []disturbance
	faultStart   time.Time     // when the fault began
	exitsAllowed bool          // whether nodes are allowed to exit during this round
	outage       time.Duration // longest interruption of service (see round.measure)
	outageAt     time.Duration // start of the outage, relative to the fault
	stall        time.Duration // longest time for which the test machine was unresponsive
}

// A scene is a test scenario with one kind of fault.
type scene struct {
	name    string
	nodes   int  // The scene needs at least this many nodes.
	core    bool // The scene runs even with a small --rounds.
	long    bool // The scene runs only with --long.
	quiet   bool // ESMEs that are bound to healthy nodes must see no errors.
	mixed   bool // The scene runs once, with the traffic from mix.go.
	hostile bool // The scene runs once, with its own cluster and the traffic from hostile.go.
	upgrade bool // Each round starts with a new cluster of the previous release.
	drains  bool // The scene drains nodes, and every submit must be accepted.
	// The scene changes the ids and hosts of nodes. It runs once, and its cluster is not
	// reused.
	moves bool
	play  func(ctx context.Context, r *round) error
}

// beginFault records that a fault begins on the given nodes.
func (r *round) beginFault(nodes ...*node) {
	now := time.Now()
	if r.faultStart.IsZero() {
		r.faultStart = now
	}
	for _, n := range nodes {
		r.disturbances = append(r.disturbances, disturbance{node: n.index, from: now})
	}
}

// endFault records the end of the fault on the given nodes. Their sessions still count as affected
// for a short time (the constant ackLossPeriod).
func (r *round) endFault(nodes ...*node) {
	for i := range r.disturbances {
		d := &r.disturbances[i]
		if d.to.IsZero() && slices.ContainsFunc(nodes, func(n *node) bool { return n.index == d.node }) {
			d.to = time.Now().Add(ackLossPeriod)
		}
	}
}

// follower returns a random follower, or the leader of a one-node cluster.
func (r *round) follower(ctx context.Context) (*node, error) {
	leader, err := r.cluster.leader(ctx)
	if err != nil {
		return nil, err
	}
	others := without(r.cluster.nodes, leader)
	if len(others) == 0 {
		return leader, nil
	}
	return others[r.random.IntN(len(others))], nil
}

// play runs the round and checks its results.
func (r *round) play(ctx context.Context, s scene, load float64) (tally, error) {
	c := r.cluster
	if err := c.awaitReady(ctx, c.nodes...); err != nil {
		return tally{}, fmt.Errorf("before the fault: %w", err)
	}
	c.lab.probe.reset()
	r.number = r.book.begin()
	since, limited := c.lab.api.mark(), c.lab.api.limitControls()
	r.traffic = startTraffic(ctx, c, r.book, s, load)
	defer r.traffic.close()
	err := r.flow(ctx)
	if err != nil {
		err = fmt.Errorf("before the fault: %w", err)
	} else if err = s.play(ctx, r); err != nil {
		err = fmt.Errorf("during the fault: %w", err)
	}
	c.lab.fabric.clear()
	// Skip the checks below. Messages are still in progress, so the totals would be wrong.
	if err != nil {
		return tally{}, err
	}
	if err := c.awaitReady(ctx, c.nodes...); err != nil {
		c.dump(ctx)
		return tally{}, fmt.Errorf("after the fault: %w", err)
	}
	err = r.settle(ctx, s)
	r.traffic.close()
	err = errors.Join(err, r.endings())
	entries := c.lab.api.entries(since)
	r.stall = c.lab.probe.peek()
	r.book.stalled(r.stall)
	t := r.book.judge(r.number, byKey(entries), r.disturbances)
	t.callsPerSecond = mostCalls(entries)
	// The API must never report an exceeded limit per phone number. The scene "mix" is exempt,
	// because it injects that error on purpose.
	if !s.mixed {
		t.overPhone = c.lab.api.limitControls() - limited
	}
	if s.mixed && t.share() < mixMinDelivered {
		err = errors.Join(err, fmt.Errorf("only %.1f%% of the accepted messages were delivered", 100*t.share()))
	}
	if s.hostile {
		err = errors.Join(err, r.checkHostile(&t))
	}
	r.measure()
	// The test machine froze long enough for deliver_sm to time out, so duplicate receipts are
	// allowed.
	if r.stall >= responseTimeout {
		t.extra, t.extraAllowed = 0, t.extraAllowed+t.extra
	}
	return t, err
}

// quiet reports whether an error from a healthy node counts as a test failure. Such errors are
// tolerated if the test machine was unresponsive for a while.
func (r *round) quiet(s scene) bool { return s.quiet && r.stall < stalled }

// flow waits until each node has accepted flowCount messages.
func (r *round) flow(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, flowTimeout)
	defer cancel()
	began := time.Now()
	for _, n := range r.cluster.nodes {
		if err := until(ctx, func() error {
			if got := r.book.since(began, n.index); got < flowCount {
				return fmt.Errorf("%s has accepted only %d messages", n.id, got)
			}
			return nil
		}); err != nil {
			return err
		}
	}
	return pause(ctx, time.Duration(r.random.IntN(300))*time.Millisecond)
}

// settle stops the traffic and waits until every accepted message has its receipt.
func (r *round) settle(ctx context.Context, s scene) error {
	r.endFault(r.cluster.nodes...)
	if err := pause(ctx, trafficAfterFault); err != nil {
		return err
	}
	r.traffic.stop()
	if err := r.drained(ctx, answerSlack, func() error {
		if answers, _ := r.book.waiting(); answers > 0 {
			return fmt.Errorf("%d submit_sm have no response", answers)
		}
		return nil
	}); err != nil {
		return err
	}
	within := drainTimeout
	if s.mixed {
		within = mixDrain
	}
	return r.drained(ctx, within, func() error {
		if _, receipts := r.book.waiting(); receipts > 0 {
			return fmt.Errorf("%d receipts are missing", receipts)
		}
		if n := r.cluster.lab.api.unreported(); n > 0 {
			return fmt.Errorf("the API has not pushed %d delivery reports", n)
		}
		return nil
	})
}

// The method "drained" retries f until it succeeds or the timeout expires.
func (r *round) drained(ctx context.Context, within time.Duration, f func() error) error {
	wait, cancel := context.WithTimeout(ctx, within)
	defer cancel()
	err := until(wait, f)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	if err != nil {
		return fmt.Errorf("timed out after %v waiting for the round to finish: %w", within, err)
	}
	return nil
}

// endings returns an error if any node exited unexpectedly.
func (r *round) endings() error {
	var list []string
	for _, n := range r.cluster.nodes {
		for _, e := range n.proc.takeEndings() {
			list = append(list, fmt.Sprintf("%s at %s: %v", n.id, clock(e.at), e.err))
		}
	}
	if len(list) == 0 || r.exitsAllowed {
		return nil
	}
	return fmt.Errorf("unexpected exits: %s", strings.Join(list, "; "))
}

// measure computes the length of the outage. This is the longest time that an ESME waited for a
// response from a healthy node. If no node was healthy, the outage is the longest time without
// an accepted message.
func (r *round) measure() {
	if r.faultStart.IsZero() {
		return
	}
	spared := func(n *node) bool { return !disturbed(r.disturbances, n.index, r.faultStart, r.faultStart.Add(1)) }
	d, from := r.book.gap(r.faultStart)
	if slices.ContainsFunc(r.cluster.nodes, spared) {
		d, from = r.book.longestWait(r.number, r.disturbances)
	}
	r.outage, r.outageAt = d, from.Sub(r.faultStart)
}
