package cluster

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/cluster/raftlog"
	"smppbridge/cluster/testdata/faketime"
)

func TestStoredID(t *testing.T) {
	for _, tt := range []struct {
		name        string
		without     []string // keys to delete from Raft's StableStore before the restart
		sameAddress bool
		want        string
	}{
		{"recorded", []string{lastVoteTermKey}, false, "n1"},
		{"no stored id, node created the cluster", []string{guardKey}, false, "n1"},
		{"no stored id, address matches a member", []string{guardKey, lastVoteTermKey}, true, "n1"},
		{"no stored id, node is still joining", []string{guardKey, lastVoteTermKey}, false, "host"},
	} {
		faketime.Run(t, tt.name, func(t *testing.T) {
			s := newTestNode(t, nil)
			s.start()
			addr := "127.0.0.1:0"
			if tt.sameAddress {
				addr = s.node.Addr()
			}
			s.stop()
			s.dropStableKeys(tt.without)
			prefer := false
			s.tune = func(c *Config) { c.NodeID, c.PreferStoredID, c.Addr, c.Listen = "host", prefer, addr, "127.0.0.1:0" }
			if tt.want == "n1" {
				if err := s.try(); !errors.Is(err, ErrOtherNode) || !strings.Contains(err.Error(), "node_id to n1") {
					t.Fatalf("Start with a different node id: error = %v, want ErrOtherNode with the stored id in its text", err)
				}
			}
			prefer = true
			s.openStore()
			cfg := s.config()
			cfg.Restored = true
			if plan, err := PlanRecovery(cfg, s.store); plan.NodeID != tt.want {
				t.Errorf("node id = %q, error = %v; want %q", plan.NodeID, err, tt.want)
			}
		})
	}
}

func (s *testNode) dropStableKeys(keys []string) {
	s.t.Helper()
	wal, err := raftlog.Open(s.config().withDefaults().logOptions(raftlog.NewFault(nil)))
	if err != nil {
		s.t.Fatal(err)
	}
	for _, key := range keys {
		err = errors.Join(err, wal.Set([]byte(key), nil))
	}
	if err := errors.Join(err, wal.Close()); err != nil {
		s.t.Fatal(err)
	}
}
