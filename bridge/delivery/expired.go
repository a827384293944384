package delivery

import (
	"context"
	"fmt"

	"smppbridge/store"
)

// expireMost is how many entries of an outbox one round looks at: a longer command would hold up accepting.
const expireMost = 1000

// DropExpired removes receipts and incoming messages that have waited in their outbox for too long (keepFor). The
// leader calls it. Mailboxes do not remove such entries, they only stop delivering them.
func (c *Courier) DropExpired(ctx context.Context) error {
	for _, account := range c.node.Store.OutboxAccounts() {
		list, err := c.node.Store.Outbox(account, 0, expireMost)
		if err != nil {
			return err
		}
		var old []uint64
		receipts := 0
		for i := range list {
			if r := &list[i]; c.node.Age(store.FromMillis(r.QueuedAt)) > c.keepFor(r) {
				old = append(old, r.Seq)
				if !r.Incoming {
					receipts++
				}
			}
		}
		if len(old) == 0 {
			continue
		}
		if _, err := c.node.Cluster.Propose(ctx, &store.Delivered{Account: account, Seqs: old}); err != nil {
			return fmt.Errorf("drop %d receipts: %w", len(old), err)
		}
		if account == store.NoOwner {
			continue // these messages were counted when they came, and no ESME has missed them
		}
		c.metrics.receipts.WithLabelValues("expired").Add(float64(receipts))
		c.metrics.deliveries.WithLabelValues("expired").Add(float64(len(old) - receipts))
	}
	return nil
}
