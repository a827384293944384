package outcome

import (
	"sync"
	"time"

	"smppbridge/store"
)

// accountMargin is the minimum wait before a refused batch is considered unsent, if the API
// refuses all calls of the account. Normally an accepted call shows whether the API's query
// results are up to date, but here no call is accepted. Instead, the wait gives delivery
// reports time to arrive.
const accountMargin = 10 * time.Second

// An AccountRefusal is an account error from the API, such as missing credit. It may apply only
// to some phone numbers.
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

// confirmed reports whether a single message got the same refusal as a batch, at about the same time or later.
func (r *accountRefusals) confirmed(batch *store.Attempt) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	why, ok := r.batches[batch.ID]
	return ok && r.singles[why].After(store.FromMillis(batch.Begun).Add(-referenceLead))
}
