package secondway

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math"
	"slices"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/state"
	"smppbridge/store"
)

// A Canceller stops planned resends of one-time codes. Normally, a one-time code without a
// timely delivery report is sent again through another provider. This copy is called the second
// SMS. A Canceller works on any node.
type Canceller struct {
	Node   *state.Node
	Policy *policy.Policy
}

// Enabled reports whether the account's one-time codes can be sent a second time.
func (c Canceller) Enabled(account string) bool {
	a := c.Policy.Accounts[account]
	return a != nil && a.SecondWay > 0
}

// Find returns the account's messages that may still get a second SMS. It includes a message
// only if match returns true. In the message that match receives, AvoidCompany is set to the
// provider of the first SMS. So a filter by route applies to the routes of the second SMS.
func (c Canceller) Find(ctx context.Context, account string, match func(*store.DueItem) bool) (numbers []store.Number, err error) {
	scan := scanCodes(c.Policy, c.Node.Clock())
	for more := c.Enabled(account); more; {
		var attempts []store.Attempt
		attempts, more, err = scan.Read(c.Node.Store, math.MaxInt64, batchSize)
		for _, code := range candidatesOf(c.Policy, attempts) {
			it, readErr := c.pending(code, account)
			if it != nil && match(it) {
				numbers = append(numbers, it.Number)
			}
			if !errors.Is(readErr, store.ErrNotFound) {
				err = cmp.Or(err, readErr)
			}
		}
		if err := cmp.Or(err, ctx.Err()); err != nil {
			return nil, fmt.Errorf("look for second SMS to cancel: %w", err)
		}
	}
	return numbers, nil
}

// pending returns the candidate's message if a second SMS is still possible. It returns nil
// otherwise, and also for a message of another account.
func (c Canceller) pending(code *candidate, account string) (*store.DueItem, error) {
	m, status, err := store.LookupResult(c.Node.Store, code.number)
	if err != nil || m.Account != account || m.AvoidCompany != "" || !awaitsReport(&status) || status.Attempt != code.attempt || status.NoSecond {
		return nil, err
	}
	if status.Partner != 0 {
		if _, second, err := c.Node.Store.Lookup(status.Partner); !second.Action.Sends() {
			return nil, err
		}
	}
	m.AvoidCompany = code.company
	it := &store.DueItem{Number: code.number, Message: m, Status: status}
	t, routes, refused := c.Policy.TemplateAndRoutes(&m)
	if refused != nil || routes.Empty() || cmp.Or(t.ValidityOf(&m, &status).Until(), math.MaxInt64) <= c.Node.Clock().UnixMilli() {
		return nil, nil
	}
	return it, nil
}

// Cancel prevents the given messages from being sent a second time. It cannot stop an API call
// that has already begun.
func (c Canceller) Cancel(ctx context.Context, numbers []store.Number) error {
	for batch := range slices.Chunk(numbers, batchSize) {
		if _, err := c.Node.Commit(ctx, &store.SecondWay{Cancel: batch}); err != nil {
			return fmt.Errorf("cancel the second SMS of %d messages: %w", len(batch), err)
		}
	}
	return nil
}
