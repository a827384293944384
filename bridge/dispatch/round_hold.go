package dispatch

import (
	"context"
	"fmt"
	"math"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// holdPoll is how often Hold looks for attempts without an outcome.
const holdPoll = 10 * time.Millisecond

// Hold calls f at a moment when each API call has a committed outcome, and starts no call until f
// returns. So a change of leader during f makes no call uncertain.
func (d *Dispatcher) Hold(ctx context.Context, f func() error) error {
	select {
	case d.turn <- struct{}{}:
		defer func() { <-d.turn }()
	case <-ctx.Done():
		return ctx.Err()
	}
	for {
		calling, err := d.node.Store.Due(store.ActionCall, math.MaxInt64, 1)
		if err != nil {
			return fmt.Errorf("read the calls in flight: %w", err)
		}
		if len(calling) == 0 {
			return f()
		}
		if !state.Sleep(ctx, holdPoll) {
			return ctx.Err()
		}
	}
}

// roundUnlessHeld runs a round after any Hold has ended.
func (l *leadership) roundUnlessHeld(ctx context.Context) (time.Duration, error) {
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
		return l.round(ctx)
	case <-ctx.Done():
		return 0, ctx.Err()
	}
}
