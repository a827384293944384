package delivery

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A mailbox is the goroutine that delivers one account's receipts. An idle mailbox stops its
// timer, so that thousands of idle accounts use no CPU time. Without the timer, it cannot
// notice that the node has lost contact with the leader. The Courier therefore watches this
// contact for all mailboxes.

// A contactPeriod is a period in which the contact with the leader was never interrupted for
// longer than maxContactGap.
type contactPeriod struct{ from, until time.Time }

// watchContact updates c.contact until ctx ends. While this node has no contact with the
// leader, other nodes may take over its receipts. So when contact returns, watchContact wakes
// all mailboxes to check for that.
func (c *Courier) watchContact(ctx context.Context) error {
	var period contactPeriod
	for {
		if now := time.Now(); c.node.Cluster.InTouch() {
			if now.Sub(period.until) > maxContactGap {
				period.from = now
				c.wakeAll()
			}
			period.until = now
			c.contact.Store(new(period))
		}
		if !state.Sleep(ctx, courierIdle) {
			return ctx.Err()
		}
	}
}

func (c *Courier) wakeAll() {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, box := range c.mailboxes {
		state.Signal(box.wake)
	}
}

// extendContact advances o.lastContact to the end of period p. It does nothing if p is nil, or
// if contact was interrupted between o.lastContact and the start of p.
func (o *ownership) extendContact(p *contactPeriod) {
	if p != nil && p.from.Sub(o.lastContact) <= maxContactGap && p.until.After(o.lastContact) {
		o.lastContact = p.until
	}
}

// isIdle reports whether a mailbox has nothing to do until it is woken. Only the mailbox's
// goroutine may call it.
func (c *Courier) isIdle(m *mailbox) bool {
	if len(m.known) > 0 || len(m.ownership.handovers) > 0 || !m.suspendedUntil.IsZero() || store.OutboxSize(c.node.Store, m.account) > 0 {
		return false
	}
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.receivers.empty() || m.ownership.phase == owning && !slices.ContainsFunc(m.receivers.all, (*receiver).unresponsive)
}
