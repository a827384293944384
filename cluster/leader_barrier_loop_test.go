package cluster_test

import (
	"strings"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// The last command has closed a segment, and then the power fails for two days. The next leader compacts its log when
// only its barrier follows that command. Its follower fails, and it needs the third node, which is behind.
func TestLeaderCompactsAfterItsBarrier(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, func(cfg *cluster.Config) {
			cfg.SegmentBytes = 64 << 10
			cfg.MaxLogAge = 24 * time.Hour
		})
		c.Propose(acceptCommand("x", 1, "first"))
		c.Agree()
		c.Stop(2)
		cmd := acceptCommand("x", 2, strings.Repeat("x", 16<<10))
		for len(cmd.Messages) < 8 {
			cmd.Messages = append(cmd.Messages, cmd.Messages[0])
		}
		c.ProposeOn(c.LeaderOf(0, 1), cmd)
		time.Sleep(300 * time.Millisecond)
		c.Crash(0)
		c.Crash(1)
		time.Sleep(48 * time.Hour)
		c.Start(0)
		c.Start(1)
		leader := c.LeaderOf(0, 1)
		time.Sleep(6 * time.Second)
		c.Start(2)
		c.Crash(1 - leader)
		time.Sleep(5 * time.Second)
		if got := c.Node(leader).Figures().SnapshotsSent; got > 1 {
			t.Fatalf("snapshots sent = %d, want at most 1", got)
		}
		c.ProposeOn(c.LeaderOf(leader, 2), acceptCommand("y", 1, "after the failure"))
	})
}
