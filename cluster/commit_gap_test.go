package cluster

import (
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

func TestAwaitedCommitRestartsTheCommitGap(t *testing.T) {
	s := newTestNode(t, nil)
	s.openStore()
	faketime.Test(t, func(t *testing.T) {
		f := newFSM(s.store, raftlog.NewFault(nil), func(string) {})
		f.synced = func(uint64) error { return nil }
		f.decided = func(l *raft.Log, _ store.Result) bool { return l.Index == 1 }
		go f.commitLoop(t.Context().Done())
		f.Apply(stamped(1, acceptCommand(1, text(1))))
		f.Apply(stamped(2, acceptCommand(2, text(2))))
		for _, want := range []uint64{1, 2} {
			time.Sleep(commitGap / 2)
			synctest.Wait()
			if got, _ := s.store.Applied(); got != want {
				t.Errorf("applied index = %d, want %d", got, want)
			}
		}
	})
}

func TestOnlyFrequentSmallCommandsExtendTheCommitGap(t *testing.T) {
	const ms = time.Millisecond
	for name, c := range map[string]struct {
		every     time.Duration
		textBytes int
		answerBy  int64
		want      time.Duration
	}{
		"frequent":                     {every: 3 * ms, want: maxCommitGap},
		"rare":                         {every: 15 * ms, want: commitGap},
		"large":                        {every: 3 * ms, textBytes: 4000, want: commitGap},
		"an SMPP response is pending":  {every: 3 * ms, answerBy: 1000, want: commitGap},
		"response deadline has passed": {every: 3 * ms, answerBy: 1, want: maxCommitGap},
	} {
		t.Run(name, func(t *testing.T) {
			s := newTestNode(t, nil)
			s.openStore()
			faketime.Test(t, func(t *testing.T) {
				f := newFSM(s.store, raftlog.NewFault(nil), func(string) {})
				f.synced = func(uint64) error { return nil }
				f.decided = func(l *raft.Log, _ store.Result) bool { return l.Index == 1 }
				go f.commitLoop(t.Context().Done())
				began := time.Now()
				for i := uint64(1); i < 100 && f.commits.Load() < 2; i++ {
					cmd := acceptCommand(i, strings.Repeat("x", c.textBytes))
					if i == 3 {
						cmd.Messages[0].Message.AnswerBy = c.answerBy
					}
					f.Apply(stamped(i, cmd))
					time.Sleep(c.every)
					synctest.Wait()
				}
				if got := f.committed.Load().Sub(began); got != c.want {
					t.Errorf("time between two commits = %v, want %v", got, c.want)
				}
			})
		})
	}
}
