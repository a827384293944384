package main

import (
	"context"

	"golang.org/x/sync/errgroup"
)

// startCredentials refreshes temporary cloud credentials in the background. It does not wait
// for the first refresh. The node can therefore accept messages while the credential service is
// down.
func (n *node) startCredentials(context.Context) error {
	ctx, cancel := context.WithCancel(context.Background())
	var group errgroup.Group
	for _, c := range n.opts.Credentials {
		if temporary, ok := c.(interface{ Run(context.Context) error }); ok {
			group.Go(func() error { return temporary.Run(ctx) })
		}
	}
	done := make(chan struct{})
	go func() { // This goroutine exits when ctx is cancelled.
		defer close(done)
		if err := group.Wait(); err != nil {
			n.fail("credentials", err)
		}
	}()
	n.undo.add("credentials", closeWithin, func(stop context.Context) error {
		cancel()
		return waitFor(stop, done)
	})
	return nil
}
