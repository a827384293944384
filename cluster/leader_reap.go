package cluster

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"
)

// A reaper removes stale SMPP binds from the store. A bind is stale if its node has left the
// cluster or has been unreachable for Config.ReapAfter. If such binds stayed, they would count
// towards the bind limits and delay receipts.
type reaper struct {
	node  *Node
	awake time.Time // start of this node's uninterrupted time as leader
	turn  time.Time // when reap was last called
}

// reap runs periodically on the leader. A new leader has not polled the other nodes yet, so
// healthy nodes can look unreachable. The same happens after the leader was suspended, for
// example by SIGSTOP. So reap removes no binds until the leader has run for ReapAfter without
// interruption.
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
