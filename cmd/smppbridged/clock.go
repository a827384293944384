package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"smppbridge/cluster"
)

// clockOffsetVariable gives a node a wrong clock, for tests that cannot set the machine's. Its value is a duration.
const clockOffsetVariable = "SMPPBRIDGE_TEST_CLOCK_OFFSET"

// clockSources gives the cluster this node's clock, and the sources that it is checked against.
func (n *node) clockSources(cfg *cluster.Config) error {
	cfg.Now = n.opts.Now
	if text := os.Getenv(clockOffsetVariable); text != "" {
		offset, err := time.ParseDuration(text)
		if err != nil {
			return fmt.Errorf("%s: %w", clockOffsetVariable, err)
		}
		cfg.Now = func() time.Time { return time.Now().Add(offset) }
	}
	if cfg.Now == nil { // NTP only vouches for the machine's clock
		cfg.Synchronized = ntpSynchronized
	}
	// The client does not exist yet. It does when the bridge runs, and the cluster does not ask before.
	cfg.APITime = func(ctx context.Context) (time.Time, error) { return n.sender.Time(ctx) }
	return nil
}

// clockCheckWithin is how long a start waits for the first check of the clock.
const clockCheckWithin = 5 * time.Second

// awaitClock keeps the first messages from getting their validity by a wrong clock.
func (n *node) awaitClock(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, clockCheckWithin)
	defer cancel()
	n.cluster.AwaitClock(ctx)
	return nil
}
