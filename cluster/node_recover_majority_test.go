package cluster_test

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// Two of three nodes crash under load. Recover turns the third node into a new cluster, which
// must have all acknowledged messages. Empty nodes can join the new cluster. Nodes with data
// from before the recovery cannot.
func TestLostMajority(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, fastPolling)
		leader := c.Leader()
		l := startLoad(t, 4, 100, c.Node(0), c.Node(1), c.Node(2))
		l.more(t, 50)
		first, last := (leader+1)%3, (leader+2)%3
		c.Crash(first)
		// Each commit now needs both running nodes, so this brings node "last" up to date.
		l.more(t, 50)
		c.Crash(leader)
		c.Stop(last)
		rep := recoverNode(t, c, last)
		if rep.Epoch != 2 || len(rep.Members) != 3 {
			t.Errorf("recovery report = %+v, want epoch 2 and 3 members", rep)
		}
		c.Start(last)
		if got := c.Leader(); got != last {
			t.Fatalf("node %d leads, want %d", got, last)
		}
		l.stop(t, c.Store(last))

		// The two crashed nodes restart with their old data, and form a majority of the old
		// cluster.
		c.Start(leader)
		c.Start(first)
		c.Eventually("the old nodes to elect a leader", func() bool { return c.Node(leader).IsLeader() || c.Node(first).IsLeader() })
		if _, err := c.Node(last).Propose(timeoutContext(t), acceptCommand("n", 1, "of the new epoch")); err != nil {
			t.Errorf("propose on the recovered node: %v", err)
		}
		if e := c.Store(leader).Epoch(); e != 1 {
			t.Errorf("epoch of an old node = %d, want 1", e)
		}
		if err := c.Node(last).Join(timeoutContext(t), c.Peer(leader).ID, c.Peer(leader).Addr); err == nil {
			t.Error("Join of a node with data from before the recovery succeeded, want an error")
		}
		c.Stop(leader)
		c.Stop(first)

		for range 2 {
			i := c.Add()
			if err := c.Node(last).Join(timeoutContext(t), c.Peer(i).ID, c.Peer(i).Addr); err != nil {
				t.Fatal(err)
			}
			awaitVote(t, c.Node(last), c.Peer(i).ID)
		}
		c.Propose(acceptCommand("n", 2, "of three nodes"))
		c.Agree()
		if got := len(c.Node(last).Members()); got != 3 {
			t.Errorf("%d members, want 3", got)
		}
		for i := 3; i < 5; i++ {
			if c.Store(i).Epoch() != 2 || c.Store(i).ClusterID() != c.Store(last).ClusterID() {
				t.Errorf("node %d: epoch = %d, cluster id = %q; want 2 and the recovered cluster's id", i, c.Store(i).Epoch(), c.Store(i).ClusterID())
			}
		}
	})
}

// An operator runs Recover on two of three nodes, which creates two clusters with the same id.
// Neither node may join the other, and the error must name the cause and the remedy. Both
// clusters also refuse the third node, which was not recovered. After the operator deletes a
// refused node's data, that node can join.
func TestSurvivorsRecoveredApart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, fastPolling)
		c.Propose(acceptCommand("n", 1, "of all"))
		c.Agree()
		lineage := c.Store(0).Lineage()
		if lineage == (store.Lineage{}) || lineage != c.Store(1).Lineage() || lineage != c.Store(2).Lineage() {
			t.Errorf("Lineage of the three nodes = %s, %s and %s; want the same non-zero value", lineage, c.Store(1).Lineage(), c.Store(2).Lineage())
		}
		for i := range 3 {
			c.Stop(i)
		}
		a, b := recoverNode(t, c, 0), recoverNode(t, c, 1)
		if a.Epoch != b.Epoch || a.ClusterID != b.ClusterID || a.Lineage == b.Lineage || a.Lineage == lineage || b.Lineage == lineage {
			t.Fatalf("recovery reports = %+v and %+v; want the same Epoch and ClusterID, and a new Lineage in each", a, b)
		}
		for i := range 3 {
			c.Start(i)
		}
		for i := range 2 {
			c.Eventually("each node to lead its own cluster", c.Node(i).IsLeader)
			if _, err := c.Node(i).Propose(timeoutContext(t), acceptCommand("n", 2, fmt.Sprint("of node ", i))); err != nil {
				t.Fatal(err)
			}
		}
		join := func(i, j int) error { return c.Node(i).Join(timeoutContext(t), c.Peer(j).ID, c.Peer(j).Addr) }
		for i := range 2 {
			err := join(i, 1-i)
			for _, part := range []string{"each was recovered by itself", "empty the data directory", a.Lineage.String(), b.Lineage.String()} {
				if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), part) || strings.Contains(err.Error(), "no answer") {
					t.Errorf("node %d: Join of node %d = %v, want ErrRefused containing %q", i, 1-i, err, part)
				}
			}
			err = join(i, 2)
			if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), "from before a recovery") || !strings.Contains(err.Error(), lineage.String()) {
				t.Errorf("node %d: join of the unrecovered node = %v, want a refusal that mentions the recovery", i, err)
			}
		}
		c.Stop(1)
		c.Stop(2)
		for i := 1; i < 3; i++ {
			c.Empty(i)
			c.Start(i)
			if err := join(0, i); err != nil {
				t.Fatal(err)
			}
			awaitVote(t, c.Node(0), c.Peer(i).ID)
			if got := c.Store(i).Lineage(); got != a.Lineage {
				t.Errorf("node %d has lineage %s, want %s", i, got, a.Lineage)
			}
		}
		c.Propose(acceptCommand("n", 3, "of three nodes"))
		c.Agree()
		c.Stop(0) // the cluster must work without the recovered node
		c.Propose(acceptCommand("n", 4, "of two nodes"))
	})
}

// recoverNode recovers node i, which is down.
func recoverNode(t *testing.T, c *clustertest.Cluster, i int) cluster.RecoverReport {
	t.Helper()
	st, err := store.Open(c.Dir(i)+".db", store.Options{MmapSize: 1 << 24})
	if err != nil {
		t.Fatal(err)
	}
	defer st.Close()
	rep, err := cluster.Recover(cluster.Config{NodeID: c.Peer(i).ID, Dir: c.Dir(i), Addr: c.Peer(i).Addr}, st)
	if err != nil {
		t.Fatal(err)
	}
	return rep
}
