package dispatch

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"smppbridge/bridge/feature/resubmit"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// errorDelay is the wait after a round of sending has failed or made no progress.
const errorDelay = 100 * time.Millisecond

// A leadership sends due messages during one of this node's terms as Raft leader. It works in
// rounds. Each round plans API calls, records them with the store command Begin, and starts
// them.
type leadership struct {
	node    *state.Node
	current *policy.Current
	sender  provider.Sender
	metrics *dispatchMetrics
	paused  *policy.GlobalPause // see Dispatcher.Pause
	turn    chan struct{}       // see Dispatcher.Hold

	routes   *routeStates
	recorder *recorder
	refunds  *pendingRefunds
	calls    sync.WaitGroup // API calls in flight

	// Only leadership.loop uses the following fields.
	planner   *planner
	cpuLimit  *cpuLimit
	queues    phoneQueues
	resubmits *resubmit.Watch // nil while no copy waits
	queued    <-chan struct{} // signals new messages to send
	beginRate commandRate
	streamGap func() time.Duration // see Options
}

func newLeadership(d *Dispatcher) *leadership {
	routes := newRouteStates(d.node, d.policy)
	routes.monitor = d.monitor
	routes.carrier = d.carrier
	return &leadership{
		node: d.node, current: d.policy, sender: d.sender, metrics: d.metrics, paused: &d.paused, turn: d.turn,
		routes:   routes,
		recorder: &recorder{node: d.node, results: d.outcomes, routes: routes, outcomes: make(chan endedCall, maxOutcomes)},
		refunds:  newPendingRefunds(),
		planner: &planner{
			node: d.node, current: d.policy, routes: routes, results: d.outcomes, prefer: d.prefer,
			newest: newNewest(d.node), lines: newLines(),
		},
		cpuLimit: newCPULimit(),
		queues:   make(phoneQueues),

		streamGap: d.streamGap,
	}
}

// run sends messages until ctx ends. It then waits for the API calls in flight, and commits
// their outcomes.
func (l *leadership) run(ctx context.Context) error {
	finished := make(chan struct{})
	go func() { // ends when recorder.outcomes is closed below
		defer close(finished)
		l.recorder.run(context.WithoutCancel(ctx))
	}()
	err := l.loop(ctx)
	l.calls.Wait()
	close(l.recorder.outcomes)
	<-finished
	return err
}

// loop runs rounds until ctx ends. Between rounds, it waits until there may be new work. For
// example, a message may become due, or a route may get free capacity.
func (l *leadership) loop(ctx context.Context) error {
	var stop func()
	l.queued, stop = l.node.Store.Watch(store.WatchSend)
	defer stop()
	timer := time.NewTimer(state.IdleScanInterval)
	defer timer.Stop()
	for {
		wait, err := l.roundUnlessHeld(ctx)
		if err != nil {
			if ctx.Err() != nil {
				return ctx.Err()
			}
			level := slog.LevelWarn
			if errors.Is(err, store.ErrNotProposed) { // leadership is moving to another node
				level = slog.LevelInfo
			}
			l.node.Log.Log(ctx, level, "dispatch", "err", err)
			state.Sleep(ctx, errorDelay) // an immediate retry would fail again
			continue
		}
		if wait == 0 {
			continue
		}
		timer.Reset(wait)
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-timer.C:
		case <-l.queued:
		case <-l.routes.freed:
		case <-l.current.Changed:
		}
	}
}

