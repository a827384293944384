package cluster_test

import (
	"context"
	"errors"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// Leadership transfers do not lose or duplicate messages, and they cause few extra elections.
func TestTransferBackAndForth(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, fastPolling)
		leader := c.Leader()
		for i := range 3 {
			awaitHeard(t, c.Node(i))
		}
		l := startLoad(t, 4, 10, c.Node(0), c.Node(1), c.Node(2))
		l.more(t, 50)
		for range 20 {
			next := (leader + 1) % 3
			// Ask the third node for the transfer. That node must forward the request to the
			// leader.
			via := c.Node((leader + 2) % 3)
			handTo(t, via, c.Peer(next).ID)
			clustertest.Eventually(t, "the next node to lead", func() bool { return c.Node(next).IsLeader() })
			l.more(t, 20)
			leader = next
		}
		l.end()
		l.wg.Wait()
		c.Agree()
		elections := uint64(0)
		for i := range 3 {
			elections += c.Node(i).Figures().Reigns
		}
		if elections > 25 {
			t.Errorf("20 transfers caused %d successful elections, want at most 25", elections)
		}
		l.stop(t, c.Store(0), c.Store(1), c.Store(2))
	})
}

// A leadership transfer to a crashed or unknown node is refused, and the leader does not
// change.
func TestTransferToADeadNodeIsRefused(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, fastPolling)
		leader := c.Leader()
		dead := (leader + 1) % 3
		awaitHeard(t, c.Node(leader))
		c.Crash(dead)
		for _, id := range []string{c.Peer(dead).ID, "n9"} {
			if err := c.Node(leader).Transfer(timeoutContext(t), id); !errors.Is(err, cluster.ErrRefused) {
				t.Errorf("transfer to %s: %v, want ErrRefused", id, err)
			}
		}
		if !c.Node(leader).IsLeader() {
			t.Error("the leader lost leadership after a refused transfer")
		}
		number(t, c.Propose(acceptCommand("x", 1, "after it")))
	})
}

func TestTransferToAHangingDiskIsNotRepeated(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, leader, hanging, healthy := withSlowDisks(t, fastPolling)
		defer disks[hanging].hold()()
		for i, want := range []string{"hand over to", "has not caught up"} {
			c.Propose(acceptText(uint64(2 + i)))
			err := c.Node(healthy).Transfer(timeoutContext(t), c.Peer(hanging).ID)
			if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), want) {
				t.Fatalf("transfer %d = %v, want a refusal with %q", i+1, err, want)
			}
		}
		if err := c.Node(leader).StepDown(timeoutContext(t)); err != nil {
			t.Fatal(err)
		}
		c.Eventually("the healthy node to lead", c.Node(healthy).IsLeader)
	})
}

// While the only follower's disk hangs, nothing commits, so that follower does not seem to lag.
func TestTransferIsNotRepeatedWhileNothingCommits(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, leader, hanging, down := withSlowDisks(t, fastPolling)
		c.Stop(down)
		release := disks[hanging].hold()
		defer release()
		answered := proposed(t, c.Node(leader))
		for i, want := range []string{"hand over to", "has not caught up"} {
			err := c.Node(leader).Transfer(timeoutContext(t), c.Peer(hanging).ID)
			if !errors.Is(err, cluster.ErrRefused) || !strings.Contains(err.Error(), want) {
				t.Fatalf("transfer %d = %v, want a refusal with %q", i+1, err, want)
			}
		}
		release()
		if err := <-answered; err != nil {
			t.Fatal(err)
		}
		c.Agree()
		handTo(t, c.Node(leader), c.Peer(hanging).ID)
	})
}

// The dead voter delays each attempt, because the leader waits for its status.
func TestSecondTransferFitsIntoAStop(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, old, slow, dead := withSlowDisks(t, fastPolling)
		c.Crash(dead)
		leader, release, began := c.Node(old), disks[slow].hold(), time.Now()
		proposed(t, leader)
		succeedsAfterFailedTransfer(t, leader, release, leader.StepDown)
		if took := time.Since(began); took > cluster.StepDownLimit {
			t.Errorf("the handover took %v, want at most %v", took, cluster.StepDownLimit)
		}
	})
}

