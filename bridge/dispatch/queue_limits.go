package dispatch

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// validity returns the validity period of p.
func (p *plannedMessage) validity() policy.Validity {
	return p.template.ValidityOf(&p.Message, &p.Status)
}

// postponed returns the messages that the store has postponed. The store does this when a
// recipient has reached the SMS limit per phone number. Each message's DueAt is set to the time
// of the next try.
func postponed(calls []*call, begun []store.BegunAttempt) (list []plannedMessage) {
	for i, c := range calls {
		for j, b := range begun[i].Members {
			if b.DueAt != 0 {
				list = append(list, c.members[j])
				list[len(list)-1].DueAt = b.DueAt
			}
		}
	}
	return list
}

// These constants limit the size of phoneQueues.
const (
	maxQueues      = 4096 // maximum number of queues
	maxQueueLength = 100  // maximum number of messages per queue
)

// phoneQueues holds one queue for each phone number that has reached its daily SMS limit. A
// message is rejected at once if it would expire before its turn in the queue. The queues are
// not replicated, so a new leader starts with empty queues. Some messages then wait longer
// before they fail.
type phoneQueues map[string][]store.Number

// admit reports whether a postponed message can be sent before it expires. It assumes that
// older messages to the same phone number are sent first.
func (all phoneQueues) admit(st *store.Store, p *plannedMessage, now time.Time) bool {
	free := store.FromMillis(p.DueAt)
	if ends := p.validity().EndsByPhoneLimit(free, now); ends || free.Sub(now) <= time.Hour {
		return !ends
	}
	charge := p.phoneCharges()[0]
	// Each template class has its own queue, because messages keep their order only within a
	// class.
	key := charge.Key + "/" + p.template.Class
	if all[key] == nil && len(all) >= maxQueues {
		clear(all)
	}
	all[key] = slices.DeleteFunc(all[key], func(n store.Number) bool {
		_, status, err := st.Lookup(n)
		return n == p.Number || err != nil || !status.Action.Sends()
	})
	ahead, _ := slices.BinarySearch(all[key], p.Number)
	if ahead > 0 && p.validity().EndsByPhoneLimit(store.FromMillis(store.RoomBehind(st, charge, ahead)), now) {
		return false
	}
	if len(all[key]) < maxQueueLength {
		all[key] = slices.Insert(all[key], ahead, p.Number)
	}
	return true
}

// endOverLimit rejects the postponed messages that cannot be sent before they expire. The error
// code identifies the limit that was reached. If the node crashes before the rejection is
// committed, the messages stay postponed until they expire.
func (l *leadership) endOverLimit(ctx context.Context, waiting []plannedMessage, now time.Time) error {
	over := slices.DeleteFunc(waiting, func(p plannedMessage) bool { return l.queues.admit(l.node.Store, &p, now) })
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
			Number: over[i].Number, Revision: over[i].Status.Revision + 1, // postponing incremented the stored revision
			Ending: store.EndRejected, Err: policy.PhoneLimitErr(rule),
		}
	}
	_, err := l.close(ctx, items)
	return err
}

// expiresBeforeReset reports whether the call has hit a limit at the provider, and all its messages
// would expire before that limit resets.
func (c *call) expiresBeforeReset(a *provider.Answer, now time.Time) bool {
	hitsLimit := a.Kind == store.OutcomeRetry && a.LimitEnding != 0
	outlastsLimit := func(p plannedMessage) bool { return !p.validity().EndsByLimit(now.Add(a.After)) }
	return hitsLimit && !slices.ContainsFunc(c.members, outlastsLimit)
}

// untilMorning returns how long a promotional message waits that the provider has rejected at night,
// when promotions may be forbidden. For any other answer, it returns 0.
func (c *call) untilMorning(a *provider.Answer, now time.Time) time.Duration {
	if a.Kind != store.OutcomeRejected || c.route.TakesTexts() {
		return 0
	}
	for i := range c.members {
		p := &c.members[i]
		if wait := p.validity().UntilMorning(a, now); wait > 0 && !p.abroad() {
			return wait
		}
	}
	return 0
}
