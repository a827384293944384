package policy

import (
	"context"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"smppbridge/bridge/state"
	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// A laggingCluster has committed a command that the node gets only with its next request.
type laggingCluster struct {
	state.Cluster
	missed store.Command
}

func (c *laggingCluster) Sync(ctx context.Context) error {
	if missed := c.missed; missed != nil {
		c.missed = nil
		if _, err := c.Cluster.Propose(ctx, missed); err != nil {
			return err
		}
	}
	return c.Cluster.Sync(ctx)
}

func (c *laggingCluster) Propose(ctx context.Context, cmd store.Command) (store.Result, error) {
	if err := c.Sync(ctx); err != nil {
		return nil, err
	}
	return c.Cluster.Propose(ctx, cmd)
}

func TestLaggingNodeKeepsTheNewerChoice(t *testing.T) {
	for _, out := range []bool{true, false} {
		key := OptOutKey("shop", "13900000000")
		newer := OptOutChoice{Key: key, Out: out, At: time.Now()}
		older := OptOutChoice{Key: key, Out: !out, At: newer.At.Add(-5 * time.Second)}
		node := statetest.NewNode(t)
		missed := &store.Put{Items: []store.PutItem{{Space: SpaceOptOut, Key: key, Value: newer.value()}}}
		node.Cluster = &laggingCluster{node.Cluster, missed}

		current := NewCurrent(node, Hooks{}, prometheus.NewRegistry())
		if changed, err := current.CommitOptOuts(t.Context(), []OptOutChoice{older}); changed != 0 || err != nil {
			t.Errorf("%q after %q: changed %d records, error %v; want none", older.value(), newer.value(), changed, err)
		}
	}
}
