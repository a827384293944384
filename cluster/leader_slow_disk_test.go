package cluster_test

import (
	"context"
	"errors"
	"fmt"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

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
