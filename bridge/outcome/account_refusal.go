package outcome

import (
	"sync"
	"time"

	"smppbridge/store"
)

// If the API refuses a batch, it may still have sent some of the messages. So before a retry,
// the bridge queries which messages were sent. Query results can lag. The bridge normally
// measures the lag by looking up another, successful message. But there is no such message
// while the API refuses the whole provider account. The bridge then waits at least
// accountMargin for delivery reports before it treats the batch as unsent.
const accountMargin = 10 * time.Second

// An AccountRefusal is an API error that concerns the provider account, such as missing credit.
// The error may affect only some destinations.
type AccountRefusal struct {
	Route, Code string
	Abroad      bool // international SMS, which have separate credit and permissions
}

// accountRefusals holds recent account errors. Losing this data is safe, because it only speeds
// up the retry of refused batches.
type accountRefusals struct {
	mu      sync.Mutex
	batches map[store.AttemptID]AccountRefusal // guarded by mu
	singles map[AccountRefusal]time.Time       // when each error last hit a single-message call (guarded by mu)
}

// NoteAccountRefusal records that an API call failed with an account error. It must not be used
// for retries of messages that were already refused.
func (o *Outcomes) NoteAccountRefusal(why AccountRefusal, id store.AttemptID, members int) {
	r := &o.refusals
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.batches == nil || len(r.batches)+len(r.singles) >= maxBatches {
		r.batches, r.singles = make(map[store.AttemptID]AccountRefusal), make(map[AccountRefusal]time.Time)
	}
	if members > 1 {
		r.batches[id] = why
	} else {
		r.singles[why] = o.node.Clock()
	}
}

// The method confirmed reports whether a single-message API call got the same error as the
// batch. Calls from more than referenceLead before the batch do not count.
func (r *accountRefusals) confirmed(batch *store.Attempt) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	why, ok := r.batches[batch.ID]
	return ok && r.singles[why].After(store.FromMillis(batch.Begun).Add(-referenceLead))
}
