package dispatch

import (
	"sync"
	"time"

	"smppbridge/bridge/feature/billing"
	"smppbridge/store"
)

// The API may have sent part of a batch that it has rejected, so the batch stays charged while
// package outcome queries its messages. Each message that must be retried then gets its refund.
// The queries can be wrong, so a late delivery report of the batch takes the refund back.
//
// A call without a clear response is never refunded. The provider may only be late in listing
// its messages, and then bills their resends too.

// A pass over the pending refunds delays all calls, so it is limited.
const (
	settleInterval = time.Second
	settleLookups  = 1024
)

// pendingRefunds holds the charges for the messages of rejected batches. It exists only in memory,
// so it refunds nothing that another leader has charged. If the leadership ends first, the charges stay.
type pendingRefunds struct {
	// Only leadership.loop uses the following fields.
	settledAt time.Time
	refunded  map[store.Number]batchCharge // until the message ends, or a provider accepts it

	mu      sync.Mutex
	charges map[store.Number]batchCharge // guarded by mu
}

func newPendingRefunds() *pendingRefunds {
	return &pendingRefunds{refunded: make(map[store.Number]batchCharge), charges: make(map[store.Number]batchCharge)}
}

// A batchCharge is what one message of a rejected batch has cost.
type batchCharge struct {
	attempt store.AttemptID
	meter   *billing.Meter
	cost    billing.Amount
	at      time.Time
}

// add records the charges for a rejected batch. It must precede the commit of the batch's outcome.
func (r *pendingRefunds) add(c *call, id store.AttemptID) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for i := range c.members {
		p := &c.members[i]
		r.charges[p.Number] = batchCharge{attempt: id, meter: p.routes.Account.Meter, cost: p.cost, at: p.chargedAt}
	}
}

// settlePlanned settles the charge for p, if one is pending, before p is charged for a new call.
func (r *pendingRefunds) settlePlanned(p *plannedMessage) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.settle(p.Number, &p.Status)
}

// settleWaiting settles charges without waiting for new calls. A batch may have used up the
// budget, and then its retries would never be planned.
func (r *pendingRefunds) settleWaiting(s *store.Store, now time.Time) {
	if now.Sub(r.settledAt) < settleInterval {
		return
	}
	r.settledAt = now
	r.chargeReported(s)
	r.mu.Lock()
	defer r.mu.Unlock()
	lookups := 0
	for n := range r.charges { // in random order, so that each gets its turn
		if lookups == settleLookups {
			return
		}
		lookups++
		_, status, err := s.Lookup(n)
		if err != nil { // The message was purged or is unreadable, so it may have been sent.
			delete(r.charges, n)
			continue
		}
		r.settle(n, &status)
	}
}

// settle refunds message n if the batch has not sent it, and forgets its charge once the batch's result
// is known. The caller must hold r.mu.
func (r *pendingRefunds) settle(n store.Number, status *store.Status) {
	charge, isPending := r.charges[n]
	isBeforeBatch := status.Attempt < charge.attempt // Reads can lag behind the commit of a Begin.
	isUndecided := status.State == store.StateSending || status.State == store.StateUncertain
	if !isPending || isBeforeBatch || isUndecided {
		return
	}
	isCancelledRetry := status.Ending == store.EndDeleted // A message gets this state only in the queue.
	if status.State == store.StateRetry || isCancelledRetry {
		charge.meter.Charge(-charge.cost, charge.at)
		r.refunded[n] = charge
	}
	delete(r.charges, n)
}

// chargeReported takes back the refund of each message that its batch proves to have sent.
func (r *pendingRefunds) chargeReported(s *store.Store) {
	lookups := 0
	for n, charge := range r.refunded { // in random order, so that each gets its turn
		if lookups == settleLookups {
			return
		}
		lookups++
		_, status, err := s.Lookup(n)
		isOpen := err == nil && !status.Booked && status.State != store.StateFinal
		if isOpen {
			continue
		}
		// Booked concerns only the latest attempt. A message that is delivered without it was sent by an earlier one.
		isReportedBeforeRetry := status.Booked && status.Attempt == charge.attempt
		hasUnansweredCall := status.Earlier != 0 // That call may have sent it instead, and is still charged.
		isDeliveredWithoutRetry := !status.Booked && status.Ending == store.EndDelivered && !hasUnansweredCall
		if isReportedBeforeRetry || isDeliveredWithoutRetry {
			charge.meter.Charge(charge.cost, charge.at)
		}
		delete(r.refunded, n)
	}
}
