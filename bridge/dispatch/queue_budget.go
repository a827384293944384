package dispatch

import (
	"slices"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/bridge/policy"
)

// chargeBudgets charges each message in the planned API calls to the message's ESME account.
// When an account's budget runs out, the account's remaining messages return to the queue.
// Calls that have no messages left are dropped.
func (l *leadership) chargeBudgets(plan *roundPlan) {
	plan.calls = slices.DeleteFunc(plan.calls, func(c *call) bool {
		charged := c.members[:0]
		for i := range c.members {
			p := &c.members[i]
			l.refunds.settlePlanned(p)
			if p.routes.OverBudget(plan.now) {
				p.from.putBack(p)
				continue
			}
			p.charge(c.route, plan.now)
			charged = append(charged, *p)
		}
		if c.members = charged; len(charged) == 0 {
			l.routes.abandon(c)
		}
		return len(charged) == 0
	})
}

// charge counts the segments of p and adds their cost to the account's spending.
func (p *plannedMessage) charge(r *policy.Route, now time.Time) {
	p.size = p.segments(r)
	p.cost = p.routes.Account.PriceOn(r, p.template) * billing.Amount(p.size)
	p.chargedAt = now
	p.routes.Account.Meter.Charge(p.cost, now)
}

// refund reverses the charge for a message that was certainly not sent.
func (p *plannedMessage) refund() { p.routes.Account.Meter.Charge(-p.cost, p.chargedAt) }

// refund reverses the charges for all messages of c.
func (c *call) refund() {
	for i := range c.members {
		c.members[i].refund()
	}
}
