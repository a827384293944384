package main

import (
	"context"
	"fmt"
	"os"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/ntp"
)

// clockOffsetVariable is an environment variable for tests, which cannot set the machine's
// clock. Its value is a duration that is added to the node's time.
const clockOffsetVariable = "SMPPBRIDGE_TEST_CLOCK_OFFSET"

// clockSources sets the node's clock in cfg. It also sets the two sources that are used to
// check this clock: the NTP status and the time that the provider's API reports.
func (n *node) clockSources(cfg *cluster.Config) error {
	cfg.Now = n.opts.Now
	if text := os.Getenv(clockOffsetVariable); text != "" {
		offset, err := time.ParseDuration(text)
		if err != nil {
			return fmt.Errorf("%s: %w", clockOffsetVariable, err)
		}
		cfg.Now = func() time.Time { return time.Now().Add(offset) }
	}
	if cfg.Now == nil { // The NTP status describes the system clock, so use it only with that clock.
		cfg.Synchronized = ntp.Synchronized
	}
	// The closure is needed because n.sender is still nil here. It is set before the cluster
	// first calls APITime.
	cfg.APITime = func(ctx context.Context) (time.Time, error) { return n.sender.Time(ctx) }
	return nil
}

// clockCheckWithin is the maximum time that startup waits for the first clock check.
const clockCheckWithin = 5 * time.Second

// awaitClock waits until the node has checked its clock for the first time. Without this wait,
// a wrong clock could give the first messages a wrong expiry time.
func (n *node) awaitClock(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, clockCheckWithin)
	defer cancel()
	n.cluster.AwaitClock(ctx)
	return nil
}
