package outcome

import (
	"context"
	"maps"
	"sync"
	"time"

	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// The provider's API may refuse a batch but still send some of its messages. The bridge
// therefore queries which messages were sent. A sent message appears in the query results only
// after an undocumented delay. To learn when that delay has passed, the bridge watches a
// reference call. This is a successful API call on the same route, made at about the time of
// the batch or later. When the reference call appears in the results, the sent messages of the
// batch should appear too.
const (
	referenceFresh = 2 * time.Second    // minimum interval between two reference calls on a route
	referenceLead  = 2 * referenceFresh // maximum time by which a reference call can precede its batch
	referenceKept  = time.Hour          // an idle route is forgotten after this time
)

// referenceCalls holds the last successful API call of each route.
type referenceCalls struct {
	mu     sync.Mutex
	routes map[string]referenceCall // guarded by mu
}

type referenceCall struct {
	attempt store.AttemptID // 0 = none yet
	at      time.Time       // when a reference call last succeeded or was requested (monotonic clock)
}

// NoteAccepted records a successful API call on a route.
func (o *Outcomes) NoteAccepted(route string, id store.AttemptID) {
	r := &o.references
	r.mu.Lock()
	defer r.mu.Unlock()
	r.put(route, referenceCall{id, o.node.Steady()})
}

// RequestReference reports whether a route needs a reference call. If so, the caller must send
// one message outside a batch. For each route, the result is true at most once per
// referenceFresh.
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

// put stores the reference call of a route. Adding a new route also removes the idle routes.
// The caller must hold r.mu.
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

// listedReference checks whether a reference call for batch b appears in the query results. If
// so, it returns the start time of that call. It tries two candidates: the route's latest
// successful call, and b.reference, which is the candidate from the first check. b.reference is
// needed on a busy route, where the latest call is always too new to appear.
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
