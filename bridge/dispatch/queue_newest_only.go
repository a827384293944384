package dispatch

import (
	"context"
	"maps"
	"slices"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

const (
	newestHold = time.Second // how long a message waits before it is compared again
	// A planned call counts as running for one to two plannedFor. After that, the store shows it.
	plannedFor = 2 * time.Second
)

// A series is the messages of one account and template to one phone. In a class with newest_only,
// a message is not sent after a newer message of its series. The tests of a dry run form their own series.
type series struct {
	account, template, phone string
	isTest                   bool
}

func (p *plannedMessage) series() series {
	return series{p.Message.Account, p.template.Code, p.Message.Phone, p.routes.Account.DryRun}
}

// origin orders a series. The second SMS of a code (option second_way) is as old as the first, and
// a copy as old as the client's message, even if it is the copy of a copy.
func origin(st *store.Store, it *store.DueItem) store.Number {
	if it.Message.AvoidCompany != "" {
		return it.Status.Partner
	}
	number := it.Number
	for original := it.Message.Resends; original != 0; {
		number = original
		m, _, _ := st.Lookup(number) // A purged message ends the chain.
		original = m.Resends
	}
	return number
}

// newest holds back and ends the outdated messages of classes with newest_only. The store decides,
// so a new leader needs no memory. Only the goroutine of leadership.loop uses it.
type newest struct {
	node *state.Node
	// No message above inherited had a call before this leader, and none of an account above
	// highest has had one since. Most messages therefore need no search in the store.
	inherited store.Number
	highest   map[string]store.Number

	planned [2]map[series]store.Number // the newest planned messages, of this period and the last
	swapped time.Time
	held    map[store.Number]time.Time // messages that the planner skips until the given time
}

func newNewest(node *state.Node) *newest {
	return &newest{
		node: node, inherited: node.Store.LastNumber(), highest: map[string]store.Number{},
		planned: [2]map[series]store.Number{{}}, held: map[store.Number]time.Time{},
	}
}

// holds reports whether a message waits for the outcome of a newer one.
func (n *newest) holds(number store.Number) bool {
	until, ok := n.held[number]
	return ok && n.node.Steady().Before(until)
}

// notePlanned holds back the older messages of p's series, because p has a call or is in line for one.
func (n *newest) notePlanned(p *plannedMessage) {
	if p.template.ClassRules.NewestOnly {
		n.planned[0][p.series()] = max(n.planned[0][p.series()], origin(n.node.Store, &p.DueItem))
		n.highest[p.Message.Account] = max(n.highest[p.Message.Account], p.Number)
	}
}

// dropOutdated removes the outdated messages from a round's calls, and adds those that must end to
// plan.closing.
func (l *leadership) dropOutdated(plan *roundPlan) {
	n := l.planner.newest
	if now := l.node.Steady(); now.Sub(n.swapped) >= plannedFor {
		n.planned, n.swapped = [2]map[series]store.Number{{}, n.planned[0]}, now
		maps.DeleteFunc(n.held, func(_ store.Number, until time.Time) bool { return now.After(until) })
	}
	for _, c := range plan.calls {
		for i := range c.members {
			n.notePlanned(&c.members[i])
		}
	}
	plan.calls = slices.DeleteFunc(plan.calls, func(c *call) bool {
		if !c.members[0].template.ClassRules.NewestOnly {
			return false
		}
		c.members = slices.DeleteFunc(c.members, func(p plannedMessage) bool {
			taken, open := n.newer(plan.policy, &p)
			if taken {
				plan.closing = append(plan.closing, superseded(p.Number, &p.Status))
			} else if open {
				n.held[p.Number] = l.node.Steady().Add(newestHold)
			}
			if taken || open {
				l.planner.lines.endTurn(&p, p.from, false)
				plan.more = true // other messages can use the worker
			}
			return taken || open
		})
		if len(c.members) == 0 {
			l.routes.abandon(c)
		}
		return len(c.members) == 0
	})
}

// newer reports whether the API has taken a newer message of p's series, or may yet turn out to
// have taken one.
func (n *newest) newer(pol *policy.Policy, p *plannedMessage) (taken, open bool) {
	own := origin(n.node.Store, &p.DueItem)
	if own >= max(n.inherited, n.highest[p.Message.Account]) {
		return false, false
	}
	since := max(p.Status.AcceptedAt, p.Message.SendAt)
	if own != p.Number {
		_, first, _ := n.node.Store.Lookup(own)
		since = first.AcceptedAt
	}
	var tried []store.DueItem
	for _, code := range append([]string{p.template.Code}, p.template.FormerCodes...) {
		items, err := n.node.Store.TriedSince(p.Message.Phone, code, since)
		if err != nil {
			n.node.Log.Warn("cannot look for a newer message", "message_id", p.Number.String(), "err", err)
		}
		tried = append(tried, items...)
	}
	for i := range tried {
		it := &tried[i]
		isOfSeries := it.Message.Account == p.Message.Account && pol.IsOfOtherMode(&it.Message) == pol.IsOfOtherMode(&p.Message)
		isMissedToo := p.Message.Resends != 0 && it.Status.Ending.HasFailed() // The copy may stand for it.
		if isOfSeries && origin(n.node.Store, it) > own && !isMissedToo {
			taken = taken || it.Status.Booked
			open = open || it.Status.State == store.StateSending || it.Status.State == store.StateUncertain
		}
	}
	return taken, open || max(n.planned[0][p.series()], n.planned[1][p.series()]) > own
}

// superseded returns the end of an outdated message.
func superseded(number store.Number, s *store.Status) store.CloseItem {
	if s.Earlier != 0 { // an earlier call may have sent it
		return store.CloseItem{Number: number, Revision: s.Revision, Ending: store.EndUnknown, Err: errcode.Uncertain}
	}
	return store.CloseItem{Number: number, Revision: s.Revision, Ending: store.EndDeleted, Err: errcode.Superseded}
}

// maxRetrying bounds the memory of recorder.retrying.
const maxRetrying = 10_000

// endSuperseded ends the messages that wait for a retry as soon as a call has sent a newer one.
// Messages that it misses end when they are due.
func (r *recorder) endSuperseded(ctx context.Context, batch []endedCall) error {
	var items []store.CloseItem
	for _, e := range batch {
		for i := 0; i < len(e.call.members) && e.call.members[0].template.ClassRules.NewestOnly; i++ {
			p := &e.call.members[i]
			key := p.series()
			switch {
			case e.retries() && !slices.Contains(r.retrying[key], p.Number):
				if r.retrying == nil || len(r.retrying) >= maxRetrying {
					r.retrying = make(map[series][]store.Number)
				}
				r.retrying[key] = append(r.retrying[key], p.Number)
			case e.outcome.Kind == store.OutcomeAccepted:
				for _, older := range r.retrying[key] {
					if _, s, err := r.node.Store.Lookup(older); err == nil && older < origin(r.node.Store, &p.DueItem) && s.Action.Sends() {
						items = append(items, superseded(older, &s))
					}
				}
				delete(r.retrying, key)
			}
		}
	}
	if len(items) == 0 {
		return nil
	}
	_, err := r.node.Cluster.Propose(ctx, &store.Close{Items: items})
	return err
}
