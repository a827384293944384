package cluster_test

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// A failoverSite is a cluster whose members have polled each other.
type failoverSite struct {
	*clustertest.Cluster
	t         *testing.T
	leader    int
	followers []int
	term      uint64
}

func newFailoverSite(t *testing.T, size int, tune func(*cluster.Config)) *failoverSite {
	t.Helper()
	s := &failoverSite{Cluster: clustertest.New(t, size, tune), t: t}
	for i := range size {
		s.followers = append(s.followers, i)
	}
	s.leader = s.LeaderOf(s.followers...)
	s.followers = slices.Delete(s.followers, s.leader, s.leader+1)
	s.term = s.Node(s.leader).Figures().Term
	time.Sleep(3 * time.Second)
	return s
}

// kill ends the leader's connections, and refuses new ones. Crash would return only after the election.
func (s *failoverSite) kill() { s.Isolate(s.leader, clustertest.Reset) }

// awaitSuccessor returns the time until one of the nodes leads.
func (s *failoverSite) awaitSuccessor(nodes ...int) time.Duration {
	began := time.Now()
	leads := func(i int) bool { return s.Node(i).IsLeader() }
	s.Eventually("a successor", func() bool { return slices.ContainsFunc(nodes, leads) })
	return time.Since(began)
}

// wantSuccessor checks that the nodes need one election, and at most the given time.
func (s *failoverSite) wantSuccessor(within time.Duration, nodes ...int) {
	s.t.Helper()
	if took := s.awaitSuccessor(nodes...); took > within {
		s.t.Errorf("the election took %v, want at most %v", took, within)
	}
	successor := s.LeaderOf(nodes...)
	if got := s.Node(successor).Figures().Term; got != s.term+1 {
		s.t.Errorf("term = %d, want %d", got, s.term+1)
	}
}

func (s *failoverSite) wantNoElection() {
	s.t.Helper()
	time.Sleep(5 * time.Second)
	for _, i := range s.followers {
		if got := s.Node(i).Figures().Term; got != s.term {
			s.t.Errorf("term of node %d = %d, want %d", i, got, s.term)
		}
	}
}

// firstCheck is enough for an election after a follower's first check. Raft's timeout needs 800 ms or more.
const firstCheck = 350 * time.Millisecond

func TestDeadLeaderIsReplacedWithoutTheTimeout(t *testing.T) {
	for _, size := range []int{3, 5} {
		faketime.Run(t, fmt.Sprintf("%d nodes", size), func(t *testing.T) {
			s := newFailoverSite(t, size, nil)
			s.kill()
			s.wantSuccessor(firstCheck, s.followers...)
		})
		faketime.Run(t, fmt.Sprintf("%d nodes, the first follower is behind", size), func(t *testing.T) {
			s := newFailoverSite(t, size, nil)
			s.Cut(clustertest.Reset, []int{s.leader}, s.followers[:1])
			s.ProposeOn(s.leader, new(store.Put))
			s.kill()
			s.wantSuccessor(firstCheck, s.followers...)
		})
	}
	faketime.Run(t, "TLS", func(t *testing.T) {
		s := newFailoverSite(t, 3, newCredentials(t, newAuthority(t)).tune)
		s.kill()
		s.wantSuccessor(firstCheck, s.followers...)
	})
}

func TestRestartedLeaderIsReplacedWithoutTheTimeout(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newFailoverSite(t, 3, newCredentials(t, newAuthority(t)).tune)
		s.Node(s.leader).StopRaft() // Otherwise Crash would spend time on a handover.
		s.Crash(s.leader)
		s.Start(s.leader)
		s.wantSuccessor(firstCheck, 0, 1, 2)
	})
}

// A former leader still holds connections to the processes that its followers have since replaced.
func TestDeadLeaderIsReplacedAfterAVotersRestart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newFailoverSite(t, 3, nil)
		for _, next := range []int{0, 2} {
			if err := s.Node(s.Leader()).Transfer(t.Context(), s.Peer(next).ID); err != nil {
				t.Fatal(err)
			}
			s.ProposeOn(next, new(store.Put))
			time.Sleep(time.Second)
		}
		s.Stop(1)
		s.Start(1)
		time.Sleep(5 * time.Second)
		s.leader, s.term = 2, s.Node(2).Figures().Term
		s.kill()
		s.wantSuccessor(firstCheck, 0, 1)
	})
}

