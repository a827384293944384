package outcome

import (
	"context"
	"maps"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// A sent message appears in the API's query results after an undocumented delay. A reference
// call measures this delay for a refused batch. It is a call that the same route accepted
// shortly before the batch, or after it. When the API lists the reference call, the query
// results are recent enough to cover the batch.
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
	at      time.Time       // steady-clock time when a call was last accepted or requested
}

// NoteAccepted notes that a route has accepted a call.
func (o *Outcomes) NoteAccepted(route string, id store.AttemptID) {
	r := &o.references
	r.mu.Lock()
	defer r.mu.Unlock()
	r.put(route, referenceCall{id, o.node.Steady()})
}

// RequestReference reports whether a route needs a reference call. If so, the caller must send
// a call with a single message. Further requests within the period referenceFresh return false.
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

// listedReference returns the start time of a reference call for b, if the API lists such a
// call. It remembers the first candidate and queries it each time. The latest call alone would
// not be enough: on a busy route, that call is always too recent to be listed.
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
