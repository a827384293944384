package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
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

// hangs is a duration of a sync that outlasts every test.
const hangs = 24 * time.Hour

// A fakeDisk delays the writes of a node.
type fakeDisk struct {
	mu      sync.Mutex
	sync    time.Duration // guarded by mu
	only    []string      // the kinds of write that are delayed, or nil for all; guarded by mu
	changed chan struct{} // ends the running delays when closed; guarded by mu
}

// slow sets the duration of each sync.
func (d *fakeDisk) slow(sync time.Duration, only ...string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	if d.changed != nil {
		close(d.changed)
	}
	d.sync, d.only, d.changed = sync, only, make(chan struct{})
}

func (d *fakeDisk) write(kind string) {
	d.mu.Lock()
	delay, only, changed := d.sync, d.only, d.changed
	d.mu.Unlock()
	if delay == 0 || only != nil && !slices.Contains(only, kind) {
		return
	}
	if kind == cluster.StableWrite || kind == cluster.StateWrite { // bbolt syncs twice.
		delay *= 2
	}
	select {
	case <-time.After(delay):
	case <-changed:
	}
}

// A diskSite is a cluster with the daemon's timeouts, in which n1 leads.
type diskSite struct {
	*clustertest.Cluster
	t     *testing.T
	disks []fakeDisk

	clients sync.WaitGroup
	ctx     context.Context
	stop    context.CancelFunc
}

func newDiskSite(t *testing.T, nodes int) *diskSite {
	s := &diskSite{t: t, disks: make([]fakeDisk, nodes)}
	s.Cluster = clustertest.New(t, nodes, func(cfg *cluster.Config) {
		cfg.SegmentBytes, cfg.MaxLogBytes = 64<<10, 256<<10
		cfg.MarkInterval = time.Hour // An idle site then writes nothing.
		cfg.BeforeDiskWrite(s.disks[cfg.NodeID[1]-'1'].write)
	})
	if err := s.Node(0).StartElection(); err != nil {
		t.Fatal(err)
	}
	awaitVersion(t, s.Store(0), store.Version)
	awaitHeard(t, s.Node(0))
	s.ctx, s.stop = context.WithCancel(t.Context())
	t.Cleanup(s.heal)
	return s
}

// heal makes all disks fast, and stops the clients.
func (s *diskSite) heal() {
	s.stop()
	s.slowAll(0)
	s.clients.Wait()
}

func (s *diskSite) slowAll(sync time.Duration, only ...string) {
	for i := range s.disks {
		s.disks[i].slow(sync, only...)
	}
}

// elections returns how many elections the running nodes have won since n1's first one.
func (s *diskSite) elections() (count uint64) {
	for i := range s.disks {
		if n := s.Node(i); n != nil {
			count += n.Figures().Reigns
		}
	}
	return count - 1
}

// A codeClient proposes one message after another on one node. It sets no timeout.
type codeClient struct {
	accepted atomic.Uint64
	wait     atomic.Int64 // how long the last accepted message took
	longest  atomic.Int64 // the longest of those waits
}

func (s *diskSite) startClient(node int) *codeClient {
	c, n := &codeClient{}, s.Node(node)
	s.clients.Go(func() {
		began := time.Now()
		for s.ctx.Err() == nil {
			seq := c.accepted.Load() + 1
			_, err := n.Propose(s.ctx, acceptCommand(n.ID(), seq, fmt.Sprint(n.ID(), " message ", seq)))
			if err == nil {
				c.wait.Store(int64(time.Since(began)))
				c.longest.Store(max(c.longest.Load(), c.wait.Load()))
				c.accepted.Store(seq)
				time.Sleep(300 * time.Millisecond)
				began = time.Now()
			} else {
				time.Sleep(20 * time.Millisecond)
			}
		}
	})
	return c
}

