package cluster

import (
	"context"
	"errors"
	"fmt"
	"time"

	"smppbridge/store"
)

const (
	// apiTimeout is the timeout of a query for the API's time. It also limits how old the
	// returned time can be.
	apiTimeout = 10 * time.Second

	// These are the intervals between queries for the API's time, as multiples of
	// Config.PulseInterval.
	askWhenWrong = 5
	askWhenRight = 600
)

// NoteAPIDate compares the Date header of an SMS API response with the wall clock. If they
// differ, the node soon calls Config.APITime.
func (n *Node) NoteAPIDate(date time.Time) {
	if n.checked.hint(date) {
		n.dateDiffers.Store(true)
	}
}

// CorrectedTime returns the API's time if this node uses it instead of the wall clock.
// Otherwise it returns the zero time.
func (n *Node) CorrectedTime() time.Time {
	if n.checked.status().source != sourceAPI {
		return time.Time{}
	}
	return n.checked.now()
}

// ClockFault returns an error if this node's clock is wrong, or if the timestamp of the last
// command is in the future.
func (n *Node) ClockFault() error {
	if err := n.checked.status().fault(); err != nil {
		return err
	}
	if view := n.compareWithVoters(); view.outvoted {
		return fmt.Errorf("this node's clock is %s %s", aheadOf(view.offset), sourceVoters)
	}
	if lead := n.stateLead(); lead > maxJump {
		return fmt.Errorf("the time of the stored state is %s this node's clock", aheadOf(lead))
	}
	return nil
}

// AwaitClock blocks after a clock jump until the other time sources have been queried or ctx
// ends. Without a clock jump it returns at once. Node.Lead must be running.
func (n *Node) AwaitClock(ctx context.Context) {
	for n.checked.status().unasked {
		if !pause(ctx, retryPause) {
			return
		}
	}
}

// stateLead returns how far the state's clock is ahead of this node's time. The state's clock
// is the timestamp of the last applied command.
func (n *Node) stateLead() time.Duration {
	return store.FromMillis(n.store.Clock()).Sub(n.checked.now())
}

// A clockWatch queries the time sources for a node's checkedClock, and logs clock errors.
type clockWatch struct {
	node    *Node
	asked   time.Time // time of the last API query
	alarmed time.Time // when an error was last logged; zero while the clock is right
	jumps   int       // number of clock jumps already logged
}

// run checks the clock periodically until ctx ends.
func (w *clockWatch) run(ctx context.Context) {
	n := w.node
	tick := time.NewTicker(n.cfg.PulseInterval)
	defer tick.Stop()
	for {
		n.checked.judge(w.gather(ctx))
		if n.IsLeader() && n.mustRewind() {
			n.checked.interrupt()
		}
		w.log()
		select {
		case <-tick.C:
		case <-n.checked.wake:
		case <-ctx.Done():
			return
		}
	}
}

func (w *clockWatch) gather(ctx context.Context) clockEvidence {
	n := w.node
	s := n.checked.status()
	e := clockEvidence{jumps: s.jumps, synchronized: n.cfg.Synchronized != nil && n.cfg.Synchronized()}
	e.voters = n.compareWithVoters()
	far := e.voters.offset.Abs() > maxJump
	every := askWhenRight * n.cfg.PulseInterval
	switch {
	case s.doubted && e.synchronized && !far:
		return e
	case s.unasked, far && e.voters.outvoted && s.source == "":
		every = 0
	case s.doubted, s.fault() != nil, far, n.dateDiffers.Load():
		every = askWhenWrong * n.cfg.PulseInterval
	}
	if time.Since(w.asked) >= every {
		n.dateDiffers.Store(false)
		e.api, e.noAPI = w.askAPI(ctx)
		w.asked = time.Now()
	}
	return e
}

// askAPI returns the API's time minus this node's uptime, or zero if the query fails. The
// second result is true if no API provides the time.
func (w *clockWatch) askAPI(ctx context.Context) (origin time.Time, none bool) {
	n := w.node
	if n.cfg.APITime == nil {
		return time.Time{}, true
	}
	ctx, cancel := context.WithTimeout(ctx, apiTimeout)
	defer cancel()
	began := time.Now()
	now, err := n.cfg.APITime(ctx)
	origin = n.checked.originOf(now)
	if err != nil || time.Since(began) > apiTimeout { // after a long delay, such as a suspension of this process, the time is outdated
		n.log.DebugContext(ctx, "time of the SMS API not known", "err", err)
		return time.Time{}, errors.Is(err, errors.ErrUnsupported)
	}
	return origin, false
}

func (w *clockWatch) log() {
	n := w.node
	if jumps := n.checked.status().jumps; jumps != w.jumps {
		w.jumps = jumps
		n.log.Warn("this node's clock has jumped", "node", n.cfg.NodeID)
	}
	switch err := n.ClockFault(); {
	case err == nil && !w.alarmed.IsZero():
		w.alarmed = time.Time{}
		n.log.Info("clock is right again", "node", n.cfg.NodeID)
	case err != nil && time.Since(w.alarmed) >= clockLogInterval:
		w.alarmed = time.Now()
		n.log.Error("clock is wrong", "node", n.cfg.NodeID, "err", err)
	}
}

// mustRewind reports whether the state's clock is known to be ahead and the cluster supports
// store.Rewind.
func (n *Node) mustRewind() bool {
	return n.stateLead() > maxJump && n.store.ClusterVersion() >= store.Since(&store.Rewind{}) && n.checked.sure()
}

// awaitTime waits until the time is reliable enough to call the work function of Node.Lead. If
// the state's clock is ahead, awaitTime first sets it back with a Rewind command. The work
// function starts only afterwards, so it never sees the old timestamps.
//
// The stop function must cancel ctx. awaitTime returns false if ctx has ended.
func (n *Node) awaitTime(ctx context.Context, r *leaderTerm, stop context.CancelFunc) bool {
	if n.stateLead() > maxJump {
		_ = n.raise(ctx, r) // Rewind needs a recent cluster version; if raising it fails, the leader retries later
	}
	for {
		if n.mustRewind() {
			n.rewind(r)
		} else if n.checked.admit(stop) {
			break
		}
		if !pause(ctx, retryPause) {
			return false
		}
	}
	if !withinMaxJump(n.clock.now().Round(0), n.checked.now()) { // the steadyClock still shows the wrong time
		n.clock.reset(store.FromMillis(n.store.Clock()))
	}
	return ctx.Err() == nil
}

// rewind commits a Rewind. If that fails, the state is still ahead, and awaitTime tries again.
func (n *Node) rewind(r *leaderTerm) {
	lead, to := n.stateLead(), n.checked.now()
	if !n.checked.sure() { // the clock has just jumped again
		return
	}
	n.clock.reset(time.Time{})
	if _, err := n.commit(r, &store.Rewind{To: to.UnixMilli()}); err != nil {
		n.log.Warn("cannot put the time of the state back", "err", err)
		return
	}
	n.log.Warn("time of the state put back", "node", n.cfg.NodeID, "ahead_ms", lead.Milliseconds())
}
