package node

import (
	"context"

	"golang.org/x/sync/errgroup"

	"smppbridge/cmd/smppbridged/internal/process/service"
)

// startCredentials refreshes temporary cloud credentials in the background. It does not wait
// for the first refresh. The node can therefore accept messages while the credential service is
// down.
func (n *Node) startCredentials(context.Context) error {
	n.Teardown.Add("credentials", closeWithin, service.Background(func(ctx context.Context) {
		var group errgroup.Group
		for _, c := range n.opts.Credentials {
			if temporary, ok := c.(interface{ Run(context.Context) error }); ok {
				group.Go(func() error { return temporary.Run(ctx) })
			}
		}
		if err := group.Wait(); err != nil {
			n.Fail("credentials", err)
		}
	}))
	return nil
}