func TestSlowLeaderHandsOver(t *testing.T) {
	for name, tt := range map[string]struct {
		nodes int
		sync  time.Duration
		only  []string
	}{
		"frozen":               {3, hangs, nil},
		"the log hangs":        {3, hangs, []string{cluster.LogWrite}},
		"the state file hangs": {3, hangs, []string{cluster.StateWrite}},
		"0.3 s per sync":       {3, 300 * time.Millisecond, nil},
		"4 s per sync":         {3, 4 * time.Second, nil},
		"five voters":          {5, hangs, nil},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s := newDiskSite(t, tt.nodes)
			clients := []*codeClient{s.startClient(0), s.startClient(1)}
			// In the worst case, the next check comes just before the node counts as slow.
			time.Sleep(time.Until(time.Now().Truncate(time.Second).Add(1800 * time.Millisecond)))
			s.disks[0].slow(tt.sync, tt.only...)
			time.Sleep(18 * time.Second)
			for i, c := range clients {
				before := c.accepted.Load()
				time.Sleep(time.Second)
				if c.accepted.Load() == before || c.wait.Load() > int64(100*time.Millisecond) {
					t.Errorf("the client of n%d still waits; its last message took %v", i+1, time.Duration(c.wait.Load()))
				}
				// The node closes a session whose submit is unsettled after 8 s, and the client may repeat the message.
				if longest := time.Duration(c.longest.Load()); tt.sync == hangs && longest > 6800*time.Millisecond {
					t.Errorf("a message of n%d waited %v, want at most 6.8s", i+1, longest)
				}
			}
			old := s.Node(0)
			if old.IsLeader() || old.LeaderID() != s.Node(1).LeaderID() || old.Ready() != nil {
				t.Errorf("n1: IsLeader = %v, LeaderID = %q, Ready = %v; want a ready follower of %q",
					old.IsLeader(), old.LeaderID(), old.Ready(), s.Node(1).LeaderID())
			}
			s.heal()
			s.Agree()
			if got := s.elections(); got != 1 {
				t.Errorf("%d elections, want 1", got)
			}
			found := texts(t, s.Store(0))
			for i, c := range clients {
				for seq := range c.accepted.Load() {
					if text := fmt.Sprint(s.Peer(i).ID, " message ", seq+1); found[text] != 1 {
						t.Errorf("%q is stored %d times, want once", text, found[text])
					}
				}
			}
		})
	}
}

// awaitCheck sleeps until the nodes' next check of their disks, and returns its time.
func awaitCheck() time.Time {
	next := time.Now().Truncate(time.Second).Add(time.Second)
	time.Sleep(time.Until(next))
	return next
}

// Syncs of a constant duration can keep step with the leader's checks, so that all its attempts to
// hand over meet the same moment of a write.
func TestSteadilySlowLeaderHandsOverInEveryPhase(t *testing.T) {
	const ms = time.Millisecond
	for _, sync := range []time.Duration{500 * ms, 1000 * ms, 1500 * ms, 2000 * ms} {
		for phase := 100 * ms; phase < time.Second; phase += 200 * ms {
			faketime.Run(t, fmt.Sprintf("%v per sync, phase %v", sync, phase), func(t *testing.T) {
				s := newDiskSite(t, 3)
				awaitCheck()
				time.Sleep(phase)
				s.disks[0].slow(sync)
				// Like a Begin, each command waits for its append and then for its commit.
				s.clients.Go(func() {
					for s.ctx.Err() == nil && s.Node(0).IsLeader() {
						_, _ = s.Node(0).Propose(s.ctx, &store.Close{}) // A handover can make it fail.
					}
				})
				// The third append makes the usual sync time slow, and the first attempt follows within 6 s.
				limit := 7*sync + 7*time.Second
				time.Sleep(limit)
				if got := s.elections(); got != 1 || s.Node(0).IsLeader() {
					t.Errorf("%d elections within %v, want one handover", got, limit)
				}
			})
		}
	}
}

