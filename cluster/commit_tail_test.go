package cluster_test

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A slowDisk lets a test block a node's writes to its Raft log.
type slowDisk struct {
	mu sync.Mutex
	// Log writes block until this channel is closed. Guarded by mu.
	held chan struct{}
}

func (d *slowDisk) append() {
	d.mu.Lock()
	held := d.held
	d.mu.Unlock()
	if held != nil {
		<-held
	}
}

func (d *slowDisk) hold() (release func()) {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.held = make(chan struct{})
	return sync.OnceFunc(func() {
		d.mu.Lock()
		defer d.mu.Unlock()
		close(d.held)
		d.held = nil
	})
}

// withSlowDisks starts three nodes. It returns their disks and the indexes of the leader and
// both followers.
func withSlowDisks(t *testing.T, tune func(*cluster.Config)) (c *clustertest.Cluster, disks *[3]slowDisk, leader, a, b int) {
	disks = new([3]slowDisk)
	c = startWithLeader(t, func(cfg *cluster.Config) {
		tune(cfg)
		cfg.MarkInterval = time.Hour // Prevent the leader's periodic commands from adding log entries.
		cfg.BeforeAppend(disks[cfg.NodeID[1]-'1'].append)
	})
	leader = c.Leader()
	// A new leader adds a log entry to raise the cluster version. Wait for that entry.
	awaitVersion(t, c.Store(leader), store.Version)
	// The first comparison of the nodes' states does not wait for MarkInterval. It adds two log
	// entries, Mark and Verify. Wait for them too.
	c.Eventually("the first comparison of the states to end", func() bool {
		mark, _ := c.Store(leader).Marked()
		applied, _ := c.Store(leader).Applied()
		return mark != 0 && applied > mark
	})
	c.Propose(acceptText(1))
	c.Agree()
	return c, disks, leader, (leader + 1) % 3, (leader + 2) % 3
}

// acceptText returns an Accept command with one message and the sequence number seq.
func acceptText(seq uint64) store.Command {
	return acceptCommand("x", seq, fmt.Sprint("message ", seq))
}

// The helper "proposed" proposes message 2 in the background. The returned channel receives the
// error from Propose.
func proposed(t *testing.T, node *cluster.Node) <-chan error {
	answer := make(chan error, 1)
	go func() {
		_, err := node.Propose(timeoutContext(t), acceptText(2))
		answer <- err
	}()
	return answer
}

// commitNotices is long enough for the leader to send its commit index to the followers many
// times.
const commitNotices = 200 * time.Millisecond

// Followers may write an entry to disk before the leader does. Propose must still wait for the
// leader's own write. Until that write ends, no node may treat the entry as committed.
func TestLeadersDiskIsWaitedFor(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, leader, a, b := withSlowDisks(t, fastPolling)
		before := c.Node(leader).Figures()
		release := disks[leader].hold()
		defer release()
		answered := proposed(t, c.Node(leader))
		for _, i := range []int{a, b} {
			c.Eventually("the followers to store the entry", func() bool { return c.Node(i).Figures().LastIndex > before.LastIndex })
		}
		time.Sleep(commitNotices)
		for i := range 3 {
			if f := c.Node(i).Figures(); f.CommitIndex > before.LastIndex || f.Applied > before.LastIndex {
				t.Errorf("n%d: commit index = %d, applied index = %d; want at most the leader's synced index %d", i+1, f.CommitIndex, f.Applied, before.LastIndex)
			}
		}
		select {
		case err := <-answered:
			t.Fatalf("Propose returned %v before the entry was on the leader's disk", err)
		default:
		}
		// Sync must not wait for the uncommitted entry.
		if err := c.Node(leader).Sync(timeoutContext(t)); err != nil {
			t.Errorf("sync: %v", err)
		}
		release()
		if err := <-answered; err != nil {
			t.Fatal(err)
		}
		c.Agree()
	})
}

// One follower is unreachable. An entry can then be committed only after the other follower has
// written the entry to disk.
func TestFollowersDiskIsWaitedFor(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, leader, a, b := withSlowDisks(t, fastPolling)
		before := c.Node(leader).Figures()
		c.Isolate(b, clustertest.Reset)
		release := disks[a].hold()
		defer release()
		answered := proposed(t, c.Node(leader))
		c.Eventually("the entry in the leader's log", func() bool { return c.Node(leader).Figures().LastIndex > before.LastIndex })
		time.Sleep(commitNotices)
		if f := c.Node(leader).Figures(); f.CommitIndex > before.LastIndex || f.Applied > before.LastIndex {
			t.Errorf("leader: commit index = %d, applied index = %d; want at most the followers' synced index %d", f.CommitIndex, f.Applied, before.LastIndex)
		}
		select {
		case err := <-answered:
			t.Fatalf("Propose returned %v before the entry was on a follower's disk", err)
		default:
		}
		release()
		if err := <-answered; err != nil {
			t.Fatal(err)
		}
		c.Heal()
		c.Agree()
	})
}

// The leader sends an entry to follower a, but crashes before the entry reaches the leader's
// own disk. The crashed node restarts and forms a majority with follower b. Follower a must
// discard the entry without applying it.
func TestLeaderLosesItsTail(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c, disks, leader, a, b := withSlowDisks(t, fastPolling)
		c.Isolate(b, clustertest.Reset)
		release := disks[leader].hold()
		defer release()
		// Writes are blocked, so before.LastIndex remains the last entry on the leader's disk.
		before := c.Node(leader).Figures()
		lost := proposed(t, c.Node(leader))
		c.Eventually("a follower to store the entry", func() bool { return c.Node(a).Figures().LastIndex > before.LastIndex })
		time.Sleep(commitNotices)
		c.Isolate(a, clustertest.Reset)
		if err := c.Node(leader).BreakLog(); err != nil {
			t.Fatal(err)
		}
		release()
		if err := <-lost; err == nil {
			t.Error("Propose succeeded although the entry never reached the leader's disk")
		}
		c.Eventually("the leader's fatal error", func() bool { return c.Fatal(leader) != nil })
		c.Crash(leader)
		c.Start(leader)
		if last := c.Node(leader).Figures().LastIndex; last > before.LastIndex {
			t.Fatalf("the leader's log ends with %d, want %d", last, before.LastIndex)
		}
		c.Cut(clustertest.None, []int{leader}, []int{b})
		c.Cut(clustertest.None, []int{b}, []int{leader})
		c.LeaderOf(leader, b)
		c.ProposeOn(leader, acceptText(3))
		c.Heal()
		c.LeaderOf(0, 1, 2)
		c.Agree()
		for i := range 3 {
			if got := texts(t, c.Store(i)); len(got) != 2 || got["message 1"] != 1 || got["message 3"] != 1 {
				t.Errorf("messages on n%d = %v, want messages 1 and 3", i+1, got)
			}
		}
	})
}
