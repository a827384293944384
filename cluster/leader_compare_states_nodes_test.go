package cluster_test

import (
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

func TestOnlyChangesStartAComparison(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		// The leader's own auditor rests after its first comparison.
		c, _, leader, _, _ := withSlowDisks(t, func(cfg *cluster.Config) { fastPolling(cfg); fastPolling(cfg) })
		audit := c.Node(leader).NewAuditor()
		expect := func(after string, want bool, during ...store.Command) {
			t.Helper()
			running := func() bool {
				running, err := audit()
				if err != nil {
					t.Fatal(err)
				}
				return running
			}
			if got := running(); got != want {
				t.Fatalf("comparison after %s = %v, want %v", after, got, want)
			}
			for _, cmd := range during {
				c.Propose(cmd)
			}
			c.Eventually("the comparison to end", func() bool { return !running() })
		}
		expect("a message", true, acceptText(2))
		expect("a message during a comparison", true, &store.Purge{})
		expect("an empty purge during a comparison", false)
		c.Propose(&store.Purge{})
		expect("an empty purge", false)
	})
}