// The leader remembers slow appends, but only one commit can confirm that its disk is still slow.
func TestOnlyARecentSlowCommitConfirmsTheDelay(t *testing.T) {
	const ms = time.Millisecond
	const sync = 300 * ms
	const attempt = 6 * time.Second // the sixth slow check
	for name, tt := range map[string]struct {
		begins, lasts time.Duration // of the commit
		elections     uint64
	}{
		"recent and slow":              {attempt - 1100*ms, 550 * ms, 1},
		"before the previous check":    {attempt - 2100*ms, 550 * ms, 0},
		"too short for two slow syncs": {attempt - 1100*ms, 450 * ms, 0},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s := newDiskSite(t, 3)
			time.Sleep(2 * time.Second) // The leader's first tasks write to the log.
			began := awaitCheck()
			s.disks[0].slow(sync, cluster.LogWrite, cluster.StableWrite)
			for seq := range uint64(5) {
				s.Propose(acceptText(seq + 1))
			}
			time.Sleep(time.Until(began.Add(tt.begins - sync)))
			s.disks[0].slow(sync)
			time.AfterFunc(sync+tt.lasts, func() { s.disks[0].slow(0) })
			s.Propose(&store.Close{}) // Its append ends before the fifth check.
			time.Sleep(4 * time.Second)
			if got := s.elections(); got != tt.elections {
				t.Errorf("%d elections, want %d", got, tt.elections)
			}
		})
	}
}

func TestSlowLeaderStays(t *testing.T) {
	const long = 15 * time.Second
	refuse := func(context.Context, string, []byte) ([]byte, error) { return nil, errors.New("unknown subject") }
	for name, tt := range map[string]struct {
		nodes int
		play  func(s *diskSite)
	}{
		"short freezes": {3, func(s *diskSite) {
			for range 3 {
				s.disks[0].slow(hangs)
				time.Sleep(4 * time.Second)
				s.disks[0].slow(0)
				time.Sleep(2 * time.Second)
			}
		}},
		"a quiet leader has recovered": {3, func(s *diskSite) {
			s.heal() // stops the client
			time.Sleep(2 * time.Second)
			s.disks[0].slow(300*time.Millisecond, cluster.LogWrite, cluster.StableWrite)
			for seq := range uint64(8) {
				s.Propose(acceptText(seq + 1))
			}
			time.Sleep(1500 * time.Millisecond)
			s.disks[0].slow(0)
			time.Sleep(long)
		}},
		"syncs below the threshold": {3, func(s *diskSite) {
			s.disks[0].slow(240*time.Millisecond, cluster.LogWrite)
			time.Sleep(long)
		}},
		"the others are only three times as fast": {3, func(s *diskSite) {
			s.slowAll(100*time.Millisecond, cluster.DiskTest)
			s.disks[0].slow(300*time.Millisecond, cluster.LogWrite, cluster.StableWrite)
			time.Sleep(long)
		}},
		"shared storage is frozen": {3, func(s *diskSite) {
			s.slowAll(hangs)
			time.Sleep(long)
		}},
		"an idle follower is frozen too": {3, func(s *diskSite) {
			s.disks[0].slow(hangs)
			s.disks[2].slow(hangs, cluster.DiskTest)
			time.Sleep(long)
		}},
		"a follower's log hangs too": {3, func(s *diskSite) {
			s.disks[0].slow(hangs)
			s.disks[2].slow(hangs, cluster.LogWrite)
			time.Sleep(long)
		}},
		"the followers are between two long commits": {3, func(s *diskSite) {
			s.slowAll(2*time.Second, cluster.StateWrite)
			time.Sleep(time.Second)
			s.disks[0].slow(hangs, cluster.LogWrite)
			time.Sleep(10 * time.Second)
		}},
		"the stall ends during the followers' tests": {3, func(s *diskSite) {
			s.disks[0].slow(hangs)
			s.Node(2).Answer(cluster.SubjectDiskDelay, func(context.Context, string, []byte) ([]byte, error) {
				s.disks[0].slow(200*time.Millisecond, cluster.LogWrite)
				time.Sleep(100 * time.Millisecond)
				return make([]byte, 8), nil
			})
			time.Sleep(long)
		}},
		"a follower runs an older release": {3, func(s *diskSite) {
			s.Node(2).Answer(cluster.SubjectDiskDelay, refuse)
			s.disks[0].slow(hangs)
			time.Sleep(long)
		}},
		"a follower catches up by snapshot": {3, func(s *diskSite) {
			s.Stop(2)
			l := startLoad(s.t, 50, 500, s.Node(0))
			l.more(s.t, 1500)
			l.stop(s.t)
			s.disks[2].slow(hangs, cluster.SnapshotWrite)
			s.Start(2)
			s.disks[0].slow(300 * time.Millisecond)
			time.Sleep(long)
			if s.Node(0).Figures().SnapshotsSent == 0 {
				s.t.Error("n1 sends no snapshot")
			}
		}},
		"one of three voters is down": {3, func(s *diskSite) {
			s.Crash(2)
			s.disks[0].slow(600 * time.Millisecond)
			time.Sleep(long)
		}},
		"two of five voters are down": {5, func(s *diskSite) {
			s.Crash(3)
			s.Crash(4)
			s.disks[0].slow(600 * time.Millisecond)
			time.Sleep(long)
		}},
		"two voters": {2, func(s *diskSite) {
			s.disks[0].slow(600 * time.Millisecond)
			time.Sleep(long)
		}},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s := newDiskSite(t, tt.nodes)
			s.startClient(1)
			term := s.Node(1).Figures().Term
			tt.play(s)
			s.heal()
			time.Sleep(2 * time.Second)
			if got := s.Node(1).Figures().Term; got != term || !s.Node(0).IsLeader() {
				t.Errorf("the term rose from %d to %d, want n1 to lead without an election", term, got)
			}
		})
	}
}

