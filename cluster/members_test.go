package cluster_test

import (
	"context"
	"errors"
	"log/slog"
	"slices"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// waitTimeout is long enough for a busy machine where each disk sync takes half a second.
const waitTimeout = time.Minute

func timeoutContext(t *testing.T) context.Context {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	t.Cleanup(cancel)
	return ctx
}

// member looks up id in node.Members.
func member(node *cluster.Node, id string) (cluster.Member, bool) {
	ms := node.Members()
	i := slices.IndexFunc(ms, func(m cluster.Member) bool { return m.ID == id })
	if i < 0 {
		return cluster.Member{}, false
	}
	return ms[i], true
}

// awaitVote waits until node.Members lists id as a voter.
func awaitVote(t *testing.T, node *cluster.Node, id string) {
	t.Helper()
	clustertest.Eventually(t, id+" to become a voter", func() bool { m, ok := member(node, id); return ok && m.Voter })
}

// awaitHeard waits until the node has a status report from every other member.
func awaitHeard(t *testing.T, node *cluster.Node) {
	t.Helper()
	clustertest.Eventually(t, "status reports from all members", func() bool {
		for _, m := range node.Members() {
			if m.Heard < 0 {
				return false
			}
		}
		return len(node.Members()) > 0
	})
}

func TestGenesisNamesTheClusterOnce(t *testing.T) {
	faketime.Run(t, "random id on all nodes", func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		id := c.Store(c.Leader()).ClusterID()
		if len(id) != 8 || strings.Trim(id, "abcdefghijklmnopqrstuvwxyz0123456789") != "" {
			t.Errorf("cluster id = %q, want 8 characters from a-z and 0-9", id)
		}
		for i := range 3 {
			clustertest.Eventually(t, "the cluster id on all nodes", func() bool { return c.Store(i).ClusterID() == id })
		}
		c.Stop(c.Leader())
		if got := c.Store(c.Leader()).ClusterID(); got != id {
			t.Errorf("cluster id under the next leader = %q, want %q", got, id)
		}
	})
	faketime.Run(t, "as configured", func(t *testing.T) {
		c := clustertest.New(t, 1, func(cfg *cluster.Config) { cfg.ClusterID = "abc1" })
		if got := c.Store(c.Leader()).ClusterID(); got != "abc1" {
			t.Errorf("cluster id %q, want abc1", got)
		}
	})
}

// A cluster begins as one node. Two nodes join and need a snapshot, because old log entries
// were deleted. Then one node crashes and is replaced.
func TestClusterGrowsAndReplacesUnderLoad(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 1, func(cfg *cluster.Config) {
			fastPolling(cfg)
			cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, 512<<10
		})
		first := c.Node(c.Leader())
		l := startLoad(t, 4, 8<<10, first)
		l.more(t, 200)
		for i := 1; i <= 2; i++ {
			if got := c.Add(); got != i {
				t.Fatal("Add returned the unexpected node index", got)
			}
			if err := first.Join(timeoutContext(t), c.Peer(i).ID, c.Peer(i).Addr); err != nil {
				t.Fatal(err)
			}
			awaitVote(t, first, c.Peer(i).ID)
			if f := c.Node(i).Figures(); f.SnapshotsReceived == 0 {
				t.Errorf("node %d joined without a snapshot", i)
			}
			l.use(c.Node(0), c.Node(i))
		}
		l.use(c.Node(0), c.Node(1), c.Node(2))
		l.more(t, 100)

		c.Crash(2)
		l.use(c.Node(0), c.Node(1))
		l.more(t, 100)
		if err := c.Node(1).Remove(timeoutContext(t), "n3"); err != nil {
			t.Fatal(err)
		}
		if got := c.Add(); got != 3 {
			t.Fatal("Add returned the unexpected node index", got)
		}
		if err := c.Node(1).Join(timeoutContext(t), "n4", c.Peer(3).Addr); err != nil {
			t.Fatal(err)
		}
		awaitVote(t, c.Node(0), "n4")
		l.use(c.Node(0), c.Node(1), c.Node(3))
		l.more(t, 100)

		// After another crash, a majority is possible only with the new node n4.
		leader := c.Leader()
		other := 1 - min(leader, 1)
		if leader == 3 {
			other = 0
		}
		c.Crash(other)
		l.more(t, 100)
		l.end()
		l.wg.Wait()
		c.Agree()
		var stores []*store.Store
		for i := range 4 {
			if c.Store(i) != nil {
				stores = append(stores, c.Store(i))
			}
		}
		if len(stores) != 2 {
			t.Fatalf("running stores = %d, want 2", len(stores))
		}
		l.stop(t, stores...)
	})
}

