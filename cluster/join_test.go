package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// Two nodes are bootstrapped separately with the same cluster_id, and store different messages
// under the same message numbers. Join must refuse to add the second node, whether or not that
// node currently leads its own cluster.
func TestFounderIsNotJoined(t *testing.T) {
	t.Parallel()
	for _, leads := range []bool{true, false} {
		found := func(id string) *testNode {
			s := newTestNode(t, func(c *Config) { c.NodeID, c.ClusterID = id, "sms" })
			s.start()
			s.ready()
			return s
		}
		ours, other := found("n1"), found("n2")
		ours.accept(1, "one")
		other.accept(1, "another")
		if !leads {
			other.node.lead.set(false)
		}
		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		err := ours.node.Join(ctx, "n2", other.node.Addr())
		cancel()
		if !errors.Is(err, ErrRefused) {
			t.Errorf("join of a separately bootstrapped node (leader: %t) = %v, want ErrRefused", leads, err)
		}
	}
}

// Node.promote first reads the member list and then turns non-voters into voters. If a node
// were removed between these steps, it would be added back as a voter. So promote must do
// nothing during another membership change.
func TestNobodyIsPromotedDuringAChange(t *testing.T) {
	t.Parallel()
	s := newTestNode(t, func(c *Config) { c.PulseInterval = time.Hour })
	s.start()
	s.ready()
	n := s.node
	if err := n.raft.AddNonvoter("n2", "127.0.0.1:1", 0, 0).Error(); err != nil {
		t.Fatal(err)
	}
	now := time.Now()
	n.peers.done("n2", &peerState{heard: now, status: nodeStatus{applied: 1 << 40, version: store.Version}})
	votes := func() bool { m, _ := n.server("n2"); return m.Suffrage == raft.Voter }
	n.changing <- struct{}{} // Take the lock for membership changes, as a removal in progress would.
	ctx, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	if err := n.promote(ctx, n.lead.current()); err != nil || votes() {
		t.Errorf("promote during a membership change: error = %v, voter = %t; want nil and false", err, votes())
	}
	<-n.changing
	_ = n.promote(ctx, n.lead.current()) // The error is ignored: n2 does not exist, so its promotion cannot be committed.
	eventually(t, "n2 to become a voter after the change", votes)
}