// A successor with a bad AccessKey hands the leadership back.
func TestSlowLeaderHandsOverOnceInTenMinutes(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 3)
		slowDownLeader := func() {
			s.disks[0].slow(300 * time.Millisecond)
			s.writeFor(15 * time.Second)
			s.disks[0].slow(0)
		}
		began := time.Now()
		slowDownLeader()
		s.handBack()
		if !testing.Short() {
			time.Sleep(time.Until(began.Add(9*time.Minute + 40*time.Second)))
		}
		slowDownLeader()
		if got := s.elections(); got != 2 {
			t.Fatalf("%d elections within ten minutes, want 2", got)
		}
		if testing.Short() {
			return
		}
		time.Sleep(20 * time.Second)
		slowDownLeader()
		if got := s.elections(); got != 3 || !s.Node(1).IsLeader() {
			t.Errorf("%d elections after ten minutes, and %s leads; want 3, and n2 as after a first handover", got, s.Node(1).LeaderID())
		}
	})
}

// writeFor proposes empty commands for the duration d.
func (s *diskSite) writeFor(d time.Duration) {
	ctx, cancel := context.WithTimeout(s.ctx, d)
	defer cancel()
	for ctx.Err() == nil {
		_, _ = s.Node(2).Propose(ctx, &store.Close{}) // A handover can make it fail.
		time.Sleep(100 * time.Millisecond)
	}
}

// freeze makes a node's disk hang for 10 s, and then lets the node catch up.
func (s *diskSite) freeze(node int) {
	s.disks[node].slow(hangs)
	s.writeFor(10 * time.Second)
	s.disks[node].slow(0)
	s.writeFor(4 * time.Second)
}

// handBack makes n1 the leader of three nodes again.
func (s *diskSite) handBack() {
	handTo(s.t, s.Node(s.LeaderOf(0, 1, 2)), "n1")
	s.LeaderOf(0, 1, 2)
}