// round plans and starts API calls for due messages, at most one call per free worker. It
// returns the maximum time to wait before the next round.
func (l *leadership) round(ctx context.Context) (time.Duration, error) {
	l.metrics.rounds.Inc()
	l.refunds.settleWaiting(l.node.Store, l.node.Steady())
	if l.paused.Load() {
		return state.IdleScanInterval, nil
	}
	pol := l.current.Load()
	now, err := l.current.LoadPauses()
	if err != nil {
		return 0, err
	}
	l.planner.usePolicy(pol, now)
	l.planner.learnEnded(l.recorder.takeEnded())
	plan := &roundPlan{policy: pol, now: l.node.Clock(), seen: make(map[store.Number]bool), wait: state.IdleScanInterval}
	l.routes.learnConfirmed(l.recorder.results)
	free, tries := l.freeCalls()
	l.pingRoutes(ctx, pol)
	if free+tries == 0 {
		return l.routes.untilRoom(), nil
	}
	l.planner.prepare(plan)
	err = l.planner.planProbes(plan)
	if plan.free = len(plan.calls) + min(free, maxRoundCalls); err == nil {
		err = l.planner.planCalls(plan)
	}
	plan.endRound()
	if err != nil {
		l.abandon(plan.calls)
		return 0, fmt.Errorf("read due messages: %w", err)
	}
	if wait, ok := l.stillValid(plan); !ok {
		l.abandon(plan.calls)
		return wait, nil
	}
	if err := l.holdCopies(plan); err != nil {
		l.abandon(plan.calls)
		return 0, fmt.Errorf("look for resubmits: %w", err)
	}
	l.dropOutdated(plan)
	return l.execute(ctx, plan)
}

// freeCalls returns the number of API calls that can start in this round. It also
// returns how many routes need a probe. A probe is an API call that tests whether a failed
// route works again. Probes are exempt from cpuLimit, so that hanging calls cannot block a
// probe.
func (l *leadership) freeCalls() (free, tries int) {
	c := l.routes.startRound(l.planner.inForce, l.planner.pauses)
	allowed := l.cpuLimit.allow(l.node.Now(), c.workers, l.node.Store.LastNumber())
	return max(0, min(c.room, allowed-c.running)), c.probes
}

// stillValid reports whether a round's plan is still valid. The plan becomes invalid when the
// policy changes, or when traffic is paused or resumed. The returned duration is then the wait
// before planning again.
func (l *leadership) stillValid(plan *roundPlan) (time.Duration, bool) {
	cur, ok := l.current.LoadLatest()
	if !ok { // this node has not loaded the latest policy yet
		return state.IdleScanInterval, false
	}
	now, err := l.current.LoadPauses()
	return 0, cur == plan.policy && err == nil && now == l.planner.pauses && !l.paused.Load()
}

// abandon drops API calls that were planned but not started. It frees their workers and puts
// their messages back into the backlog.
func (l *leadership) abandon(calls []*call) {
	for _, c := range calls {
		for i := range c.members {
			c.members[i].from.putBack(&c.members[i])
		}
		c.refund()
		l.routes.abandon(c)
	}
}

// execute sets the final state of the messages in plan.closing, and starts the API calls in
// plan.calls.
func (l *leadership) execute(ctx context.Context, plan *roundPlan) (time.Duration, error) {
	if len(plan.closing) > 0 {
		wait, err := l.close(ctx, plan.closing)
		if err != nil {
			l.abandon(plan.calls)
		}
		if err != nil || len(plan.calls) == 0 {
			return wait, err
		}
	}
	if len(plan.calls) > 0 {
		wait, err := l.begin(ctx, plan)
		l.planner.share.countCalls(plan.served)
		if err == nil && wait == 0 && plan.drained() {
			l.awaitMoreMessages(ctx)
		}
		return wait, err
	}
	if plan.more {
		return 0, nil
	}
	next, err := l.planner.untilNextDue(plan.now)
	return min(next, plan.wait, l.routes.untilRoom()), err
}

// close gives messages a final state without sending them. It returns how long to wait if the
// round has nothing else to do.
func (l *leadership) close(ctx context.Context, items []store.CloseItem) (time.Duration, error) {
	res, err := l.node.Cluster.Propose(ctx, &store.Close{Items: items})
	if err != nil {
		return 0, fmt.Errorf("close %d messages: %w", len(items), err)
	}
	if r, ok := res.(*store.CloseResult); ok && r.Applied == 0 {
		// The store changed no message. For example, the messages may not have expired yet by
		// the store's clock.
		return errorDelay, nil
	}
	return 0, nil
}
