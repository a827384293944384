package dispatch

import (
	"context"
	"errors"
	"fmt"
	"math"
	"time"

	"smppbridge/store"
)

// Before each API call, the leader commits a store.Begin command. The call is dropped unless it
// starts within both of these times. After a longer delay, another leader may have taken over
// the call's messages.
const (
	callWithin = time.Second // measured from the commit of the Begin command
	// beginWithin is measured from the proposal of the command. It is needed because a
	// suspended process learns of the commit late.
	beginWithin = 2 * time.Second
)

// begin commits a store.Begin command, which records each planned API call as an attempt. It
// then starts the calls that the store allowed. It returns how long to wait before the next
// round.
//
// A crash before the commit leaves the messages unchanged. A crash after the commit leaves
// attempts without a result. When such an attempt reaches its deadline (CallBy), package
// outcome checks whether the messages were sent. The messages are not retried before that
// check.
func (l *leadership) begin(ctx context.Context, plan *roundPlan) (time.Duration, error) {
	if l.chargeBudgets(plan); len(plan.calls) == 0 {
		return 0, nil
	}
	cmd := l.command(plan.calls)
	watch := store.WatchBegin(l.node.Store, l.node.ID, cmd)
	// This deadline needs a monotonic clock, so it uses time.Now and not the node's clock.
	before := time.Now().Add(beginWithin)
	res, err := l.node.Cluster.Propose(ctx, cmd)
	if after := time.Now().Add(callWithin); after.Before(before) {
		before = after
	}
	if err == nil || errors.Is(err, store.ErrNotProposed) {
		watch.Stop()
	} else {
		l.withdraw(ctx, watch)
	}
	begun, ok := res.(*store.BeginResult)
	if err == nil && (!ok || len(begun.Attempts) != len(plan.calls)) {
		err = fmt.Errorf("unexpected result type %T", res)
	}
	if err != nil {
		l.abandon(plan.calls)
		return 0, fmt.Errorf("begin %d attempts: %w", len(plan.calls), err)
	}
	if time.Now().After(before) {
		l.metrics.late.Inc() // The provider's client refuses these calls, and they are repeated.
	}
	l.updatePace(plan.calls, begun.Attempts)
	waiting := postponed(plan.calls, begun.Attempts)
	for i := range waiting {
		l.planner.lines.endTurn(&waiting[i], waiting[i].from, false)
	}
	// A store with a lagging clock may allow none of the calls. This default delay then
	// prevents a busy loop.
	wait := errorDelay
	for i := range begun.Attempts {
		a, c := begun.Attempts[i], plan.calls[i]
		l.metrics.deferred(c.route.Name, &a)
		if a.Limit >= 0 {
			plan.returnTurn(c)
		}
		c.keepGranted(a.Members)
		if a.ID != 0 || a.Limit >= 0 {
			wait = 0
		}
		if a.ID == 0 {
			l.abandon(plan.calls[i : i+1])
			continue
		}
		l.cpuLimit.started++
		l.calls.Add(1)
		go l.send(ctx, c, a, before) // at most one goroutine for each worker of the route
	}
	return wait, l.endOverLimit(ctx, waiting, plan.now)
}

// command builds the Begin command for the calls.
func (l *leadership) command(calls []*call) *store.Begin {
	cmd := &store.Begin{Attempts: make([]store.BeginAttempt, len(calls))}
	set := func(charges []store.Charge) int {
		if len(charges) == 0 {
			return -1
		}
		cmd.Charges = append(cmd.Charges, charges)
		return len(cmd.Charges) - 1
	}
	rates := make(map[string]int, 2) // maps a route name to its index in cmd.Charges
	now := l.node.Now()
	for i, c := range calls {
		if _, there := rates[c.route.Name]; !there {
			rates[c.route.Name] = set(l.routes.charge(&c.route.Route))
		}
		a := store.BeginAttempt{
			Route: c.route.Name, Template: c.members[0].template.Code, Charges: rates[c.route.Name],
			Members: make([]store.BeginMember, len(c.members)),
			CallBy:  now.Add(c.route.Timeout.Std() + c.partsTime() + callMargin).UnixMilli(),
		}
		for j := range c.members {
			p := &c.members[j]
			a.Members[j] = store.BeginMember{Number: p.Number, Revision: p.Status.Revision, Phone: p.Message.Phone,
				Segments: uint8(min(p.size, math.MaxUint8)), Charges: set(p.phoneCharges())}
			isJoined := len(p.Message.Parts) > 0
			if isJoined || p.hasOtherSignature {
				cmd.Detailed = true
				a.Members[j].Class = p.Message.Class
				a.Members[j].SignName = p.Message.SignName
			}
			if isJoined {
				if a.Members[j].Charges >= 0 {
					cmd.Expiring, a.Members[j].Expires = true, p.validity().Until()
				}
				if p.Message.KeepFailed && !p.template.MayBeCode {
					cmd.Expiring, cmd.Printed = true, true
					a.Members[j].Prints = store.PrintsOf(&p.Message)
				}
			}
		}
		cmd.Attempts[i] = a
	}
	return cmd
}

// keepGranted keeps in c only the messages that the store allowed to be sent. A message that a
// limit postponed waits for its new due time. The other removed messages return to their ESME
// account's queue for a later round.
func (c *call) keepGranted(begun []store.BegunMember) {
	granted := c.members[:0]
	for i := range c.members {
		p := &c.members[i]
		if begun[i].Granted {
			granted = append(granted, *p)
			continue
		}
		p.refund()
		if begun[i].DueAt == 0 {
			p.from.putBack(p)
		}
	}
	c.members = granted
}

// updatePace records, for each route, how many calls the rate limit granted.
func (l *leadership) updatePace(calls []*call, begun []store.BegunAttempt) {
	type count struct {
		granted, asked int
		again          int64
	}
	counts := make(map[string]*count, 2)
	for i, c := range calls {
		n := counts[c.route.Name]
		if n == nil {
			n = &count{}
			counts[c.route.Name] = n
		}
		n.asked++
		if a := &begun[i]; a.Limit < 0 {
			n.granted++
		} else if n.again == 0 || a.Again < n.again {
			n.again = a.Again
		}
	}
	for name, n := range counts {
		l.routes.setPace(name, n.granted, n.asked, store.FromMillis(n.again))
	}
}

func (p *plannedMessage) phoneCharges() []store.Charge {
	return p.template.PhoneCharges(p.routes.Account, &p.Message)
}
