package node

import (
	"context"
	"fmt"
	"os"
	"time"

	"smppbridge/cluster"
	"smppbridge/cmd/internal/host/ntp"
)

// clockOffsetVariable names an environment variable that holds a duration. The duration is
// added to the node's time. Tests use the variable because they cannot set the machine's clock.
const clockOffsetVariable = "SMPPBRIDGE_TEST_CLOCK_OFFSET"

// clockSources sets the node's clock in cfg. It also configures two ways to check this clock.
// One is the NTP status, and the other is the time of the provider's API.
func (n *Node) clockSources(cfg *cluster.Config) error {
	cfg.Now = n.opts.Now
	if text := os.Getenv(clockOffsetVariable); text != "" {
		offset, err := time.ParseDuration(text)
		if err != nil {
			return fmt.Errorf("%s: %w", clockOffsetVariable, err)
		}
		cfg.Now = func() time.Time { return time.Now().Add(offset) }
	}
	// The NTP status is relevant only if the node uses the system clock.
	if cfg.Now == nil {
		cfg.Synchronized = ntp.Synchronized
	}
	// The closure is needed because n.Sender is still nil here. The node sets n.Sender before
	// the first call of APITime.
	cfg.APITime = func(ctx context.Context) (time.Time, error) { return n.Sender.Time(ctx) }
	return nil
}

// clockCheckWithin is the maximum time that startup waits for the first clock check.
const clockCheckWithin = 5 * time.Second

// awaitClock waits until the node has checked its clock for the first time. Without this wait,
// a wrong clock could give the first messages a wrong expiry time.
func (n *Node) awaitClock(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, clockCheckWithin)
	defer cancel()
	n.Cluster.AwaitClock(ctx)
	return nil
}
