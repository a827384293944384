package cluster_test

import (
	"slices"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// fastPolling makes the nodes poll each other's status more often. It also shortens
// MarkInterval and ReapAfter, which depend on these polls.
func fastPolling(cfg *cluster.Config) {
	cfg.PulseInterval, cfg.MarkInterval, cfg.ReapAfter = 50*time.Millisecond, 100*time.Millisecond, 2*time.Second
}

// firstLeads is like fastPolling, but only n1 starts elections. Other nodes can become leader
// only through a leadership transfer.
func firstLeads(cfg *cluster.Config) {
	fastPolling(cfg)
	if cfg.NodeID != "n1" {
		cfg.HeartbeatTimeout, cfg.ElectionTimeout = 2*waitTimeout, 2*waitTimeout
	}
}

// startWithLeader starts three nodes and makes n1 the leader, without waiting for an election timeout.
func startWithLeader(t *testing.T, tune func(*cluster.Config)) *clustertest.Cluster {
	t.Helper()
	c := clustertest.New(t, 3, tune)
	if err := c.Node(0).StartElection(); err != nil {
		t.Fatal(err)
	}
	c.LeaderOf(0, 1, 2)
	return c
}

// handTo makes the node with the given id the leader, by calling via.Transfer.
func handTo(t *testing.T, via *cluster.Node, id string) {
	t.Helper()
	if err := via.Transfer(timeoutContext(t), id); err != nil {
		t.Fatal(err)
	}
}

// A vote that takes longer than the election timeout must still elect a leader.
func TestElectionOnSlowDisks(t *testing.T) {
	const timeout = 150 * time.Millisecond
	for name, slow := range map[string][]string{"the voter": {"n2"}, "both": {"n1", "n2"}} {
		faketime.Run(t, name, func(t *testing.T) {
			c := clustertest.New(t, 2, func(cfg *cluster.Config) {
				firstLeads(cfg)
				if cfg.NodeID == "n1" {
					cfg.HeartbeatTimeout, cfg.ElectionTimeout, cfg.LeaderLeaseTimeout = timeout, timeout, timeout
				}
				if slices.Contains(slow, cfg.NodeID) {
					cfg.BeforeStableWrite(func() { time.Sleep(2 * timeout) })
				}
			})
			clustertest.Eventually(t, "n1 to win an election", func() bool { return c.Node(0).Figures().Reigns > 0 })
		})
	}
}
