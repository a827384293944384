package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// After Propose has returned on one node, Sync makes the command visible on any other node.
func TestSyncSeesWhatWasAnswered(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		c.LeaderOf(0, 1, 2)
		old := c.Leader()
		c.Crash(old)
		c.LeaderOf((old+1)%3, (old+2)%3)
		c.Start(old)
		for i := range 3 {
			// The election left a no-op entry at the end of the Raft log. Raft never passes no-op
			// entries to the store, so Sync must not wait for the store to apply this entry.
			if err := c.Node(i).Sync(timeoutContext(t)); err != nil {
				t.Errorf("Sync on n%d: %v", i+1, err)
			}
		}
		c.Lag(2*time.Millisecond, 0, 0)
		var wg sync.WaitGroup
		for i := range 3 {
			for lane := range 4 {
				wg.Go(func() {
					name := fmt.Sprintf("n%d lane %d", i+1, lane)
					for seq := uint64(1); seq <= 15; seq++ {
						text := fmt.Sprintf("%s message %d", name, seq)
						n := number(t, c.ProposeOn(i, acceptCommand(name, seq, text)))
						j := (i + int(seq)) % 3
						if err := c.Node(j).Sync(timeoutContext(t)); err != nil {
							t.Errorf("sync on n%d: %v", j+1, err)
							return
						}
						if m, _, err := c.Store(j).Lookup(n); err != nil || m.Text != text {
							t.Errorf("n%d after Sync: text = %q, error = %v; want %q", j+1, m.Text, err, text)
						}
					}
				})
			}
		}
		wg.Wait()
	})
}

// In this test, a follower can reach the leader but does not answer the leader's status polls.
// The leader considers the follower down and removes the follower's SMPP binds, so that other
// nodes send the receipts. Before the binds are removed, the follower's InTouch method must
// already return false.
func TestFollowerThatIgnoresPollsLosesLeaderContact(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, fastPolling)
		leader := c.LeaderOf(0, 1, 2)
		deaf := (leader + 1) % 3
		openBind(c, c.Peer(deaf).ID)
		clustertest.Eventually(t, "InTouch to be true", c.Node(deaf).InTouch)
		c.Node(deaf).Answer("pulse", func(context.Context, string, []byte) ([]byte, error) {
			return nil, errors.New("simulated failure of the status poll")
		})
		clustertest.Eventually(t, "the node's binds to be removed", func() bool {
			gone := len(c.Store(leader).NodeBinds(c.Peer(deaf).ID)) == 0
			if gone && c.Node(deaf).InTouch() {
				t.Error("the node's binds are gone, but InTouch is true")
			}
			return gone
		})
	})
}

// Sync must not succeed on an isolated leader. That leader may not have noticed the partition
// yet, so its state may be outdated.
func TestSyncNeedsAMajority(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		old := c.LeaderOf(0, 1, 2)
		c.Isolate(old, clustertest.Drop)
		ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
		defer cancel()
		if err := c.Node(old).Sync(ctx); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("sync on an isolated leader: %v, want a timeout", err)
		}
		leader := c.LeaderOf((old+1)%3, (old+2)%3)
		n := number(t, c.ProposeOn(leader, acceptCommand("x", 1, "later")))
		ctx, cancel = context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		synced := make(chan error, 1)
		go func() { synced <- c.Node(old).Sync(ctx) }()
		c.Heal()
		if err := <-synced; err != nil {
			t.Fatalf("Sync after the partition ended: %v", err)
		}
		if m, _, err := c.Store(old).Lookup(n); err != nil || m.Text != "later" {
			t.Errorf("after Sync: text = %q, error = %v; want the new leader's message", m.Text, err)
		}
	})
}
