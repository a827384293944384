package cluster_test

import (
	"fmt"
	"sync"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// A restarted follower receives a snapshot while writes continue. The follower will then need
// every log entry that is newer than the snapshot. The leader must keep these entries, even if
// the log grows far beyond MaxLogBytes. After the follower has caught up, the log must shrink
// again.
func TestCatchUpUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	faketime.Test(t, func(t *testing.T) {
		const limit = 512 << 10
		grown := make(chan struct{}) // closed when the log is far above its limit
		goOn := sync.OnceFunc(func() { close(grown) })
		defer goOn()
		c := startWithLeader(t, func(cfg *cluster.Config) {
			firstLeads(cfg)
			cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, limit
			cfg.WhileReceiving(func() { <-grown })
		})
		leader := c.Leader()
		away := (leader + 1) % 3
		l := startLoad(t, 4, 16<<10, c.Node(leader), c.Node((leader+2)%3))
		l.more(t, 10)
		c.Stop(away)
		l.more(t, 150) // write more than MaxLogBytes
		cuts := c.Node(leader).Figures().LogCuts
		c.Start(away)
		peak := int64(0)
		clustertest.Eventually(t, "the restarted node to receive a snapshot", func() bool {
			if peak = max(peak, c.Node(leader).Figures().LogBytes); peak > 2*limit {
				goOn()
			}
			return c.Node(away).Figures().SnapshotsReceived > 0
		})
		goal, _ := c.Store(leader).Applied()
		clustertest.Eventually(t, "the restarted node to catch up", func() bool {
			have, _ := c.Store(away).Applied()
			return have >= goal
		})
		f := c.Node(away).Figures()
		t.Logf("peak log size = %d bytes, log truncations before the restart = %d, snapshots received = %d", peak, cuts, f.SnapshotsReceived)
		if f.SnapshotsReceived != 1 {
			t.Errorf("snapshots received = %d, want 1", f.SnapshotsReceived)
		}
		l.end()
		l.wg.Wait()
		seq := uint64(0)
		clustertest.Eventually(t, "the log to shrink below its limit", func() bool {
			seq++ // Raft cuts the log only after a new entry.
			c.Propose(acceptCommand("late", seq, fmt.Sprint("late ", seq)))
			return c.Node(leader).Figures().LogBytes <= limit
		})
		c.Agree()
		l.stop(t, c.Store(0), c.Store(1), c.Store(2))
	})
}
