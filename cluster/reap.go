package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"
)

// A reaper removes stale SMPP binds from the store. A bind is stale if its node has left the
// cluster or has been unreachable for Config.ReapAfter. Stale binds would count towards the
// bind limits and would delay receipts.
type reaper struct {
	node  *Node
	awake time.Time // when this node became leader or last resumed after being suspended
	turn  time.Time // when reap was last called
}

// reap runs periodically on the leader. It removes no binds until the leader has run for
// ReapAfter without interruption. Before that, a healthy node could look unreachable just
// because it has not been polled recently. An interruption is, for example, a SIGSTOP or a
// suspended machine.
func (p *reaper) reap(_ context.Context, r *leaderTerm) error {
	n := p.node
	now := time.Now()
	if now.Sub(p.turn) > max(n.cfg.ReapAfter/2, 2*n.cfg.PulseInterval) {
		p.awake = now
	}
	p.turn = now
	if now.Sub(p.awake) < n.cfg.ReapAfter {
		return nil
	}
	var errs []error
	for _, id := range slices.Sorted(maps.Keys(n.store.Nodes())) {
		_, member := n.server(id)
		if id == n.cfg.NodeID || member && n.peers.get(id).heardWithin(n.cfg.ReapAfter) {
			continue
		}
		errs = append(errs, n.dropBinds(r, id))
	}
	return errors.Join(errs...)
}