func TestEachFreezeOfALeaderEndsInAHandover(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 3)
		client := s.startClient(2)
		leader := 0
		for i, want := range []string{"n2", "n1", "n3", "n1", "n2"} {
			s.freeze(leader)
			leader = s.LeaderOf(0, 1, 2)
			if got := s.Node(leader).ID(); got != want {
				t.Fatalf("%s leads after freeze %d, want %s", got, i+1, want)
			}
		}
		if longest := time.Duration(client.longest.Load()); longest > 6800*time.Millisecond {
			t.Errorf("a message waited %v, want at most 6.8s", longest)
		}
	})
}

func TestPauseHoldsUnlessTheLeaderCannotSend(t *testing.T) {
	for name, tt := range map[string]struct {
		sync, lasts time.Duration
		stays       bool
	}{
		"a short freeze": {hangs, 4 * time.Second, true},
		"0.4 s per sync": {400 * time.Millisecond, 20 * time.Second, true},
		"0.6 s per sync": {600 * time.Millisecond, 20 * time.Second, false},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s := newDiskSite(t, 3)
			s.freeze(0)
			s.handBack()
			s.disks[0].slow(tt.sync)
			s.writeFor(tt.lasts)
			s.disks[0].slow(0)
			s.writeFor(3 * time.Second)
			if got := s.Node(0).IsLeader(); got != tt.stays {
				t.Errorf("n1: IsLeader = %v, want %v", got, tt.stays)
			}
		})
	}
}

func TestFormerLeaderTakesOverOnlyIfItCanSend(t *testing.T) {
	for name, tt := range map[string]struct {
		sync  time.Duration
		only  []string
		takes bool
	}{
		"the state file hangs": {hangs, []string{cluster.StateWrite}, false},
		"0.6 s per sync":       {600 * time.Millisecond, nil, false},
		"0.3 s per sync":       {300 * time.Millisecond, nil, true},
	} {
		faketime.Run(t, name, func(t *testing.T) {
			s := newDiskSite(t, 3)
			s.startClient(2)
			s.disks[0].slow(tt.sync, tt.only...)
			time.Sleep(20 * time.Second)
			err := s.Node(1).Transfer(timeoutContext(t), "n1")
			declined := errors.Is(err, cluster.ErrRefused) && strings.Contains(err.Error(), "too slow to lead")
			if declined == tt.takes {
				t.Errorf("transfer to n1 = %v, want it declined: %v", err, !tt.takes)
			}
		})
	}
}

// If all disks are slow, a node must still be able to drain or stop.
func TestSlowFollowerTakesOver(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 3)
		s.startClient(2)
		s.slowAll(600 * time.Millisecond)
		time.Sleep(10 * time.Second)
		handTo(t, s.Node(0), "n2")
	})
}

func TestFrozenFormerLeaderFollowsEachSuccessor(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 5)
		client := s.startClient(0)
		s.disks[0].slow(hangs)
		s.Eventually("the handover", func() bool { return s.elections() == 1 })
		s.Crash(s.LeaderOf(0, 1, 2, 3, 4))
		before := client.accepted.Load()
		s.Eventually("the next leader to accept n1's messages", func() bool { return client.accepted.Load() > before+3 })
	})
}

func TestSlowLeaderTriesTheNextFasterVoter(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 5)
		s.startClient(2)
		s.disks[1].slow(hangs, cluster.StableWrite) // n2 passes the test, but cannot start an election.
		s.disks[0].slow(hangs)
		time.Sleep(12 * time.Second)
		if !s.Node(2).IsLeader() {
			t.Errorf("n3 follows %q, want it to lead", s.Node(2).LeaderID())
		}
	})
}

func TestHangingDiskTestIsNotRepeated(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newDiskSite(t, 2)
		ask := func() error {
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			defer cancel()
			_, err := s.Node(0).Ask(ctx, "n2", cluster.SubjectDiskDelay, nil)
			return err
		}
		s.disks[1].slow(hangs)
		if err := ask(); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the first test = %v, want a timeout", err)
		}
		if err := ask(); err == nil || errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("the second test = %v, want an immediate error", err)
		}
		s.disks[1].slow(0)
		s.Eventually("a test to succeed", func() bool { return ask() == nil })
	})
}
