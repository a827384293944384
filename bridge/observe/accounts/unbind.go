package accounts

import (
	"context"
	"errors"

	"smppbridge/cluster/gather"
)

// An unbindCount is the number of sessions that one node is closing. A node returns a count instead
// of a list, because a request for a second page would repeat the action.
type unbindCount int

// Key implements gather.Item.
func (unbindCount) Key() string { return "count" }

// Unbind drains an account's SMPP and CMPP sessions on all nodes, and returns their number without
// waiting for them to close. The unconfirmed nodes may still have sessions, or accept a revoked password.
func (r *Reporter) Unbind(ctx context.Context, account string) (sessions int, unconfirmed []gather.Unanswered) {
	counts, unconfirmed := r.unbinds.Collect(ctx, account)
	for _, count := range counts {
		sessions += int(count)
	}
	return sessions, unconfirmed
}

// localUnbind first catches up with the cluster, because a lagging node would let the clients bind
// again with a revoked password. If that fails, it still drains the sessions.
func (r *Reporter) localUnbind(ctx context.Context, account string) ([]unbindCount, error) {
	lagErr := r.opts.Node.CatchUp(ctx)
	policyErr := r.opts.Policy.Reload()
	var count unbindCount
	for _, s := range r.opts.Sessions.All() {
		if s.Account != account {
			continue
		}
		s.Drain()
		count++
		r.opts.Node.Log.InfoContext(ctx, "session unbound by an operator", "system_id", account, "session", s.ID(), "remote", s.RemoteAddr().String())
	}
	return []unbindCount{count}, errors.Join(lagErr, policyErr)
}
