package cluster

import (
	"context"
	"errors"
	"testing"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
)

// A fixedTermLog wraps a log and reports the same term for all entries.
type fixedTermLog struct {
	raft.LogStore
	term uint64
}

func (d fixedTermLog) GetLog(index uint64, l *raft.Log) error {
	err := d.LogStore.GetLog(index, l)
	l.Term = d.term
	return err
}

// A leader learns the commit index only after it has committed an entry in its own term.
// readIndex must check this condition every time, not just once after the election. The reason
// is that Raft can lose and regain the leadership before the Node is notified.
func TestReadsWaitForAnEntryOfTheTerm(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accept(1, "one")
		r, term := s.node.lead.current(), s.node.raft.CurrentTerm()
		for of, want := range map[uint64]error{term: nil, term - 1: ErrNotLeader} {
			cache, err := raft.NewLogCache(1, fixedTermLog{s.node.wal, of})
			if err != nil {
				t.Fatal(err)
			}
			own := s.node.cache
			s.node.cache = cache
			_, err = s.node.readIndex(t.Context(), r)
			s.node.cache = own
			if !errors.Is(err, want) || (err == nil) != (want == nil) {
				t.Errorf("last entry in term %d, current term %d: readIndex error = %v, want %v", of, term, err, want)
			}
		}
		if _, err := s.node.readIndex(t.Context(), nil); !errors.Is(err, ErrNotLeader) {
			t.Errorf("on a follower, readIndex returned %v, want ErrNotLeader", err)
		}
		notReady := &leaderTerm{ready: make(chan struct{}), ended: make(chan struct{})}
		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if _, err := s.node.readIndex(ctx, notReady); !errors.Is(err, context.Canceled) {
			t.Errorf("on a leader that is not ready, readIndex returned %v, want context.Canceled", err)
		}
	})
}
