package delivery

import (
	"slices"
	"sync"

	"smppbridge/bridge/operator"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/state/scrape"
	"smppbridge/store"
)

// awaitedGauges exports the number of awaited replies. It remembers them between scrapes, so it reads the
// other entries only once for each policy: a mailing can leave thousands of opt-outs.
type awaitedGauges struct {
	courier *Courier

	mu     sync.Mutex
	policy *policy.Policy          // by which the entries were judged, guarded by mu
	known  map[string]awaitedKnown // by account, guarded by mu
}

// awaitedKnown is what the last count has found in an outbox.
type awaitedKnown struct {
	seqs []uint64 // the awaited replies, in ascending order
	last uint64   // the newest entry that was read
	due  int      // the awaited replies that need an operator
}

func (g *awaitedGauges) collect(out scrape.Output) {
	held := out.Gauge("bridge_incoming_held",
		"Incoming messages that wait for an operator: they have no account, or its client refused them. Opt-outs and ignored replies do not count.")
	late := out.Gauge("bridge_account_replies_late",
		"Replies that the account has not collected within a minute. Opt-outs and ignored replies do not count. Absent while there are none.", "account")
	g.mu.Lock()
	defer g.mu.Unlock()
	c := g.courier
	before := g.known
	if p := c.policy.Load(); p != g.policy {
		g.policy = p
		before = nil
	}
	g.known = map[string]awaitedKnown{}
	for _, account := range c.node.Store.OutboxAccounts() {
		if store.OutboxReplies(c.node.Store, account) == 0 {
			g.known[account] = awaitedKnown{last: before[account].last}
			continue
		}
		found := c.findAwaited(account, before[account])
		g.known[account] = found
		if account != store.NoOwner && found.due > 0 {
			late(float64(found.due), account)
		}
	}
	held(float64(g.known[store.NoOwner].due))
}

// findAwaited reads the replies that were awaited before, and the entries that are new.
func (c *Courier) findAwaited(account string, before awaitedKnown) (found awaitedKnown) {
	const page = 32
	for after := uint64(0); ; {
		next, _ := slices.BinarySearch(before.seqs, after+1)
		if next < len(before.seqs) {
			after = before.seqs[next] - 1
		} else {
			after = max(after, before.last)
		}
		list, err := c.node.Store.Outbox(account, after, page)
		if err != nil { // The store's own gauges log an error of the file.
			return before
		}
		if len(list) == 0 {
			found.last = after
			return found
		}
		for i := range list {
			e := &list[i]
			if !c.isAwaited(e) {
				continue
			}
			found.seqs = append(found.seqs, e.Seq)
			if c.raisesProblem(e) {
				found.due++
			}
		}
		after = list[len(list)-1].Seq
	}
}

// raisesProblem reports whether an awaited reply needs an operator by now.
func (c *Courier) raisesProblem(e *store.Receipt) bool {
	if e.Account == store.NoOwner || c.isLate(e) {
		return true
	}
	// For an account without a receiver, the age counts from when the phone sent the reply. Otherwise, passing
	// the reply on to such an account would restart its age, and hide the problem.
	a := c.accountOf(e)
	isOffline := a != nil && a.Webhook == "" && !c.hasReceiver(e.Account)
	return isOffline && c.node.Now().Sub(sentAt(e)) > operator.SlowOutbox
}
