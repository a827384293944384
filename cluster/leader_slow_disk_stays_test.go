package cluster_test

import (
	"context"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
)

func TestSlowLeaderStays(t *testing.T) {
	const long = 15 * time.Second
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
