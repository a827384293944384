package cluster

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/testdata/faketime"
	"smppbridge/store"
)

// Two nodes are bootstrapped separately with the same cluster_id. Each stores a different
// message, so their data conflicts. The first node must refuse to add the second, even if the
// second is not currently a leader.
func TestFounderIsNotJoined(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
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
				t.Errorf("the other node leads its own cluster: %t; Join returned %v, want ErrRefused", leads, err)
			}
		}
	})
}

// Node.promote must do nothing during another membership change. It first reads the member
// list, and then turns non-voters into voters. If a member were removed between these steps,
// promote would add that member back.
func TestNobodyIsPromotedDuringAChange(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) { c.PulseInterval = time.Hour })
		s.start()
		s.ready()
		n := s.node
		if err := n.raft.AddNonvoter("n2", "127.0.0.1:1", 0, 0).Error(); err != nil {
			t.Fatal(err)
		}
		now := time.Now()
		n.peers.done("n2", &peerState{heard: now, status: nodeStatus{applied: 1 << 40, version: store.Version}})
		n.peers.polledBy("n2")
		votes := func() bool { m, _ := n.server("n2"); return m.Suffrage == raft.Voter }
		// Simulate a removal in progress by taking the lock for membership changes.
		n.changing <- struct{}{}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		if err := n.promote(ctx, n.lead.current()); err != nil || votes() {
			t.Errorf("promote during a membership change: error = %v, voter = %t; want nil and false", err, votes())
		}
		<-n.changing
		// n2 is not running, so the promotion cannot be committed. The resulting error is ignored.
		_ = n.promote(ctx, n.lead.current())
		eventually(t, "n2 to become a voter after the change", votes)
	})
}
