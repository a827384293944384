package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/hashicorp/raft"
	wal "github.com/hashicorp/raft-wal"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
	"smppbridge/cluster/testdata/lowport"
	"smppbridge/store"
)

func TestProposeReturnsAppliesResult(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		first := s.accept(1, "one")
		second := s.accept(2, "two")
		if second <= first {
			t.Errorf("message numbers = %v and %v, want ascending order", first, second)
		}
		m, status, err := s.store.Lookup(first)
		if err != nil || m.Text != "one" || status.State != store.StateAccepted {
			t.Errorf("Lookup(%v) = %+v, state %v, error %v; want the accepted message", first, m, status.State, err)
		}
		if again := s.accept(1, "one"); again != first {
			t.Errorf("a retry returned message number %v, want %v", again, first)
		}
	})
}

func TestStampsAscend(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		var clock atomic.Int64
		clock.Store(2_000_000_000_000)
		s := newTestNode(t, func(c *Config) { c.Now = func() time.Time { return time.UnixMilli(clock.Load()) } })
		s.start()
		s.accept(1, "one")
		before := s.store.Clock()
		clock.Add(-time.Hour.Milliseconds()) // the leader's clock is set back
		s.stop()
		s.start()
		n := s.accept(2, "two")
		_, status, err := s.store.Lookup(n)
		if err != nil || status.AcceptedAt < before {
			t.Errorf("AcceptedAt = %d, want at least %d (error: %v)", status.AcceptedAt, before, err)
		}
	})
}

// A single node starts its election without waiting for a timeout.
func TestFirstAcceptIsQuick(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) { c.HeartbeatTimeout, c.ElectionTimeout = waitTimeout/2, waitTimeout/2 })
		begin := time.Now()
		s.start()
		s.accept(1, "one")
		first := time.Since(begin)
		s.stop()
		begin = time.Now()
		s.start()
		s.accept(2, "two")
		again := time.Since(begin)
		t.Logf("time until the first message was accepted: %v after bootstrap, %v after a restart", first, again)
		if first > waitTimeout/4 || again > waitTimeout/4 {
			t.Errorf("the first Accept took %v after bootstrap and %v after a restart; it should not wait for an election timeout", first, again)
		}
	})
}

func TestRestartKeepsStateAndAppliesNothingAgain(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		// Use a fixed address. A restart with a new address would add a Raft log entry.
		addr := freeAddr(t)
		s := newTestNode(t, func(c *Config) { c.Addr = addr })
		s.start()
		s.accepts(1, 50)
		index, term := s.store.Applied()
		s.stop()
		s.start()
		if i, tm := s.store.Applied(); i != index || tm != term {
			t.Errorf("after the restart: applied index = %d, term = %d; want %d and %d", i, tm, index, term)
		}
		if got := s.node.Figures().BatchEntries; got != 0 {
			t.Errorf("%d entries were applied again at the restart", got)
		}
		s.check(1, 50)
		s.accepts(51, 60)
		s.check(1, 60)
	})
}

// After a power loss, the state file can be older than the Raft log. The node must apply the
// missing entries from the log.
func TestOlderFileCatchesUpFromTheLog(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 10)
		s.stop()
		old := readFile(t, s.file())
		s.start()
		s.accepts(11, 30)
		index, _ := s.store.Applied()
		s.stop()
		writeFile(t, s.file(), old)
		s.start()
		if got, _ := s.store.Applied(); got < index {
			t.Errorf("applied index = %d, want at least %d", got, index)
		}
		s.check(1, 30)
	})
}

// A node can crash just after installing a snapshot. The Raft log is then older than the state
// file. The node must empty this log at the next start.
func TestLogThatEndsBelowTheFileIsEmptied(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 20)
		index, _ := s.store.Applied()
		s.stop()
		editLog(t, s, func(w *wal.WAL) error { return w.DeleteRange(index-5, lastIndex(t, w)) })
		// The first start empties the log. A second start must work too.
		for range 2 {
			s.start()
			s.check(1, 20)
			s.accept(21, text(21))
			s.check(21, 21)
			if first := s.node.Figures().LogFirstIndex; first <= index {
				t.Errorf("the log begins at %d, want above %d", first, index)
			}
			s.stop()
		}
	})
}

// The log and the state file disagree about the Raft term of the last applied entry. The node
// must keep the state file and empty the log.
func TestLogOfAnotherHistoryIsEmptied(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 20)
		index, term := s.store.Applied()
		s.stop()
		editLog(t, s, func(w *wal.WAL) error {
			if err := w.DeleteRange(index, lastIndex(t, w)); err != nil {
				return err
			}
			stray := &raft.Log{Index: index, Term: term - 1, Type: raft.LogCommand, Data: []byte("never committed")}
			next := &raft.Log{Index: index + 1, Term: term - 1, Type: raft.LogCommand, Data: []byte("nor this")}
			return w.StoreLogs([]*raft.Log{stray, next})
		})
		s.start()
		s.check(1, 20)
		s.accept(21, text(21))
		s.check(21, 21)
	})
}