func TestDeadLeaderAndAFollowersDisk(t *testing.T) {
	start := func(t *testing.T, size int) (*failoverSite, []fakeDisk) {
		disks := make([]fakeDisk, size)
		return newFailoverSite(t, size, func(cfg *cluster.Config) { cfg.BeforeDiskWrite(disks[cfg.NodeID[1]-'1'].write) }), disks
	}
	faketime.Run(t, "it is still storing an entry", func(t *testing.T) {
		s, disks := start(t, 3)
		disks[s.followers[0]].slow(150*time.Millisecond, cluster.LogWrite)
		s.ProposeOn(s.leader, new(store.Put))
		s.kill()
		time.Sleep(160 * time.Millisecond)
		disks[s.followers[0]].slow(0)
		s.wantSuccessor(450*time.Millisecond, s.followers...)
	})
	faketime.Run(t, "it is too slow to lead", func(t *testing.T) {
		s, disks := start(t, 5)
		disks[s.followers[0]].slow(hangs, cluster.StateWrite)
		defer disks[s.followers[0]].slow(0)
		s.ProposeOn(s.leader, new(store.Put))
		time.Sleep(2 * time.Second)
		s.kill()
		s.wantSuccessor(firstCheck, s.followers[1:]...)
	})
}

func TestResetLinksDoNotDeposeALivingLeader(t *testing.T) {
	for _, tt := range []struct {
		name      string
		size, cut int
		lasts     time.Duration
	}{
		{"one follower of two", 3, 1, 5 * time.Second},
		{"two followers of four", 5, 2, 5 * time.Second},
		{"all followers, briefly", 3, 2, 200 * time.Millisecond},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			s := newFailoverSite(t, tt.size, nil)
			s.Cut(clustertest.Reset, []int{s.leader}, s.followers[:tt.cut])
			time.Sleep(tt.lasts)
			s.Heal()
			s.wantNoElection()
		})
	}
}

// The followers find the leader gone, but it returns while they wait for a frozen member's answer.
func TestLeaderThatReturnsDuringTheCheckStays(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newFailoverSite(t, 5, nil)
		frozen, others := s.followers[3], s.followers[:3]
		s.Isolate(frozen, clustertest.Drop)
		s.Cut(clustertest.Reset, []int{s.leader}, others)
		time.Sleep(300 * time.Millisecond)
		s.Cut(clustertest.None, []int{s.leader}, others)
		s.wantNoElection()
	})
}

// A leader that does not answer may only be slow, so it gets the whole timeout.
func TestSilentLeaderIsNotTakenForDead(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newFailoverSite(t, 3, nil)
		s.kill()
		s.Isolate(s.leader, clustertest.Drop)
		time.Sleep(790 * time.Millisecond)
		for _, i := range s.followers {
			if got := s.Node(i).Figures().Term; got != s.term {
				t.Errorf("term of node %d = %d, want %d", i, got, s.term)
			}
		}
	})
}

// Raft's own timers need two timeouts on average. One of them can fire first by chance, and then they
// decide, so the test has several tries.
func TestLostHostIsReplacedAfterOneTimeout(t *testing.T) {
	const afterTheLease, tries = 1050 * time.Millisecond, 10
	for _, tt := range []struct {
		name    string
		size    int
		earlier time.Duration // how much earlier the first follower loses the leader
	}{
		{"3 nodes", 3, 0},
		{"5 nodes", 5, 0},
		{"the successor waits for the other's lease", 3, 250 * time.Millisecond},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			var took []time.Duration
			for range tries {
				s := newFailoverSite(t, tt.size, nil)
				s.Cut(clustertest.Drop, []int{s.leader}, s.followers[:1])
				time.Sleep(tt.earlier)
				s.Isolate(s.leader, clustertest.Drop)
				took = append(took, s.awaitSuccessor(s.followers...))
				if slices.Min(took) <= afterTheLease {
					return
				}
			}
			t.Errorf("the elections took %v, want at most %v", took, afterTheLease)
		})
	}
}

// The lease holds as long as one of the two followers hears the leader.
func TestLeaderStaysForItsWholeLease(t *testing.T) {
	for _, earlier := range []time.Duration{0, 100 * time.Millisecond, 150 * time.Millisecond, 1100 * time.Millisecond} {
		faketime.Run(t, fmt.Sprintf("one follower loses it %v earlier", earlier), func(t *testing.T) {
			s := newFailoverSite(t, 3, nil)
			s.Cut(clustertest.Drop, []int{s.leader}, s.followers[:1])
			time.Sleep(earlier)
			s.Mute(s.leader)
			time.Sleep(990*time.Millisecond - s.Node(s.followers[1]).Silence())
			s.Heal()
			s.wantNoElection()
		})
	}
}

// After a freeze of their own, followers have not heard the leader for more than its lease.
func TestWakingFollowersDoNotDeposeTheLeader(t *testing.T) {
	for _, size := range []int{3, 5} {
		for _, freeze := range []time.Duration{1100 * time.Millisecond, 5 * time.Second} {
			faketime.Run(t, fmt.Sprintf("%d nodes, %v", size, freeze), func(t *testing.T) {
				s := newFailoverSite(t, size, nil)
				frozen := s.followers[:size/2]
				for _, i := range frozen {
					s.Isolate(i, clustertest.Drop)
				}
				time.Sleep(freeze)
				s.Heal()
				s.Cut(clustertest.Drop, []int{s.leader}, frozen) // They reach the others before they read a heartbeat.
				time.Sleep(1500 * time.Millisecond)
				s.Heal()
				s.wantNoElection()
			})
		}
	}
}
