package cluster

import (
	"context"
	"errors"
	"time"

	"github.com/hashicorp/raft"
)

// A leaderTask is a periodic task of the leader. It runs every Config.PulseInterval.
type leaderTask struct {
	name string
	do   func(ctx context.Context, r *leaderTerm) error
}

// runLeaderTasks runs the leader's periodic tasks until the term ends. A failed task is retried in the
// next interval.
func (n *Node) runLeaderTasks(r *leaderTerm) {
	ctx, cancel := n.termContext(context.Background(), r)
	defer cancel()
	reaper := &reaper{node: n, awake: time.Now(), turn: time.Now()}
	auditor := &auditor{node: n}
	tasks := []leaderTask{
		{"address", n.reach.announce},
		{"reach", n.reach.guard},
		{"clock", n.guardClock},
		{"disk", n.guardDisk},
		{"idle", (&idleWriter{node: n}).write},
		{"promote", n.promote},
		{"raise", n.raise},
		{"reap", reaper.reap},
		{"verify", auditor.audit},
	}
	tick := time.NewTicker(n.cfg.PulseInterval)
	defer tick.Stop()
	for {
		for _, d := range tasks {
			if err := d.do(ctx, r); err != nil && ctx.Err() == nil && !errors.Is(err, errClockOff) { // watchClock already logs errClockOff
				n.log.Warn("periodic task of the leader failed", "duty", d.name, "err", err)
			}
		}
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
	}
}

// promote turns non-voting members into voters after they have caught up with the log. An
// earlier promotion would make a majority harder to reach. promote does nothing during a
// membership change, because AddVoter could add back a node that is being removed.
//
// The member must also be able to connect to the leader. Otherwise it could serve no client, and
// the leader would hand over to it (see reachability.guard).
func (n *Node) promote(ctx context.Context, _ *leaderTerm) error {
	select {
	case n.changing <- struct{}{}:
		defer func() { <-n.changing }()
	default:
		return nil
	}
	own, _ := n.store.Applied()
	for _, s := range n.servers() {
		p := n.peers.get(string(s.ID))
		ready := p.heardWithin(n.statusMaxAge()) && p.status.applied > 0 && p.status.applied+maxLag >= own &&
			p.status.version >= n.store.ClusterVersion()
		connects := n.peers.pollsWithin(string(s.ID), n.statusMaxAge())
		if s.Suffrage == raft.Voter || !ready || !connects {
			continue
		}
		if err := n.await(ctx, n.raft.AddVoter(s.ID, s.Address, 0, n.cfg.EnqueueTimeout)); err != nil {
			return err
		}
		n.log.Info("node has a vote now", "node", string(s.ID))
	}
	return nil
}