func TestStartRefusesWhatDoesNotBelongTogether(t *testing.T) {
	tests := []struct {
		name   string
		damage func(t *testing.T, s *testNode, old []byte, index uint64)
	}{
		{"gap between state file and log", func(t *testing.T, s *testNode, old []byte, index uint64) {
			editLog(t, s, func(w *wal.WAL) error { return w.DeleteRange(1, index-3) })
			writeFile(t, s.file(), old)
		}},
		{"log directory is missing", func(t *testing.T, s *testNode, _ []byte, _ uint64) {
			if err := os.RemoveAll(filepath.Join(s.dir, "raft")); err != nil {
				t.Fatal(err)
			}
		}},
		{"state file is missing and the log was truncated", func(t *testing.T, s *testNode, _ []byte, index uint64) {
			editLog(t, s, func(w *wal.WAL) error { return w.DeleteRange(1, index-3) })
			if err := os.Remove(s.file()); err != nil {
				t.Fatal(err)
			}
		}},
	}
	for _, test := range tests {
		faketime.Run(t, test.name, func(t *testing.T) {
			s := newTestNode(t, nil)
			s.start()
			s.accepts(1, 5)
			s.stop()
			old := readFile(t, s.file())
			s.start()
			s.accepts(6, 25)
			index, _ := s.store.Applied()
			s.stop()
			test.damage(t, s, old, index)
			if err := s.try(); !errors.Is(err, ErrLogLost) {
				t.Errorf("start: %v, want ErrLogLost", err)
			}
		})
	}
}

// If the state file is lost but the log is complete, the node rebuilds the file from the log.
func TestLogAloneRebuildsTheFile(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		s.accepts(1, 20)
		s.stop()
		if err := os.Remove(s.file()); err != nil {
			t.Fatal(err)
		}
		s.start()
		s.check(1, 20)
	})
}

// The test simulates a crash during bootstrap: Raft has written its term, but not the first
// cluster configuration. The next start must bootstrap again.
func TestInterruptedBootstrapIsRepeated(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		if err := os.MkdirAll(s.config().walDir(), 0o700); err != nil {
			t.Fatal(err)
		}
		editLog(t, s, func(w *wal.WAL) error { return w.SetUint64([]byte(currentTermKey), 1) })
		s.start()
		s.accept(1, "one")
	})
}

func TestNodeWithoutBootstrapWaitsToBeJoined(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) { c.Bootstrap = false })
		if err := s.try(); err != nil {
			t.Fatal(err)
		}
		if err := s.node.Ready(); err == nil || s.node.IsLeader() {
			t.Errorf("node without a cluster: Ready = %v, IsLeader = %v; want an error and false", err, s.node.IsLeader())
		}
		_, err := propose(context.Background(), s.node, 1, "one")
		if !errors.Is(err, store.ErrNotProposed) || !errors.Is(err, ErrNotLeader) {
			t.Errorf("propose: %v, want ErrNotProposed and ErrNotLeader", err)
		}
	})
}

func TestChangedAddressIsWrittenDown(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil) // listens on port 0, so each start gets a new port
		s.start()
		was := s.node.Addr()
		s.accept(1, "one")
		s.stop()
		s.start()
		s.accept(2, "two")
		if was == s.node.Addr() {
			t.Skip("the system gave the same port again")
		}
		eventually(t, "the new address in the configuration", func() bool {
			servers := s.node.raft.GetConfiguration().Configuration().Servers
			return len(servers) == 1 && string(servers[0].Address) == s.node.Addr()
		})
	})
}

func TestDirectoryIsForOneProcess(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		_, err := Start(s.config(), s.store)
		if !errors.Is(err, errInUse) {
			t.Errorf("second start on the directory: %v, want errInUse", err)
		}
	})
}

func TestShutdownRefusesProposals(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		if err := s.node.Shutdown(ctx); err != nil {
			t.Fatal(err)
		}
		_, err := propose(ctx, s.node, 1, "one")
		if !errors.Is(err, store.ErrNotProposed) || !errors.Is(err, ErrShutdown) && !errors.Is(err, ErrNotLeader) {
			t.Errorf("propose after shutdown: %v, want ErrNotProposed", err)
		}
		if err := s.node.Ready(); !errors.Is(err, ErrShutdown) {
			t.Errorf("Ready after Shutdown = %v, want ErrShutdown", err)
		}
		if err := s.node.Shutdown(ctx); !errors.Is(err, ErrShutdown) {
			t.Errorf("second shutdown: %v, want ErrShutdown", err)
		}
		s.node = nil
	})
}

func editLog(t *testing.T, s *testNode, edit func(*wal.WAL) error) {
	t.Helper()
	w, err := wal.Open(s.config().walDir(), wal.WithLogger(raftlog.NewLogger(s.config().withDefaults().Log)),
		wal.WithSegmentSize(int(s.config().withDefaults().SegmentBytes)))
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(edit(w), w.Close()); err != nil {
		t.Fatal(err)
	}
}

func lastIndex(t *testing.T, w *wal.WAL) uint64 {
	t.Helper()
	last, err := w.LastIndex()
	if err != nil {
		t.Fatal(err)
	}
	return last
}

func readFile(t *testing.T, path string) []byte {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func writeFile(t *testing.T, path string, b []byte) {
	t.Helper()
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
}

// freeAddr returns an address that a node can reuse across restarts.
func freeAddr(t *testing.T) string {
	t.Helper()
	if !faketime.Active() {
		return lowport.FreeAddr(t)
	}
	l, err := faketime.Listen("127.0.0.3:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	return l.Addr().String()
}

// Ready can find no term, and the node can win the election before Ready asks who leads. The store
// may then still lack the commands from before the restart.
func TestLeaderIsNotReadyAsItsOwnFollower(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, nil)
		s.start()
		eventually(t, "the leader's lease", s.node.InTouch)
		if s.node.whyNotFollowing() == nil {
			t.Error("the leader counts as a ready follower")
		}
	})
}
