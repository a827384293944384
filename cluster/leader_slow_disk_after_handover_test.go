package cluster_test

import (
	"errors"
	"strings"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
)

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
