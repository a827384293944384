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

func TestThreeNodesHaveTheSameState(t *testing.T) {
	t.Parallel()
	c := startWithLeader(t, stableLeader)
	var last store.Number
	for seq := uint64(1); seq <= 30; seq++ {
		n := number(t, c.Propose(acceptCommand("x", seq, fmt.Sprint("message ", seq))))
		if n <= last {
			t.Errorf("message number = %v, want above %v", n, last)
		}
		last = n
	}
	leader := c.Leader()
	c.Agree()
	for i := range 3 {
		if got := texts(t, c.Store(i)); len(got) != 30 {
			t.Errorf("node %d has %d messages, want 30", i, len(got))
		}
		if i == leader {
			continue
		}
		if c.Node(i).LeaderID() != c.Node(leader).LeaderID() || c.Node(i).IsLeader() {
			t.Errorf("LeaderID on follower %d = %q, want the current leader", i, c.Node(i).LeaderID())
		}
		c.Eventually("the follower to be ready", func() bool { return c.Node(i).Ready() == nil })
	}
}

// An outcomes value sorts proposals into three groups: acknowledged, certainly not applied, and
// unknown.
type outcomes struct {
	mu                   sync.Mutex
	acked, sure, unknown map[string]*store.Accept // by message text (guarded by mu)
}

func (o *outcomes) note(text string, cmd *store.Accept, err error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	switch {
	case err == nil:
		o.acked[text] = cmd
	case errors.Is(err, store.ErrNotProposed):
		o.sure[text] = cmd
	default:
		o.unknown[text] = cmd
	}
}

// lanes starts eight goroutines. Each proposes commands until it gets an error. The result
// "warm" blocks until the given number of commands is acknowledged, or until all goroutines
// have ended. The result "wait" blocks until all goroutines have ended.
func (o *outcomes) lanes(ctx context.Context, node *cluster.Node) (warm func(acks int), wait func()) {
	var wg sync.WaitGroup
	acks := make(chan struct{}, 1000)
	for lane := range 8 {
		wg.Go(func() {
			for seq := uint64(1); ; seq++ {
				text := fmt.Sprintf("lane %d message %d", lane, seq)
				cmd := acceptCommand(fmt.Sprint("lane", lane), seq, text)
				_, err := node.Propose(ctx, cmd)
				o.note(text, cmd, err)
				if err != nil {
					return
				}
				select {
				case acks <- struct{}{}:
				default:
				}
			}
		})
	}
	ended := make(chan struct{})
	go func() { wg.Wait(); close(ended) }()
	warm = func(n int) {
		for range n {
			select {
			case <-acks:
			case <-ended: // no more acknowledgements will come
			}
		}
	}
	return warm, func() { <-ended }
}

// The leader crashes under load. Every node must store each acknowledged message exactly once.
// No node may store a message that failed with ErrNotProposed. If the outcome of a command is
// unknown, the test retries with the same deduplication token.
func TestLeaderLossClassifiesOutcomes(t *testing.T) {
	t.Parallel()
	c := clustertest.New(t, 3, nil)
	old := c.Leader()
	out := outcomes{acked: map[string]*store.Accept{}, sure: map[string]*store.Accept{}, unknown: map[string]*store.Accept{}}
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	warm, wait := out.lanes(ctx, c.Node(old))
	warm(100)
	c.Crash(old)
	wait()
	t.Logf("%d acknowledged, %d not proposed, %d unknown", len(out.acked), len(out.sure), len(out.unknown))
	if len(out.acked) == 0 {
		t.Error("nothing was acknowledged")
	}
	for text, cmd := range out.unknown {
		number(t, c.Propose(cmd))
		out.acked[text] = cmd
	}
	c.Start(old)
	c.Agree()
	for i := range 3 {
		found := texts(t, c.Store(i))
		for text := range out.acked {
			if found[text] != 1 {
				t.Errorf("node %d has %q %d times, want once", i, text, found[text])
			}
		}
		for text := range out.sure {
			if found[text] != 0 {
				t.Errorf("node %d stores %q although Propose returned ErrNotProposed", i, text)
			}
		}
	}
}

// Node.Lead runs a function for as long as the node is the leader. When the leader crashes, the
// function must be cancelled there. It must then start on another node.
func TestLeaderWorkMovesWithLeadership(t *testing.T) {
	t.Parallel()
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
}

// The leader deletes old log entries while a follower is down, so the follower needs a
// snapshot. Normal replication then resumes. A second, shorter downtime must not require
// another snapshot.
func TestFollowerThatWasAwayGetsTheFile(t *testing.T) {
	t.Parallel()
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
}
