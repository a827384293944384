package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"smppbridge/store"
)

// The leader's reaper removes the binds of nodes that have not answered for ReapAfter. A new
// leader, or one whose process was suspended, has not been polling for that long. It must not
// remove any binds yet.
func TestReaperHasToHaveListened(t *testing.T) {
	t.Parallel()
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
}

// A node refuses to start if its store has a newer cluster version than this program supports.
func TestEarlierProgramDoesNotStart(t *testing.T) {
	t.Parallel()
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
}
