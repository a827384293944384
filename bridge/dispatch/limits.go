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

// postponed returns the messages that the store postponed because of a per-phone limit. DueAt
// is updated in the returned messages.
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

// phoneQueues lists, per phone number, the messages that wait until the daily limit resets. The
// lists are used to fail a message early if it cannot be sent before it expires. A new leader
// starts with empty lists. The only effect is that some messages fail later.
type phoneQueues map[string][]store.Number

// admit reports whether a postponed message can be sent in time. It assumes that older messages
// to the same phone number are sent first.
func (all phoneQueues) admit(st *store.Store, p *plannedMessage, now time.Time) bool {
	free := store.FromMillis(p.DueAt)
	if ends := p.validity().EndsByPhoneLimit(free, now); ends || free.Sub(now) <= time.Hour {
		return !ends
	}
	charge := p.phoneCharges()[0]
	key := charge.Key + "/" + p.template.Class // one queue per class, because messages of different classes are not sent in order of arrival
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

// endOverLimit rejects the postponed messages that cannot be sent in time. Each message gets
// the error code of the limit that blocks it. If the commit fails or the node crashes, the
// messages stay postponed until they expire.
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
			Number: over[i].Number, Revision: over[i].Status.Revision + 1, // the store incremented the revision when it postponed the message
			Ending: store.EndRejected, Err: policy.PhoneLimitErr(rule),
		}
	}
	_, err := l.close(ctx, items)
	return err
}

// waitOrEnd decides whether the messages of a failed call wait or fail. They fail if all of
// them would expire before the provider's limit resets. A promotional message that the API
// rejects at night is retried in the morning.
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
			if wait := p.validity().UntilMorning(a, now); wait > 0 && !p.abroad() {
				a.Kind, a.Ending, a.After = store.OutcomeRetry, 0, wait
				return
			}
		}
	}
}
