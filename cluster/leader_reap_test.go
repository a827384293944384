package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// The leader's reaper removes a node's SMPP binds once that node has been silent for the
// duration ReapAfter. Silence counts only while the leader is polling. So a leader must remove
// nothing right after its election, or right after its process was suspended.
func TestReaperCountsSilenceOnlyWhilePolling(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) { c.ReapAfter = time.Hour })
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		for _, cmd := range []store.Command{
			&store.NodeUp{Node: "gone", Incarnation: 1},
			&store.BindOpen{Bind: store.Bind{Node: "gone", Incarnation: 1, Session: 1, Account: "a"}},
		} {
			if _, err := s.node.Propose(context.Background(), cmd); err != nil {
				t.Fatal(err)
			}
		}
		now := time.Now()
		long := now.Add(-2 * time.Hour)
		tests := []struct {
			name        string
			awake, turn time.Time
			left        int
		}{
			{"a new leader", now, now, 1},
			{"suspended after the last check", long, long, 1},
			{"running for longer than ReapAfter", long, now, 0},
		}
		for _, test := range tests {
			p := &reaper{node: s.node, awake: test.awake, turn: test.turn}
			if err := p.reap(context.Background(), s.node.lead.current()); err != nil {
				t.Fatalf("%s: %v", test.name, err)
			}
			if got := len(s.store.NodeBinds("gone")); got != test.left {
				t.Errorf("%s: %d binds left, want %d", test.name, got, test.left)
			}
		}
	})
}

// The store records the cluster's version. If the program is too old for that version, the node
// refuses to start.
func TestEarlierProgramDoesNotStart(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		version := uint64(store.Version)
		s := newTestNode(t, func(c *Config) { c.Version = version })
		s.start()
		eventually(t, "the cluster to reach the latest version", func() bool { return s.store.ClusterVersion() == store.Version })
		s.stop()
		version--
		if err := s.try(); err == nil {
			t.Fatal("Start succeeded, want ErrVersion")
		} else if !errors.Is(err, store.ErrVersion) {
			t.Errorf("start: %v, want ErrVersion", err)
		}
	})
}
