package cluster_test

import (
	"context"
	"errors"
	"testing"

	"smppbridge/cluster"
	"smppbridge/cluster/testdata/faketime"
)

// The leader can reach the other nodes, but they report a later term. The leader's state may
// therefore be outdated. Sync must fail on the leader and on its followers.
func TestDeposedLeaderAnswersNoReads(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, func(cfg *cluster.Config) { firstLeads(cfg); cfg.EnqueueTimeout = shortTimeout })
		leader := c.Leader()
		a, b := (leader+1)%3, (leader+2)%3
		c.Node(a).AnswerTerm(1)
		if err := c.Node(leader).Sync(timeoutContext(t)); err != nil {
			t.Fatalf("sync while a majority is in the leader's term: %v", err)
		}
		c.Node(b).AnswerTerm(1)
		for _, i := range []int{leader, a} {
			ctx, cancel := context.WithTimeout(context.Background(), shortTimeout)
			defer cancel()
			if err := c.Node(i).Sync(ctx); !errors.Is(err, context.DeadlineExceeded) {
				t.Errorf("the leader's term is outdated: Sync on n%d = %v, want a timeout", i+1, err)
			}
		}
		c.Eventually("the leader to report lost contact", func() bool { return !c.Node(leader).InTouch() })
		c.Node(b).AnswerTerm(0)
		if err := c.Node(a).Sync(timeoutContext(t)); err != nil {
			t.Errorf("sync after a majority is back in the leader's term: %v", err)
		}
	})
}

// Nodes must reject heartbeats from a later term, because Raft handles heartbeats concurrently
// with its main loop. If a heartbeat changed a leader's term, the main loop could append
// entries in another leader's term. Followers must still accept heartbeats from the current
// term.
func TestHeartbeatDeposesNobody(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		c := startWithLeader(t, firstLeads)
		leader := c.Leader()
		a := (leader + 1) % 3
		term := c.Node(leader).Figures().Term
		for _, tt := range []struct {
			what     string
			from, to int
			later    uint64
			accepted bool
		}{
			{"a leader, with a later term", a, leader, 1, false},
			{"a follower, with a later term", leader, a, 1, false},
			{"a follower, with the same term", leader, a, 0, true},
		} {
			to := c.Peer(tt.to)
			if accepted, err := c.Node(tt.from).Heartbeat(to.ID, to.Addr, tt.later); err != nil || accepted != tt.accepted {
				t.Errorf("heartbeat to %s: unexpected outcome: accepted = %v, error = %v", tt.what, accepted, err)
			}
		}
		for i := range 3 {
			if f := c.Node(i).Figures(); f.Term != term || c.Node(i).IsLeader() != (i == leader) {
				t.Errorf("n%d is %s in term %d, want n%d to remain the leader in term %d", i+1, f.State, f.Term, leader+1, term)
			}
		}
	})
}
