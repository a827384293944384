package cluster

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// startWithNonvoter starts a single node with the given version, and adds the unreachable non-voter n2.
// The leader's periodic tasks run once. After that they run only if the test calls them.
func startWithNonvoter(t *testing.T, version uint64) *testNode {
	t.Helper()
	s := newTestNode(t, func(c *Config) { c.PulseInterval, c.Version = time.Hour, version })
	s.start()
	eventually(t, "the first run of the periodic tasks", func() bool { return s.store.ClusterVersion() == version })
	if err := s.node.raft.AddNonvoter("n2", "127.0.0.1:1", 0, 0).Error(); err != nil {
		t.Fatal(err)
	}
	return s
}

// heard pretends that node n2 reported the status p. The argument "ago" is the age of that
// report.
func (s *testNode) heard(ago time.Duration, p nodeStatus) {
	s.node.peers.done("n2", &peerState{heard: time.Now().Add(-ago), status: p})
}

// A node must not become a voter if it lags, does not answer or runs an old version. The leader
// could need that node for a majority, and then nothing could be committed.
func TestWhoGetsAVote(t *testing.T) {
	t.Parallel()
	s := startWithNonvoter(t, store.Version)
	s.heard(0, nodeStatus{version: store.Version}) // n2 has no data, so it must not vote, even though its lag is below maxLag
	if err := s.node.promote(t.Context(), s.node.lead.current()); err != nil {
		t.Error(err)
	}
	if m, ok := s.node.server("n2"); !ok || m.Suffrage == raft.Voter {
		t.Fatal("an empty node became a voter")
	}
	var wg sync.WaitGroup
	for lane := range 50 { // make the log longer than maxLag
		wg.Go(func() {
			for i := range maxLag/50 + 2 {
				if _, err := s.node.Propose(t.Context(), &store.NodeUp{Node: fmt.Sprint("lane", lane), Incarnation: uint64(i + 1)}); err != nil {
					t.Error(err)
				}
			}
		})
	}
	wg.Wait()
	own, _ := s.store.Applied()
	fresh := s.node.statusMaxAge()
	tests := []struct {
		name   string
		ago    time.Duration
		status nodeStatus
		votes  bool
	}{
		{"n2 lags", 0, nodeStatus{applied: own - maxLag - 1, version: store.Version}, false},
		{"n2 is unreachable", fresh + time.Minute, nodeStatus{applied: own, version: store.Version}, false},
		{"n2 has an older version", 0, nodeStatus{applied: own, version: store.Version - 1}, false},
		{"n2 has caught up", 0, nodeStatus{applied: own - maxLag, version: store.Version}, true}, // must be last: once the unreachable n2 is a voter, the leader has no majority
	}
	for _, test := range tests {
		s.heard(test.ago, test.status)
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		err := s.node.promote(ctx, s.node.lead.current())
		cancel()
		if test.votes { // with a slow disk, the promotion may complete after promote has timed out
			eventually(t, "n2 to become a voter", func() bool { m, ok := s.node.server("n2"); return !ok || m.Suffrage == raft.Voter })
		}
		if m, ok := s.node.server("n2"); !ok || (m.Suffrage == raft.Voter) != test.votes {
			t.Errorf("%s: voter = %t, want %t (error: %v)", test.name, m.Suffrage == raft.Voter, test.votes, err)
		}
	}
}

// The cluster version determines which commands the Raft log may contain. It must not be raised
// until every member is known to support the new version. A member stops when it receives an
// unsupported command, so the cluster could lose its majority.
func TestVersionIsRaisedForAll(t *testing.T) {
	t.Parallel()
	s := startWithNonvoter(t, store.Version-1)
	s.node.cfg.Version = store.Version // simulate an upgrade of this node
	tests := []struct {
		name   string
		ago    time.Duration // age of n2's last answer; 0 if it never answered
		others uint64
		want   uint64
	}{
		{"n2 has never answered", 0, 0, store.Version - 1},
		{"n2 has an older version", time.Millisecond, store.Version - 1, store.Version - 1},
		{"n2 is upgraded, but its status report is old", s.node.statusMaxAge() + time.Minute, store.Version, store.Version - 1},
		{"n2 is upgraded", time.Millisecond, store.Version, store.Version},
	}
	for _, test := range tests {
		if test.ago > 0 {
			s.heard(test.ago, nodeStatus{version: test.others})
		}
		if err := s.node.raise(t.Context(), s.node.lead.current()); err != nil {
			t.Errorf("%s: %v", test.name, err)
		}
		if got := s.store.ClusterVersion(); got != test.want {
			t.Errorf("%s: cluster version %d, want %d", test.name, got, test.want)
		}
	}
	s.heard(time.Millisecond, nodeStatus{version: store.Version + 1})
	if err := s.node.raise(t.Context(), s.node.lead.current()); err != nil || s.store.ClusterVersion() != store.Version {
		t.Errorf("with a newer n2: cluster version = %d, error = %v; want %d", s.store.ClusterVersion(), err, store.Version)
	}
}
