package cluster_test

import (
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/cluster"
	"smppbridge/cluster/clustertest"
	"smppbridge/cluster/testdata/faketime"
)

// An absence is a cluster of three, in which one follower is down.
type absence struct {
	*clustertest.Cluster
	leader, away, third int
	seq                 uint64
	returning           func(*cluster.Config) // configures the follower when it starts again; may be nil
}

// withAbsence runs the test without and with TLS.
func withAbsence(t *testing.T, maxLogBytes int64, test func(*testing.T, *absence)) {
	for _, secure := range []bool{false, true} {
		faketime.Run(t, fmt.Sprint("tls=", secure), func(t *testing.T) {
			a := new(absence)
			certificates := newCredentials(t, newAuthority(t))
			a.Cluster = clustertest.New(t, 3, func(cfg *cluster.Config) {
				cfg.SegmentBytes = maxLogBytes / 8
				cfg.MaxLogBytes = maxLogBytes
				if secure {
					certificates.tune(cfg)
				}
				if a.returning != nil {
					a.returning(cfg)
				}
			})
			a.leader = a.Leader()
			a.away = (a.leader + 1) % 3
			a.third = (a.leader + 2) % 3
			a.Agree()
			a.Stop(a.away)
			test(t, a)
		})
	}
}

const (
	shortLog = 512 << 10
	longLog  = 64 << 20
)

// add commits an entry with so many messages of 16 KiB.
func (a *absence) add(messages int) {
	a.seq++
	cmd := acceptCommand("x", a.seq, strings.Repeat("x", 16<<10))
	for len(cmd.Messages) < messages {
		cmd.Messages = append(cmd.Messages, cmd.Messages[0])
	}
	a.Propose(cmd)
}

// outliveLog makes the other nodes delete the entries that the absent follower needs from a shortLog.
func (a *absence) outliveLog() {
	for range 60 {
		a.add(1)
	}
	a.Agree()
	time.Sleep(10 * time.Second)
}

func (a *absence) wantOneSnapshot(t *testing.T) {
	t.Helper()
	if got := a.Node(a.leader).Figures().SnapshotsSent; got != 1 {
		t.Errorf("snapshots sent = %d, want 1", got)
	}
}

// The link delays each read. With TLS, which reads little at a time, the missed entries need more than Raft's timeout.
func TestFollowerCatchesUpOverSlowLink(t *testing.T) {
	for name, entries := range map[string]struct{ count, messages int }{
		"a list":          {64, 8},
		"one large entry": {1, 512},
	} {
		t.Run(name, func(t *testing.T) {
			withAbsence(t, longLog, func(t *testing.T, a *absence) {
				for range entries.count {
					a.add(entries.messages)
				}
				for range 64 { // A request that has timed out still arrives, so one must not be enough.
					a.add(1)
				}
				a.Agree()
				a.Lag(50*time.Millisecond, 0, 0)
				a.Start(a.away)
				a.Agree()
			})
		})
	}
}

func TestLeaderFreezesDuringSnapshot(t *testing.T) {
	withAbsence(t, shortLog, func(t *testing.T, a *absence) {
		a.outliveLog()
		var frozen atomic.Bool
		a.returning = func(cfg *cluster.Config) {
			cfg.WhileReceiving(sync.OnceFunc(func() {
				a.Isolate(a.leader, clustertest.Drop)
				frozen.Store(true)
			}))
		}
		a.Start(a.away)
		a.Eventually("the snapshot to begin", frozen.Load)
		next := a.LeaderOf(a.away, a.third)
		a.ProposeOn(next, acceptCommand("y", 1, "after the freeze"))
	})
}

// The follower stores the first entries after its snapshot, but their answer is lost. The third node is down.
func TestAnswerAfterSnapshotIsLost(t *testing.T) {
	withAbsence(t, shortLog, func(t *testing.T, a *absence) {
		a.outliveLog()
		a.Crash(a.third)
		var received, broken atomic.Bool
		a.returning = func(cfg *cluster.Config) {
			cfg.BeforeDiskWrite(func(kind string) {
				if kind == cluster.SnapshotWrite {
					received.Store(true)
				}
				if kind == cluster.LogWrite && received.Load() && !broken.Load() {
					broken.Store(true)
					a.Cut(clustertest.Reset, []int{a.leader}, []int{a.away})
					a.Heal()
				}
			})
		}
		a.Start(a.away)
		a.add(1)
		a.Agree()
		if !broken.Load() {
			t.Error("no connection was broken")
		}
		a.wantOneSnapshot(t)
	})
}
