//go:build linux

package main

import (
	"bytes"
	"context"
	"fmt"
	"time"
)

// wrongClock restarts a node with a clock that is wrong by hours or years. The node's /readyz
// must warn about the clock, and the node must not become leader. ESMEs must still receive
// correct timestamps from the node.
func wrongClock(ctx context.Context, r *round, n *node) error {
	offsets := []string{"8h", "-8h", "87600h", "-87600h"}
	if err := restartWithClock(ctx, r, n, offsets[r.random.IntN(len(offsets))]); err != nil {
		return err
	}
	within, cancel := context.WithTimeout(ctx, defaultTimeout)
	defer cancel()
	if err := until(within, func() error {
		answer, err := n.get(within, "/readyz")
		if err == nil && !bytes.Contains(answer, []byte("clock")) {
			return fmt.Errorf("%s: /readyz = %s, want a warning about the clock", n.id, answer)
		}
		return err
	}); err != nil {
		return err
	}
	if err := pause(ctx, 3*time.Second); err != nil {
		return err
	}
	if n.smppctl(ctx, "cluster", "transfer", n.id) == nil {
		return fmt.Errorf("%s became leader although its clock is wrong", n.id)
	}
	return restartWithClock(ctx, r, n, "")
}

// restartWithClock restarts a node with the given clock offset. An empty offset means the
// correct time.
func restartWithClock(ctx context.Context, r *round, n *node, offset string) error {
	r.beginFault(n)
	defer r.endFault(n)
	if err := n.proc.terminate(ctx, stopTimeout); err != nil {
		return err
	}
	n.proc.setEnv("SMPPBRIDGE_TEST_CLOCK_OFFSET=" + offset)
	if err := n.proc.start(); err != nil {
		return err
	}
	return r.cluster.awaitReady(ctx, n)
}