// Raft gives the transfer up while the successor still stores its vote.
func TestLateElectionCompletesATransfer(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var disk slowDisk
		var successor atomic.Pointer[cluster.Node]
		c := startWithLeader(t, func(cfg *cluster.Config) {
			firstLeads(cfg)
			cfg.AwaitLateElections(waitTimeout)
			cfg.BeforeStableWrite(func() { // A follower also writes there, to record the members.
				if n := successor.Load(); n != nil && n.IsCandidate() && cfg.NodeID == "n2" {
					disk.append()
				}
			})
		})
		c.Agree()
		successor.Store(c.Node(1))
		leader := c.Node(0)
		succeedsAfterFailedTransfer(t, leader, disk.hold(), func(ctx context.Context) error { return leader.Transfer(ctx, "n2") })
	})
}

// A node that leaves stops in any case. If it gave up, the other one of two would have no majority.
func TestLeaderThatMustGoTriesAgain(t *testing.T) {
	for name, goAway := range map[string]func(*cluster.Node, context.Context) error{
		"leave": (*cluster.Node).Leave,
		"stop":  (*cluster.Node).StepDown,
	} {
		faketime.Run(t, name, func(t *testing.T) {
			c, disks, old, a, b := withSlowDisks(t, func(cfg *cluster.Config) {
				fastPolling(cfg)
				if name == "stop" {
					cfg.AwaitLateElections(time.Hour) // A stop has no time for that wait.
				}
			})
			leader := c.Node(old)
			if err := leader.Remove(timeoutContext(t), c.Peer(b).ID); err != nil {
				t.Fatal(err)
			}
			release := disks[a].hold()
			leader.AppendBarrier()
			succeedsAfterFailedTransfer(t, leader, release, func(ctx context.Context) error { return goAway(leader, ctx) })
		})
	}
}

// succeedsAfterFailedTransfer runs call, and releases the successor's disk when a transfer has failed.
func succeedsAfterFailedTransfer(t *testing.T, leader *cluster.Node, release func(), call func(context.Context) error) {
	t.Helper()
	defer release()
	ctx, done := timeoutContext(t), make(chan error, 1)
	go func() { done <- call(ctx) }()
	clustertest.Eventually(t, "a transfer to fail", func() bool { return leader.TransferHasFailed() || !leader.IsLeader() })
	if !leader.IsLeader() { // No election can succeed while the disk is held.
		t.Fatal("the leader lost its term before a transfer failed")
	}
	release()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
}

func TestStepDown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, fastPolling)
		old := c.Leader()
		awaitHeard(t, c.Node(old))
		if err := c.Node(old).StepDown(timeoutContext(t)); err != nil {
			t.Fatal(err)
		}
		if c.Node(old).IsLeader() || c.Node(old).LeaderID() == c.Peer(old).ID {
			t.Error("the old leader still leads")
		}
		number(t, c.Propose(acceptCommand("x", 1, "under the next leader")))
		alone := clustertest.New(t, 1, fastPolling)
		alone.Leader()
		if err := alone.Node(0).StepDown(timeoutContext(t)); err != nil || !alone.Node(0).IsLeader() {
			t.Errorf("StepDown on a single node = %v, IsLeader = %v; want nil and true", err, alone.Node(0).IsLeader())
		}
	})
}

// When the leader shuts down, the followers get a new leader without waiting for the election
// timeout.
func TestShutdownHandsOver(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, firstLeads)
		awaitHeard(t, c.Node(0))
		// The election timeout is very long, so only a handover can produce a new leader.
		c.Stop(0)
		number(t, c.Propose(acceptCommand("x", 1, "under the next leader")))
	})
}

// A leader that leaves the cluster first hands over leadership, so the followers need not wait
// for the election timeout.
func TestLeaveOfTheLeader(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, firstLeads)
		old := c.Leader()
		awaitHeard(t, c.Node(old))
		l := startLoad(t, 4, 10, c.Node(0), c.Node(1), c.Node(2))
		l.more(t, 50)
		if err := c.Node(old).Leave(timeoutContext(t)); err != nil {
			t.Fatal(err)
		}
		clustertest.Eventually(t, "Ready to return ErrLeft", func() bool { return errors.Is(c.Node(old).Ready(), cluster.ErrLeft) })
		l.more(t, 50)
		left := []int{(old + 1) % 3, (old + 2) % 3}
		for _, i := range left {
			if _, ok := member(c.Node(i), c.Peer(old).ID); ok || len(c.Node(i).Members()) != 2 {
				t.Errorf("members on node %d = %+v, want the two remaining nodes", i, c.Node(i).Members())
			}
		}
		l.end()
		l.wg.Wait()
		c.Stop(old)
		c.Agree()
		l.stop(t, c.Store(left[0]), c.Store(left[1]))
	})
}
