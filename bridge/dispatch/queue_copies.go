package dispatch

import (
	"slices"

	"smppbridge/bridge/feature/resubmit"
	"smppbridge/store"
)

// hasCopies reports whether the members of c come from the lane of copies.
func (c *call) hasCopies() bool { return c.members[0].Status.Action == store.ActionCopy }

// holdCopies moves the needless copies (see resubmit.Watch.Has) from a round's calls to plan.closing. All copies
// wait while the search for resubmits is behind.
func (l *leadership) holdCopies(plan *roundPlan) error {
	oldest := oldestCopy(plan.calls)
	if oldest == 0 {
		if l.resubmits != nil && len(l.node.Store.DueAccounts(store.ActionCopy)) == 0 {
			l.resubmits = nil
		}
		return nil
	}
	if l.resubmits == nil {
		l.resubmits = resubmit.NewWatch(l.node.Store)
	}
	isCurrent, err := l.resubmits.CatchUp(plan.policy, oldest)
	if err != nil {
		return err
	}
	stays := func(p plannedMessage) bool {
		if !isCurrent || err != nil {
			p.from.putBack(&p)
			return true
		}
		var isResubmitted bool
		isResubmitted, err = l.resubmits.Has(plan.policy, &p.DueItem, plan.now)
		if isResubmitted {
			plan.closing = append(plan.closing, superseded(p.Number, &p.Status))
			l.planner.lines.endTurn(&p, p.from, false)
		}
		return isResubmitted
	}
	plan.calls = slices.DeleteFunc(plan.calls, func(next *call) bool {
		if !next.hasCopies() {
			return false
		}
		next.members = slices.DeleteFunc(next.members, stays)
		if len(next.members) > 0 {
			return false
		}
		l.routes.abandon(next)
		plan.served[slices.Index(Lanes[:], store.ActionCopy)]--
		plan.more = true // Other messages can use the worker.
		return true
	})
	return err
}

// oldestCopy returns the lowest number of a copy in the calls, or 0.
func oldestCopy(calls []*call) (oldest store.Number) {
	for _, c := range calls {
		if !c.hasCopies() {
			continue
		}
		for i := range c.members {
			if n := c.members[i].Number; oldest == 0 || n < oldest {
				oldest = n
			}
		}
	}
	return oldest
}
