// Package loglevel overrides the level of a logger for a limited time.
package loglevel

import (
	"context"
	"log/slog"
	"sync/atomic"
	"time"
)

// A Handler uses the level of the wrapped handler, except during an override.
type Handler struct {
	slog.Handler
	override *atomic.Pointer[override] // shared with the handlers that WithAttrs and WithGroup return
}

type override struct {
	level slog.Level
	until time.Time
}

// Wrap returns a Handler around inner. If inner is already a Handler, Wrap returns it.
func Wrap(inner slog.Handler) *Handler {
	if h, ok := inner.(*Handler); ok {
		return h
	}
	return &Handler{inner, new(atomic.Pointer[override])}
}

// Override sets the level for the duration d. It replaces an earlier override.
func (h *Handler) Override(level slog.Level, d time.Duration) {
	h.override.Store(&override{level, time.Now().Add(d)})
}

// Reset ends the override.
func (h *Handler) Reset() { h.override.Store(nil) }

// Levels returns the current level and the level of the wrapped handler. The result "until" is
// the end of the override, or zero if there is no override.
func (h *Handler) Levels(ctx context.Context) (current, configured slog.Level, until time.Time) {
	configured = slog.LevelDebug
	for configured < slog.LevelError && !h.Handler.Enabled(ctx, configured) {
		configured++
	}
	if o := h.active(); o != nil {
		return o.level, configured, o.until
	}
	return configured, configured, time.Time{}
}

// active returns the override, or nil. It removes an expired override, so that later calls do
// not read the clock.
func (h *Handler) active() *override {
	o := h.override.Load()
	if o != nil && time.Until(o.until) <= 0 {
		h.override.CompareAndSwap(o, nil)
		return nil
	}
	return o
}

// Enabled implements slog.Handler.
func (h *Handler) Enabled(ctx context.Context, level slog.Level) bool {
	if o := h.active(); o != nil {
		return level >= o.level
	}
	return h.Handler.Enabled(ctx, level)
}

// WithAttrs implements slog.Handler.
func (h *Handler) WithAttrs(attrs []slog.Attr) slog.Handler {
	return &Handler{h.Handler.WithAttrs(attrs), h.override}
}

// WithGroup implements slog.Handler.
func (h *Handler) WithGroup(name string) slog.Handler {
	return &Handler{h.Handler.WithGroup(name), h.override}
}
