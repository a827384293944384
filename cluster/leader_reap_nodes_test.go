package cluster_test

import (
	"testing"

	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// The leader removes the SMPP bind records of dead nodes, but must keep the records of
// reachable nodes. The leader checks the nodes in alphabetical order. The test therefore adds a
// record for a nonexistent node "zz". Once that record is gone, the leader has checked all real
// nodes.
func TestBindsOfLiveNodesAreKept(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, fastPolling)
		leader := c.Leader()
		for _, id := range []string{"n1", "n2", "n3", "zz"} {
			openBind(c, id)
		}
		for range 3 {
			clustertest.Eventually(t, "the binds of a non-member to be removed", func() bool {
				return len(c.Store(leader).NodeBinds("zz")) == 0
			})
			for _, id := range []string{"n1", "n2", "n3"} {
				if got := len(c.Store(leader).NodeBinds(id)); got != 1 {
					t.Errorf("got %d binds for the reachable node %s, want 1", got, id)
				}
			}
			c.Propose(&store.BindOpen{Bind: store.Bind{Node: "zz", Incarnation: 7, Session: 1, Account: "a"}})
		}
	})
}
