package node

import (
	"context"
	"errors"

	"smppbridge/cmd/smppbridged/internal/process/service"
	"smppbridge/store"
)

// releaseIdleMemory returns unused memory to the operating system after each busy period. It
// runs until ctx ends.
func releaseIdleMemory(ctx context.Context, n *Node) {
	service.ReleaseIdleMemory(ctx, func() {
		if err := store.ReleasePages(n.Store); err != nil && !errors.Is(err, store.ErrClosed) {
			n.log.WarnContext(ctx, "cannot release the memory of the state file", "err", err)
		}
	})
}
