package node

import (
	"testing"
	"time"

	"smppbridge/bridge/state"
)

func TestRaftTimeoutsBearStalls(t *testing.T) {
	cfg := clusterConfig(new(Node))
	for name, got := range map[string]time.Duration{
		"lease": cfg.LeaderLeaseTimeout, "heartbeat": cfg.HeartbeatTimeout, "election": cfg.ElectionTimeout,
	} {
		if got != time.Second {
			t.Errorf("%s timeout = %v, want 1s, as in the tests of package cluster", name, got)
		}
	}
	election := 3 * cfg.HeartbeatTimeout
	if wait := min(cfg.EnqueueTimeout, state.CatchUpTimeout); wait <= election {
		t.Errorf("a request waits %v for a leader, but an election can take %v", wait, election)
	}
	if split := election + 2*cfg.ElectionTimeout; state.AcceptTimeout <= split {
		t.Errorf("a submit waits %v, but an election with a split vote can take %v", state.AcceptTimeout, split)
	}
}
