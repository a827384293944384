package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

func acceptCommand(node string, seq uint64, text string) *store.Accept {
	return &store.Accept{
		Token:    store.Token{Node: node, Incarnation: 1, Seq: seq, Lowest: seq - min(seq-1, 64)},
		Messages: []store.Submission{{Message: store.Message{Account: "a", Phone: "13900000000", Text: text}, Charges: -1}},
	}
}

// number returns the message number from the result of a single-message Accept.
func number(t *testing.T, res store.Result) store.Number {
	t.Helper()
	got, ok := res.(*store.AcceptResult)
	if !ok || len(got.Items) != 1 || got.Items[0].Code != store.AcceptOK {
		t.Fatalf("result = %T %+v, want one accepted message", res, res)
	}
	return got.Items[0].Number
}

func texts(t *testing.T, st *store.Store) map[string]int {
	t.Helper()
	found := make(map[string]int)
	for n := store.Number(1); ; n++ {
		m, _, err := st.Lookup(n)
		if errors.Is(err, store.ErrNotFound) {
			return found
		}
		if err != nil {
			t.Fatal(err)
		}
		found[m.Text]++
	}
}

// Node.Lead runs a function for as long as the node is the leader. When the leader crashes, the
// function must be cancelled there. It must then start on another node.
func TestLeaderWorkMovesWithLeadership(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		ctx, cancel := context.WithCancel(context.Background())
		var wg sync.WaitGroup
		defer wg.Wait()
		defer cancel()
		began := make(chan int, 16)
		ended := make(chan int, 16)
		for i := range 3 {
			n := c.Node(i)
			wg.Go(func() {
				err := n.Lead(ctx, func(ctx context.Context) error {
					began <- i
					<-ctx.Done()
					ended <- i
					return nil
				})
				if err != nil {
					t.Errorf("Lead on node %d = %v, want nil", i, err)
				}
			})
		}
		first := <-began
		c.Crash(first)
		if got := <-ended; got != first {
			t.Errorf("the work function returned on node %d, want node %d", got, first)
		}
		if second := <-began; second == first {
			t.Errorf("node %d is still the leader after its crash", second)
		}
	})
}

// The leader deletes old log entries while a follower is down, so the follower needs a
// snapshot. Normal replication then resumes. A second, shorter downtime must not require
// another snapshot.
func TestFollowerThatWasAwayGetsTheFile(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, func(cfg *cluster.Config) { cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, 512<<10 })
		away := (c.Leader() + 1) % 3
		filler := strings.Repeat("x", 16<<10)
		seq := uint64(0)
		add := func(n int) {
			for range n {
				seq++
				number(t, c.Propose(acceptCommand("x", seq, fmt.Sprint(seq, filler))))
			}
		}
		add(5)
		c.Stop(away)
		add(100)
		c.Eventually("the log to be truncated", func() bool { return c.Node(c.Leader()).Figures().LogFirstIndex >= 20 })
		c.Start(away)
		c.Agree()
		c.Eventually("the follower to receive a snapshot", func() bool { return c.Node(away).Figures().SnapshotsReceived > 0 })
		add(10)
		c.Agree()
		c.Stop(away)
		add(5)
		c.Start(away)
		c.Agree()
		if f := c.Node(away).Figures(); f.SnapshotsReceived != 0 {
			t.Errorf("got %d snapshots after a short downtime, want 0", f.SnapshotsReceived)
		}
		if got := len(texts(t, c.Store(away))); got != int(seq) {
			t.Errorf("stored messages = %d, want %d", got, seq)
		}
	})
}
