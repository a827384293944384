package cluster_test

import (
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// A follower wants to compact its log while it receives a snapshot. It then stores one more entry, and the
// leader fails. As the next leader, it must send that entry to the third node, which it needs for its majority.
func TestNodeLeadsAfterCompactionDuringSnapshot(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var whileReceiving atomic.Pointer[func()]
		c := clustertest.New(t, 3, func(cfg *cluster.Config) {
			cfg.SegmentBytes = 64 << 10
			cfg.MaxLogBytes = 512 << 10
			cfg.WhileReceiving(func() {
				if f := whileReceiving.Swap(nil); f != nil {
					(*f)()
				}
			})
		})
		leader := c.Leader()
		away := (leader + 1) % 3
		third := (leader + 2) % 3
		c.Propose(acceptCommand("x", 1, "first"))
		c.Agree()

		c.Isolate(away, clustertest.Reset)
		for seq := range uint64(60) {
			c.Propose(acceptCommand("x", seq+2, strings.Repeat("x", 16<<10)))
		}
		time.Sleep(10 * time.Second)
		compacted := make(chan error, 1)
		compact := func() {
			go func() { compacted <- c.Node(away).Compact() }()
			time.Sleep(100 * time.Millisecond)
		}
		whileReceiving.Store(&compact)
		c.Heal()
		c.Agree()
		if got := c.Node(away).Figures().SnapshotsReceived; got != 1 {
			t.Fatalf("snapshots received = %d, want 1", got)
		}
		if err := <-compacted; err != nil {
			t.Fatal(err)
		}

		c.Isolate(third, clustertest.Reset)
		c.Node(leader).AppendBarrier() // The state files stay at the snapshot's index.
		time.Sleep(100 * time.Millisecond)
		c.Crash(leader)
		c.Heal()
		c.ProposeOn(c.LeaderOf(away, third), acceptCommand("y", 1, "after the failure"))
		if got := c.Node(away).Figures().SnapshotsSent; got != 0 {
			t.Errorf("snapshots sent by the next leader = %d, want 0", got)
		}
	})
}
