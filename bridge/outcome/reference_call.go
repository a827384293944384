package outcome

import (
	"context"
	"maps"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// The provider's API may refuse a batch but still send some of its messages, so the bridge
// queries which ones were sent. A sent message appears in the query results only after an
// undocumented delay. To learn when that delay has passed, the bridge watches a reference call.
// This is another API call that succeeded on the same route, shortly before the batch or after
// it. When the reference call appears in the results, the sent messages of the batch should
// appear too.
const (
	referenceFresh = 2 * time.Second    // minimum interval between two reference calls on a route
	referenceLead  = 2 * referenceFresh // maximum time by which a reference call can precede its batch
	referenceKept  = time.Hour          // an idle route is forgotten after this time
)

// referenceCalls has the last accepted call of each route.
type referenceCalls struct {
	mu     sync.Mutex
	routes map[string]referenceCall // guarded by mu
}

type referenceCall struct {
	attempt store.AttemptID // 0 = none yet
	at      time.Time       // Node.Steady time when the route last accepted a call, or RequestReference last returned true
}

// NoteAccepted notes that a route has accepted a call.
func (o *Outcomes) NoteAccepted(route string, id store.AttemptID) {
	r := &o.references
	r.mu.Lock()
	defer r.mu.Unlock()
	r.put(route, referenceCall{id, o.node.Steady()})
}

// RequestReference reports whether a route needs a reference call. If so, the caller must send
// a call with a single message. After a true result, RequestReference returns false for this
// route until referenceFresh has passed.
func (o *Outcomes) RequestReference(route string) bool {
	r, now := &o.references, o.node.Steady()
	r.mu.Lock()
	defer r.mu.Unlock()
	last, known := r.routes[route]
	if known && now.Sub(last.at) < referenceFresh {
		return false
	}
	r.put(route, referenceCall{last.attempt, now})
	return true
}

// put stores the call of a route. When it adds a new route, it removes idle routes. r.mu is
// held.
func (r *referenceCalls) put(route string, c referenceCall) {
	if _, known := r.routes[route]; !known {
		maps.DeleteFunc(r.routes, func(_ string, old referenceCall) bool { return c.at.Sub(old.at) > referenceKept })
	}
	r.routes[route] = c
}

func (r *referenceCalls) last(route string) store.AttemptID {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.routes[route].attempt
}

// listedReference looks for a reference call for b in the API's query results, and returns the
// start time of that call. It tries the route's latest accepted call, and b.reference, where it
// remembers the first call that it tried. On a busy route only b.reference can be found,
// because the latest call is always too new to appear in the results.
func (o *Outcomes) listedReference(ctx context.Context, pol *policy.Policy, b *refusedBatch) (begun time.Time, ok bool) {
	candidates := []store.AttemptID{b.reference}
	if last := o.references.last(b.attempt.Route); last != b.reference {
		candidates = append(candidates, last)
	}
	for _, id := range candidates {
		a, err := o.node.Store.Attempt(id)
		if err != nil || a.Begun < b.attempt.Begun-referenceLead.Milliseconds() {
			continue
		}
		if b.reference == 0 {
			b.reference = id
		}
		if found, err := o.ask(ctx, pol, &a, &store.Message{Phone: a.Members[0].Phone}); err == nil && found.Known {
			return store.FromMillis(a.Begun), true
		}
	}
	return time.Time{}, false
}
