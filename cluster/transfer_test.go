package cluster_test

import (
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// Leadership is never transferred to a node that reports a problem, such as a full disk. This
// rule applies even if the node is the requested target or has the newest data. If no other
// voter is healthy, the leader does not change.
func TestUnfitNodesAreNotHandedTheLead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		tests := []struct {
			name, says string
			status     func(p *cluster.ReportedStatus)
		}{
			{"far behind", "behind", func(p *cluster.ReportedStatus) { p.Applied = 1 }},
			{"its disk is nearly full", "disk", func(p *cluster.ReportedStatus) { p.Full = true }},
			{"its clock is ahead", "clock", func(p *cluster.ReportedStatus) { p.Clock += int64(time.Hour) }},
			{"its clock is behind", "clock", func(p *cluster.ReportedStatus) { p.Clock -= int64(time.Hour) }},
		}
		c := startWithLeader(t, firstLeads)
		first := c.Node(c.Leader())
		awaitHeard(t, first)
		manyEntries(t, c, 1100) // enough entries for a node to lag by more than maxLag
		c.Agree()
		for _, test := range tests {
			c.Node(1).AnswerStatus(test.status)
			err := first.Transfer(timeoutContext(t), "n2")
			if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), test.says) {
				t.Errorf("%s: transfer to n2 = %v, want ErrRefused containing %q", test.name, err, test.says)
			}
			c.Node(2).AnswerStatus(func(p *cluster.ReportedStatus) { p.Full = true })
			if err := first.Transfer(timeoutContext(t), ""); !errors.Is(err, cluster.ErrRefused) {
				t.Errorf("%s: transfer without a healthy successor = %v, want ErrRefused", test.name, err)
			}
			if c.Node(1).IsLeader() || c.Node(2).IsLeader() {
				t.Fatalf("%s: an unhealthy node became the leader", test.name)
			}
			c.Node(2).AnswerStatus(func(p *cluster.ReportedStatus) { p.Applied -= 500 })
			if err := first.StepDown(timeoutContext(t)); err != nil {
				t.Fatal(err)
			}
			if got := c.Leader(); got != 2 {
				t.Fatalf("%s: n%d leads, want n3", test.name, got+1)
			}
			c.Node(1).AnswerStatus(func(*cluster.ReportedStatus) {})
			if handTo(t, c.Node(2), "n1"); c.Leader() != 0 {
				t.Fatal("n1 did not become the leader again")
			}
		}
	})
}

// A leader that steps down chooses the most up-to-date voter as its successor. Any other voter
// would have to catch up first.
func TestTheMostUpToDateIsHandedTheLead(t *testing.T) {
	for _, best := range []int{1, 2} {
		faketime.Run(t, fmt.Sprintf("n%d", best+1), func(t *testing.T) {
			c := startWithLeader(t, firstLeads)
			first := c.Node(c.Leader())
			awaitHeard(t, first)
			c.Agree()
			c.Node(3 - best).AnswerStatus(func(p *cluster.ReportedStatus) { p.Applied = 0 })
			if err := first.StepDown(timeoutContext(t)); err != nil {
				t.Fatal(err)
			}
			if got := c.Leader(); got != best {
				t.Errorf("n%d leads, want n%d", got+1, best+1)
			}
		})
	}
}

// manyEntries commits n entries, a hundred at a time.
func manyEntries(t *testing.T, c *clustertest.Cluster, n int) {
	t.Helper()
	const lanes = 100
	var wg sync.WaitGroup
	for lane := range lanes {
		wg.Go(func() {
			for i := range n / lanes {
				up := &store.NodeUp{Node: fmt.Sprint("lane", lane), Incarnation: uint64(i + 1)}
				if _, err := c.Node(0).Propose(timeoutContext(t), up); err != nil {
					t.Errorf("entry %d of goroutine %d: %v", i, lane, err)
					return
				}
			}
		})
	}
	wg.Wait()
}
