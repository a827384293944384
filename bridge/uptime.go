package bridge

import (
	"context"
	"time"
)

// RanSince returns how long the cluster has had a leader since a time. The last minute may be missing.
func (b *Bridge) RanSince(ctx context.Context, at time.Time) (time.Duration, error) {
	if err := b.state.CatchUp(ctx); err != nil {
		return 0, err
	}
	return b.state.StoredUptime().Since(at.UnixMilli()), nil
}
