// Package earlysync decides when a provider's rejections justify fetching its catalog early. Messages
// with a withdrawn template or signature fail until the catalog shows the withdrawal, and then wait.
package earlysync

import (
	"context"
	"sync"
	"time"

	"smppbridge/bridge/provider"
)

// These are the errs of a rejected template and a rejected signature.
const (
	errTemplate  = "031"
	errSignature = "032"
)

const firstInterval = time.Minute

// A Watcher is a Sender that notes the routes whose provider rejects a template or signature. It
// never sees the bridge's own err 031, which involves no call.
type Watcher struct {
	provider.Sender
	routes sync.Map // a set of names
}

// Send implements provider.Sender.
func (w *Watcher) Send(ctx context.Context, c provider.Call) provider.Answer {
	answer := w.Sender.Send(ctx, c)
	if answer.Err == errTemplate || answer.Err == errSignature {
		w.routes.Store(c.Route, true)
	}
	return answer
}

// Take returns the routes that were noted since its last call.
func (w *Watcher) Take() (routes []string) {
	for route := range w.routes.Range {
		w.routes.Delete(route)
		routes = append(routes, route.(string))
	}
	return routes
}

type contextKey struct{}

// NewContext passes w to the catalog's sync, whose released signature has no place for it.
func NewContext(ctx context.Context, w *Watcher) context.Context {
	return context.WithValue(ctx, contextKey{}, w)
}

// FromContext returns the Watcher of ctx, or one that notes nothing.
func FromContext(ctx context.Context) *Watcher {
	if w, ok := ctx.Value(contextKey{}).(*Watcher); ok {
		return w
	}
	return &Watcher{}
}

// A Backoff spaces the early syncs of one provider account, because approved signatures are rejected
// too. The first is due immediately. The interval then doubles from one minute up to the regular one.
type Backoff struct {
	rejectedAt time.Time
	pending    bool // no sync has followed the last rejection
	interval   time.Duration
}

// Rejected notes a rejection. After a regular interval without any, the backoff starts again.
func (b *Backoff) Rejected(now time.Time, regular time.Duration) {
	if now.Sub(b.rejectedAt) >= regular {
		b.interval = 0
	}
	b.rejectedAt = now
	b.pending = true
}

// IsDue reports whether it is time for an early sync.
func (b *Backoff) IsDue(sinceLastSync time.Duration) bool {
	return b.pending && sinceLastSync >= b.interval
}

// Synced notes an attempt to sync, whatever its cause and result.
func (b *Backoff) Synced(regular time.Duration) {
	if b.pending {
		b.interval = min(max(2*b.interval, firstInterval), regular)
	}
	b.pending = false
}
