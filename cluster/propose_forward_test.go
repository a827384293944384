package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A proposerGroup proposes commands from two goroutines on each node. Some errors leave it
// unknown whether a command reached the Raft log. Like a real bridge, the group retries such a
// command. It drops a command that is known not to be in the log.
type proposerGroup struct {
	t    *testing.T
	c    *clustertest.Cluster
	down [3]atomic.Bool
	stop chan struct{}
	wg   sync.WaitGroup

	mu      sync.Mutex
	acked   map[string]store.Number // guarded by mu; keyed by message text
	refused map[string]bool         // guarded by mu; keyed by message text
	tried   map[string]bool         // guarded by mu; texts with at least one unknown outcome
	results [3]int                  // guarded by mu; number of results per node
	sure    [3]int                  // guarded by mu; number of ErrNotProposed errors per node
	unknown [3]int                  // guarded by mu
}

func newProposerGroup(t *testing.T, c *clustertest.Cluster, prefix string) *proposerGroup {
	w := &proposerGroup{t: t, c: c, stop: make(chan struct{}),
		acked: make(map[string]store.Number), refused: make(map[string]bool), tried: make(map[string]bool)}
	for i := range 3 {
		node := c.Node(i)
		for lane := range 2 {
			w.wg.Go(func() { w.lane(i, node, fmt.Sprintf("%s n%d lane %d", prefix, i+1, lane)) })
		}
	}
	return w
}

func (w *proposerGroup) lane(i int, node *cluster.Node, name string) {
	for seq := uint64(1); ; seq++ {
		text := fmt.Sprintf("%s message %d", name, seq)
		cmd := acceptCommand(name, seq, text)
		for {
			pace()
			select {
			case <-w.stop:
				return
			default:
			}
			ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
			res, err := node.Propose(ctx, cmd)
			late := ctx.Err() != nil
			cancel()
			if late {
				w.t.Errorf("%s: a proposal on n%d hung", text, i+1)
			}
			settled := w.note(i, text, res, err)
			if w.down[i].Load() && errors.Is(err, cluster.ErrShutdown) {
				return
			}
			if settled {
				break
			}
		}
	}
}

// note counts the outcome of a proposal. It returns false if the command must be retried.
func (w *proposerGroup) note(i int, text string, res store.Result, err error) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case errors.Is(err, store.ErrNotProposed):
		w.sure[i]++
		// This attempt did not reach the log, but an earlier attempt may have. Give up the
		// command only if no earlier outcome was unknown.
		w.refused[text] = !w.tried[text]
		return w.refused[text]
	case err != nil:
		w.unknown[i]++
		w.tried[text] = true
		return false
	}
	w.acked[text] = number(w.t, res)
	w.results[i]++
	return true
}

func (w *proposerGroup) counts() (results, sure, unknown [3]int) {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.results, w.sure, w.unknown
}

// The method "more" waits for n more successful proposals on each of the given nodes.
func (w *proposerGroup) more(n int, nodes ...int) {
	w.t.Helper()
	before, _, _ := w.counts()
	w.c.Eventually(fmt.Sprintf("%d more results on each of %v", n, nodes), func() bool {
		now, _, _ := w.counts()
		for _, i := range nodes {
			if now[i] < before[i]+n {
				return false
			}
		}
		return true
	})
}

// The method "end" stops the goroutines. It checks that each node's store agrees with the
// recorded outcomes.
func (w *proposerGroup) end() {
	w.t.Helper()
	close(w.stop)
	w.wg.Wait()
	w.c.Agree()
	results, sure, unknown := w.counts()
	w.t.Logf("per node: results = %v, not proposed = %v, unknown = %v", results, sure, unknown)
	for i := range 3 {
		found := texts(w.t, w.c.Store(i))
		for text, n := range found {
			if n != 1 || w.refused[text] {
				w.t.Errorf("n%d: count of %q = %d, refused = %v; want 1 and false", i+1, text, n, w.refused[text])
			}
		}
		for text, number := range w.acked {
			m, _, err := w.c.Store(i).Lookup(number)
			if err != nil || m.Text != text {
				w.t.Errorf("n%d: Lookup returned text %q and error %v for message %v, want text %q", i+1, m.Text, err, number, text)
			}
		}
	}
}

