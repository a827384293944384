package cluster

import (
	"context"
	"fmt"
	"os"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// stamps reads the Raft log. It returns the timestamp of each command, and also the last
// command itself.
func (s *testNode) stamps() (list []int64, cmd store.Command) {
	s.t.Helper()
	first, err := s.node.wal.FirstIndex()
	if err != nil {
		s.t.Fatal(err)
	}
	last, err := s.node.wal.LastIndex()
	if err != nil {
		s.t.Fatal(err)
	}
	for i := first; i <= last; i++ {
		var l raft.Log
		if err := s.node.wal.GetLog(i, &l); err != nil {
			s.t.Fatal(err)
		}
		if l.Type != raft.LogCommand {
			continue
		}
		var at int64
		if at, cmd, err = store.Decode(l.Data); err != nil {
			s.t.Fatal(err)
		}
		list = append(list, at)
	}
	return list, cmd
}

// A new leader must first apply all existing log entries. In this test, those entries have
// timestamps that are ahead of the leader's clock. If the leader did not wait, its own commands
// would get earlier timestamps. The callback of Node.Lead would also see an outdated state.
func TestNewLeaderFirstAppliesEarlierEntries(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var ahead time.Duration
		s := newTestNode(t, func(c *Config) { c.Now = func() time.Time { return time.Now().Add(ahead) } })
		s.start()
		s.accept(1, text(1))
		s.stop()
		old, err := os.ReadFile(s.file())
		if err != nil {
			t.Fatal(err)
		}
		ahead = time.Minute
		s.start()
		const lanes, each = 50, 40
		var wg sync.WaitGroup
		for lane := range lanes {
			wg.Go(func() {
				for i := range each {
					if _, err := s.node.Propose(t.Context(), &store.NodeUp{Node: fmt.Sprint("lane", lane), Incarnation: uint64(i + 1)}); err != nil {
						t.Error(err)
					}
				}
			})
		}
		wg.Wait()
		s.stop()
		// Simulate a power loss by restoring the old state file, which lacks the commands proposed
		// above.
		if err := os.WriteFile(s.file(), old, 0o600); err != nil {
			t.Fatal(err)
		}
		ahead = 0
		if err := s.try(); err != nil {
			t.Fatal(err)
		}
		node, applied := s.node, make(chan int, 1)
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		ended := make(chan error, 1)
		go func() {
			ended <- node.Lead(ctx, func(ctx context.Context) error {
				n := 0
				for lane := range lanes {
					if s.store.Incarnation(fmt.Sprint("lane", lane)) == each {
						n++
					}
				}
				applied <- n
				<-ctx.Done()
				return nil
			})
		}()
		if got := <-applied; got != lanes {
			t.Errorf("when the Lead callback started, the commands of %d goroutines were fully applied, want %d", got, lanes)
		}
		cancel()
		if err := <-ended; err != nil {
			t.Error(err)
		}
		stamps, last := s.stamps()
		lead, ok := last.(*store.Lead)
		if at := stamps[len(stamps)-1]; !ok || lead.Node != "n1" || (at+s.node.cfg.ResolveDelay.Milliseconds()-lead.DueAt) > 1000 {
			t.Errorf("last command = %T %+v with timestamp %d, want a Lead command whose DueAt is %v later", last, last, at, s.node.cfg.ResolveDelay)
		}
		was := int64(0)
		for i, at := range stamps {
			if at < was {
				t.Fatalf("timestamp of entry %d is %d ms earlier than the previous timestamp", i, was-at)
			}
			was = at
		}
	})
}
