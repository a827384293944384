package accept

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/bridge/state/statetest"
	"smppbridge/store"
)

// Only a store that stays full ends the retries early, and only if nothing may have been committed.
func TestProposalIsRetried(t *testing.T) {
	const short, long = storeFullTimeout / 2, 2 * storeFullTimeout
	for _, tt := range []struct {
		name        string
		first, then statetest.Fate
		failsFor    time.Duration
		want        error
	}{
		{"the store stays full", statetest.NoRoom, statetest.NoRoom, long, store.ErrFull},
		{"the store is full for a moment", statetest.NoRoom, statetest.NoRoom, short, nil},
		{"there is no leader", statetest.Refused, statetest.Refused, long, nil},
		{"the store is full after an unknown outcome", statetest.Hidden, statetest.NoRoom, long, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				node := statetest.NewNode(t)
				cluster, began := node.Cluster.(*statetest.Cluster), time.Now()
				cluster.Decide(func(store.Command) statetest.Fate {
					switch {
					case len(cluster.Proposals()) == 1:
						return tt.first
					case time.Since(began) < tt.failsFor:
						return tt.then
					}
					return statetest.Applied
				})
				q := &batcher{acceptor: &Acceptor{node: node}}
				if _, err := q.propose(t.Context(), &store.Accept{}); !errors.Is(err, tt.want) {
					t.Errorf("propose = %v, want %v", err, tt.want)
				}
			})
		})
	}
}
