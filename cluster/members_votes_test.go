package cluster

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// startWithNonvoter starts a single node with the given version. It adds a second member, n2,
// which is an unreachable non-voter. The leader runs its periodic tasks, such as promote and
// raise, only once. After that, the test must call those methods itself.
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

// heard pretends that node n2 has sent the status p. The argument "ago" is the time since the
// status arrived.
func (s *testNode) heard(ago time.Duration, p nodeStatus) {
	s.node.peers.done("n2", &peerState{heard: time.Now().Add(-ago), status: p})
	s.node.peers.polledBy("n2")
}

// A node must not become a voter if it lags, does not answer, cannot connect or runs an old version.
// Such a voter could block all commits when the leader needs its vote.
func TestWhoGetsAVote(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := startWithNonvoter(t, store.Version)
		// The log is still short, so even an empty n2 lags by less than maxLag. Even so, an empty
		// node must not become a voter.
		s.heard(0, nodeStatus{version: store.Version})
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
		s.node.peers.forget("n2")
		s.node.peers.done("n2", &peerState{heard: time.Now(), status: nodeStatus{applied: own, version: store.Version}})
		_ = s.node.promote(t.Context(), s.node.lead.current()) // The next line checks the result.
		if m, _ := s.node.server("n2"); m.Suffrage == raft.Voter {
			t.Fatal("a node that has not connected to the leader became a voter")
		}
		tests := []struct {
			name   string
			ago    time.Duration
			status nodeStatus
			votes  bool
		}{
			{"n2 lags", 0, nodeStatus{applied: own - maxLag - 1, version: store.Version}, false},
			{"n2 is unreachable", fresh + time.Minute, nodeStatus{applied: own, version: store.Version}, false},
			{"n2 has an older version", 0, nodeStatus{applied: own, version: store.Version - 1}, false},
			// This case must be last. Once the unreachable n2 is a voter, the leader has no
			// majority.
			{"n2 has caught up", 0, nodeStatus{applied: own - maxLag, version: store.Version}, true},
		}
		for _, test := range tests {
			s.heard(test.ago, test.status)
			ctx, cancel := context.WithTimeout(t.Context(), time.Second)
			err := s.node.promote(ctx, s.node.lead.current())
			cancel()
			if m, ok := s.node.server("n2"); !ok || (m.Suffrage == raft.Voter) != test.votes {
				t.Errorf("%s: voter = %t, want %t (error: %v)", test.name, m.Suffrage == raft.Voter, test.votes, err)
			}
		}
	})
}

// The cluster version determines which commands the Raft log may contain. A member stops if it
// receives a command that it does not support. The leader may therefore raise the version only
// after every member has reported support for it.
func TestVersionIsRaisedForAll(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := startWithNonvoter(t, store.Version-1)
		s.node.cfg.Version = store.Version // simulate an upgrade of this node
		tests := []struct {
			name   string
			ago    time.Duration // time since n2 last answered, or 0 for never
			others uint64
			empty  bool
			want   uint64
		}{
			{"n2 has never answered", 0, 0, false, store.Version - 1},
			{"n2 has an older version", time.Millisecond, store.Version - 1, false, store.Version - 1},
			{"n2 is upgraded, but its status report is old", s.node.statusMaxAge() + time.Minute, store.Version, false, store.Version - 1},
			{"n2 is empty, and may hold the version", time.Millisecond, store.Version, true, store.Version - 1},
			{"n2 is upgraded", time.Millisecond, store.Version, false, store.Version},
		}
		for _, test := range tests {
			if test.ago > 0 {
				s.heard(test.ago, nodeStatus{version: test.others, founded: !test.empty})
			}
			if err := s.node.raise(t.Context(), s.node.lead.current()); err != nil {
				t.Errorf("%s: %v", test.name, err)
			}
			if got := s.store.ClusterVersion(); got != test.want {
				t.Errorf("%s: cluster version %d, want %d", test.name, got, test.want)
			}
		}
		s.heard(time.Millisecond, nodeStatus{version: store.Version + 1, founded: true})
		if err := s.node.raise(t.Context(), s.node.lead.current()); err != nil || s.store.ClusterVersion() != store.Version {
			t.Errorf("with a newer n2: cluster version = %d, error = %v; want %d", s.store.ClusterVersion(), err, store.Version)
		}
	})
}