func TestJoinRefuses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 1, fastPolling)
		c.Leader()
		spare, foreign := c.Add(), clustertest.New(t, 1, fastPolling)
		foreign.Leader()
		clustertest.Eventually(t, "the cluster version to be raised", func() bool { return c.Store(0).ClusterVersion() == store.Version })
		tests := []struct {
			name, id, addr, says string
		}{
			{"no listener", "n9", "127.0.0.1:1", "no answer"},
			{"another node", "n9", c.Peer(spare).Addr, "n2"},
			{"no id", "", c.Peer(spare).Addr, "id"},
			{"a wildcard", "n2", "0.0.0.0:7775", "names no host"},
			{"not encrypted", "n2", "192.0.2.1:7775", "not encrypted"},
			{"a member's address", "n2", c.Peer(0).Addr, "is the address of n1"},
			{"another cluster", "n1", foreign.Peer(0).Addr, "cluster"},
		}
		for _, test := range tests {
			err := c.Node(0).Join(timeoutContext(t), test.id, test.addr)
			if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), test.says) {
				t.Errorf("%s: Join = %v, want ErrRefused containing %q", test.name, err, test.says)
			}
			if got := c.Node(0).Members(); len(got) != 1 || got[0].Addr != c.Peer(0).Addr {
				t.Errorf("%s: members = %+v, want only n1", test.name, got)
			}
		}
		for range 2 { // a repeated join must succeed
			if err := c.Node(0).Join(timeoutContext(t), "n2", c.Peer(spare).Addr); err != nil {
				t.Fatal(err)
			}
		}
		awaitVote(t, c.Node(0), "n2")
		// Join also works on a follower.
		third := c.Add()
		if err := c.Node(spare).Join(timeoutContext(t), "n3", c.Peer(third).Addr); err != nil {
			t.Fatal(err)
		}
		awaitVote(t, c.Node(spare), "n3")
	})
}

func TestRemoveRefuses(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, fastPolling)
		leader := c.Leader()
		node := c.Node(leader)
		awaitHeard(t, node)
		if err := node.Remove(timeoutContext(t), "n9"); !errors.Is(err, cluster.ErrRefused) {
			t.Errorf("removal of a non-member = %v, want ErrRefused", err)
		}
		dead, alive := (leader+1)%3, (leader+2)%3
		c.Crash(dead)
		clustertest.Eventually(t, "the dead node to be silent for 2s", func() bool {
			m, _ := member(node, c.Peer(dead).ID)
			return m.Heard > 2*time.Second
		})
		if err := node.Remove(timeoutContext(t), c.Peer(alive).ID); !errors.Is(err, cluster.ErrRefused) {
			t.Errorf("remove the only live follower: %v, want ErrRefused", err)
		}
		if err := node.Remove(timeoutContext(t), c.Peer(dead).ID); err != nil {
			t.Error(err)
		}
		if err := node.Remove(timeoutContext(t), c.Peer(alive).ID); err != nil {
			t.Error(err)
		}
		for _, err := range []error{node.Remove(timeoutContext(t), c.Peer(leader).ID), node.Leave(timeoutContext(t))} {
			if !errors.Is(err, cluster.ErrRefused) {
				t.Errorf("remove the last voter: %v, want ErrRefused", err)
			}
		}
		if c.Leader() != leader {
			t.Error("the only remaining node is not the leader")
		}
	})
}

// A node is removed while it is down. After its restart, it still believes that it is a voter
// and may start an election. That must not depose the leader.
func TestRemovedNodeDoesNotDisturb(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var log nodeLog
		logged := ""
		c := startWithLeader(t, func(cfg *cluster.Config) {
			fastPolling(cfg)
			if cfg.NodeID == logged {
				cfg.Log = slog.New(slog.NewTextHandler(&log, &slog.HandlerOptions{Level: slog.LevelDebug}))
			}
		})
		leader := c.Leader()
		node := c.Node(leader)
		awaitHeard(t, node)
		away := (leader + 1) % 3
		c.Agree()
		c.Crash(away)
		logged = c.Peer(away).ID
		if err := node.Remove(timeoutContext(t), c.Peer(away).ID); err != nil {
			t.Fatal(err)
		}
		before := node.Figures()
		c.Start(away)
		clustertest.Eventually(t, "the node to know that it was removed", func() bool {
			return errors.Is(c.Node(away).Ready(), cluster.ErrRemoved)
		})
		// The removed node is a Raft candidate only briefly, and polling could miss that state. So
		// check the node's log output instead. If the node already has the Raft entry about its
		// removal, it skips the election. Raft words that differently until it knows of the commit.
		clustertest.Eventually(t, "the node to start or skip an election", func() bool {
			return log.has("entering candidate state") || log.has("not part of stable configuration") ||
				log.has("not part of a stable configuration")
		})
		for range 50 {
			number(t, c.Propose(&store.Accept{Messages: acceptCommand("x", 1, "a message").Messages}))
		}
		if after := node.Figures(); after.Term != before.Term || after.Reigns != before.Reigns {
			t.Errorf("term = %d, elections won = %d; want %d and %d", after.Term, after.Reigns, before.Term, before.Reigns)
		}
		// The removed node can be joined again.
		if err := node.Join(timeoutContext(t), c.Peer(away).ID, c.Peer(away).Addr); err != nil {
			t.Fatal(err)
		}
		awaitVote(t, node, c.Peer(away).ID)
		c.Agree()
		clustertest.Eventually(t, "Ready to stop returning ErrRemoved", func() bool {
			return !errors.Is(c.Node(away).Ready(), cluster.ErrRemoved)
		})
	})
}
