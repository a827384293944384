package bridge

import (
	"context"
	"time"
)

// RanSince returns the cluster's uptime since the given time. Periods without a leader are
// excluded. The result can be up to one minute too low.
func (b *Bridge) RanSince(ctx context.Context, at time.Time) (time.Duration, error) {
	if err := b.state.CatchUp(ctx); err != nil {
		return 0, err
	}
	return b.state.StoredUptime().Since(at.UnixMilli()), nil
}