func TestProposeOnEveryNode(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, fastPolling)
		leader := c.Leader()
		w := newProposerGroup(t, c, "a")
		w.more(50, 0, 1, 2)
		w.end()
		if _, sure, unknown := w.counts(); sure != [3]int{} || unknown != [3]int{} {
			t.Errorf("not proposed = %v, unknown = %v; want only zeros in a healthy cluster", sure, unknown)
		}
		for i := range 3 {
			if f := c.Node(i).Figures(); (f.Forwarded > 0) != (i != leader) {
				t.Errorf("n%d: figures = %+v, want Forwarded > 0 only on followers", i+1, f)
			}
			// Poll, because Figures.Waiting may not be zero yet. It drops shortly after Propose
			// returns, and also counts the leader's internal commands.
			c.Eventually("no proposals to be pending", func() bool {
				f := c.Node(i).Figures()
				return f.Waiting == 0 && f.WaitingBytes == 0
			})
		}
		large := acceptCommand("large", 1, strings.Repeat("x", 250<<10))
		// Make the command larger than the flow control window of a stream between two nodes.
		for range 4 {
			large.Messages = append(large.Messages, large.Messages[0])
		}
		res := c.ProposeOn((leader+1)%3, large)
		if got, ok := res.(*store.AcceptResult); !ok || len(got.Items) != 5 || got.Items[4].Code != store.AcceptOK {
			t.Errorf("result of a large command = %+v, want 5 accepted messages", res)
		}
	})
}

// The test cuts the leader off, by dropping packets or resetting connections. The other nodes
// must continue, and no proposal may hang. After the network is restored, no message may be
// missing or duplicated.
func TestLeaderCutOff(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	t.Parallel()
	for _, tt := range []struct {
		name string
		cut  func(c *clustertest.Cluster, leader int)
	}{
		{"dropped both ways", func(c *clustertest.Cluster, i int) { c.Isolate(i, clustertest.Drop) }},
		{"reset", func(c *clustertest.Cluster, i int) { c.Isolate(i, clustertest.Reset) }},
		{"incoming traffic dropped", (*clustertest.Cluster).Deafen},
		{"outgoing traffic dropped", (*clustertest.Cluster).Mute},
	} {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := clustertest.New(t, 3, nil)
			old := c.LeaderOf(0, 1, 2)
			a, b := (old+1)%3, (old+2)%3
			w := newProposerGroup(t, c, "a")
			w.more(20, 0, 1, 2)
			tt.cut(c, old)
			cut := time.Now()
			c.LeaderOf(a, b)
			t.Logf("the others have a leader after %v", time.Since(cut).Round(10*time.Millisecond))
			w.more(20, a, b)
			c.Eventually("the old leader to step down", func() bool { return !c.Node(old).IsLeader() && !c.Node(old).InTouch() && c.Node(old).Ready() != nil })
			_, sure, _ := w.counts()
			c.Eventually("the isolated node to refuse proposals", func() bool { _, now, _ := w.counts(); return now[old] > sure[old] })
			c.Heal()
			w.more(20, 0, 1, 2)
			w.end()
		})
	}
}

// No proposal succeeds on an isolated follower. The leader and the other follower keep working.
func TestFollowerCutOff(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, nil)
		leader := c.LeaderOf(0, 1, 2)
		away, other := (leader+1)%3, (leader+2)%3
		w := newProposerGroup(t, c, "a")
		w.more(20, 0, 1, 2)
		c.Isolate(away, clustertest.Drop)
		w.more(50, leader, other)
		c.Eventually("the follower to lose contact", func() bool { return !c.Node(away).InTouch() && c.Node(away).Ready() != nil })
		c.Eventually("the isolated node to refuse proposals", func() bool { _, sure, _ := w.counts(); return sure[away] >= 2 })
		before, _, _ := w.counts()
		w.more(50, leader, other)
		if now, _, _ := w.counts(); now[away] != before[away] {
			t.Errorf("%d proposals succeeded on the isolated node, want 0", now[away]-before[away])
		}
		c.Heal()
		w.more(20, 0, 1, 2)
		w.end()
	})
}

