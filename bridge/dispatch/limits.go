package dispatch

import (
	"context"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// validity returns the time in which p is worth sending.
func (p *plannedMessage) validity() policy.Validity {
	return p.template.ValidityOf(&p.Message, &p.Status)
}

// overPhoneLimit returns the messages of a Begin that a limit of their phone has postponed beyond their validity.
func overPhoneLimit(calls []*call, begun []store.BegunAttempt, now time.Time) (over []plannedMessage) {
	for i, c := range calls {
		for j, b := range begun[i].Members {
			if p := &c.members[j]; b.DueAt != 0 && p.validity().EndsByPhoneLimit(store.FromMillis(b.DueAt), now) {
				over = append(over, *p)
			}
		}
	}
	return over
}

// endOverLimit ends the messages that overPhoneLimit has found, each with the err of its limit. After a failure or a
// crash they stay postponed, and end with their validity at the latest.
func (l *leadership) endOverLimit(ctx context.Context, over []plannedMessage) error {
	if len(over) == 0 {
		return nil
	}
	charges := make([]store.Charge, len(over))
	for i := range over {
		charges[i] = over[i].phoneCharges()[0]
	}
	items := make([]store.CloseItem, len(over))
	for i, rule := range l.node.Store.BlockingRules(charges) {
		items[i] = store.CloseItem{
			Number: over[i].Number, Revision: over[i].Status.Revision + 1, // postponing was one change
			Ending: store.EndRejected, Err: policy.PhoneLimitErr(rule),
		}
	}
	_, err := l.close(ctx, items)
	return err
}

// waitOrEnd adapts the API's refusal to the validity of the messages. A limit that outlasts all of them is final. A
// promotion that is refused at night is sent again in the morning.
func (c *call) waitOrEnd(a *provider.Answer, now time.Time) {
	switch {
	case a.Kind == store.OutcomeRetry && a.LimitEnding != 0:
		for i := range c.members {
			if !c.members[i].validity().EndsByLimit(now.Add(a.After)) {
				return
			}
		}
		a.Kind, a.Ending = store.OutcomeRejected, a.LimitEnding
	case a.Kind == store.OutcomeRejected && !c.route.TakesTexts():
		for i := range c.members {
			p := &c.members[i]
			if wait := p.validity().UntilMorning(a, now); wait > 0 && provider.IsMainlandMobile(p.Message.Phone) {
				a.Kind, a.Ending, a.After = store.OutcomeRetry, 0, wait
				return
			}
		}
	}
}
