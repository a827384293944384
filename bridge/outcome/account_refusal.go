package outcome

import (
	"sync"
	"time"

	"smppbridge/store"
)

// If the API refuses a batch, it may still have sent some of the messages. So the bridge
// queries the API before it retries them. Query results can lag, and the bridge normally
// detects the lag by looking up a message that the API accepted. That is impossible while the
// API refuses all calls of the account. The bridge then waits at least accountMargin for
// delivery reports before it treats the batch as unsent.
const accountMargin = 10 * time.Second

// An AccountRefusal is an API error that concerns the provider account, such as missing credit.
// The error may affect only some destinations.
type AccountRefusal struct {
	Route, Code string
	Abroad      bool // whether the call was international; such calls have separate credit and permissions
}

// accountRefusals holds recent account errors. Losing this data is safe, because it only speeds
// up the retry of refused batches.
type accountRefusals struct {
	mu      sync.Mutex
	batches map[store.AttemptID]AccountRefusal // guarded by mu
	singles map[AccountRefusal]time.Time       // guarded by mu; last time that a single-message call got this refusal
}

// NoteAccountRefusal records that the API refused a call with an account error. Do not call it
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

// The confirmed method reports whether a call with a single message was refused with the same
// error as the batch. That call must have been made at about the same time as the batch, or
// later.
func (r *accountRefusals) confirmed(batch *store.Attempt) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	why, ok := r.batches[batch.ID]
	return ok && r.singles[why].After(store.FromMillis(batch.Begun).Add(-referenceLead))
}