// The leader crashes repeatedly while all nodes propose commands. Every acknowledged command
// must be stored. The long form has real elections. It mostly waits, so it runs two clusters in parallel.
func TestLeaderKilledUnderLoad(t *testing.T) {
	if testing.Short() {
		faketime.Test(t, func(t *testing.T) { killLeaders(t, 4) })
		return
	}
	t.Parallel()
	for _, name := range []string{"one", "two"} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			killLeaders(t, 10)
		})
	}
}

func killLeaders(t *testing.T, rounds int) {
	t.Helper()
	c := clustertest.New(t, 3, nil)
	var gaps []time.Duration
	for round := range rounds {
		old := c.LeaderOf(0, 1, 2)
		w := newProposerGroup(t, c, fmt.Sprint("round ", round))
		w.more(10, 0, 1, 2)
		w.down[old].Store(true)
		begin := time.Now()
		c.Crash(old)
		w.more(1, (old+1)%3, (old+2)%3)
		gaps = append(gaps, time.Since(begin))
		w.more(10, (old+1)%3, (old+2)%3)
		c.Start(old)
		w.end()
		if t.Failed() {
			t.Fatalf("failed in round %d", round)
		}
	}
	t.Logf("failover times: %v", gaps)
}

// A follower normally forwards proposals to the leader. Some commands may come only from the
// leader itself, and a follower must refuse those.
func TestLeaderOnlyCommandsAreNotForwarded(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, func(*cluster.Config) {})
		leader := c.LeaderOf(0, 1, 2)
		follower := c.Node((leader + 1) % 3)
		for _, cmd := range []store.Command{&store.Begin{}, &store.Lead{Node: "n9"}, &store.Genesis{ClusterID: "x"}, &store.Raise{Version: 1}} {
			_, err := follower.Propose(context.Background(), cmd)
			if !errors.Is(err, store.ErrNotProposed) || !errors.Is(err, cluster.ErrNotLeader) {
				t.Errorf("%T on a follower: %v, want ErrNotProposed and ErrNotLeader", cmd, err)
			}
		}
	})
}

// Without a leader, a proposal fails after EnqueueTimeout. A retry succeeds after a leader has
// been elected.
func TestProposeWaitsForALeader(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := clustertest.New(t, 3, func(cfg *cluster.Config) { cfg.EnqueueTimeout = 400 * time.Millisecond })
		leader := c.LeaderOf(0, 1, 2)
		alone := (leader + 1) % 3
		c.Crash(leader)
		c.Crash((leader + 2) % 3)
		node := c.Node(alone)
		c.Eventually("the node to notice that there is no leader", func() bool { return node.LeaderID() == "" && !node.IsLeader() })
		begin := time.Now()
		_, err := node.Propose(context.Background(), acceptCommand("x", 1, "one"))
		if !errors.Is(err, store.ErrNotProposed) || !errors.Is(err, cluster.ErrNotLeader) {
			t.Errorf("propose: %v, want ErrNotProposed and ErrNotLeader", err)
		}
		if d := time.Since(begin); d < 400*time.Millisecond {
			t.Errorf("Propose gave up after %v, want at least EnqueueTimeout", d)
		}
		ctx, cancel := context.WithTimeout(context.Background(), 50*time.Millisecond)
		defer cancel()
		if _, err := node.Propose(ctx, acceptCommand("x", 1, "one")); !errors.Is(err, store.ErrNotProposed) {
			t.Errorf("Propose with a short deadline = %v, want ErrNotProposed", err)
		}
		c.Start(leader)
		number(t, c.ProposeOn(alone, acceptCommand("x", 1, "one")))
	})
}
