// Package liveness knows whether a provider's API answers again after an outage. It watches the
// calls and queries of each route, and can make a query of its own, a ping. The dispatcher uses it
// to keep one-time codes from being lost as probes. bridge/dispatch/README.md has the rules.
package liveness

import (
	"context"
	"errors"
	"sync"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// PingEvery is the interval of pings. It fits the lowest query_qps.
const PingEvery = time.Second

// A check finds out whether queries work while sending does. A site whose reports are pushed makes
// no other queries before an outage.
const (
	checkAfter = 10 * time.Minute // an accepted call starts a check after this time without a check or an answered query
	checkPings = 3                // the first answer ends a check
)

// noCall is the id that a ping asks for. No call has it.
const noCall = "0"

// A Monitor is a provider.Sender that notes how each call and query ends. It is safe for
// concurrent use.
type Monitor struct {
	// Queried is told whether a query got an answer, unless that says nothing about sending. Set it
	// before the first call.
	Queried func(route string, answered bool)
	// Answered is told the response to each call. Set it before the first call.
	Answered func(route string, a provider.Answer)

	sender    provider.Sender
	querierOf func(route string) provider.Querier
	steady    func() time.Time

	mu     sync.Mutex
	routes map[string]*history // by route name, guarded by mu
}

// A history is what the calls and queries of one route have shown. Calls send SMS, and queries
// only read. A query has the time of its start, because a slow one can end after a later one.
type history struct {
	calling  int       // calls in flight
	worked   bool      // whether any call was accepted
	failing  bool      // whether the latest call found an outage
	failedAt time.Time // when a call last found an outage

	// These fields are the recipient of the latest call that was accepted or found an outage. They are
	// as in provider.Recipient. Pings ask about it.
	phone, international string

	askedAt      time.Time // the latest query that was no ping
	answeredAt   time.Time // the latest query that the API answered
	unansweredAt time.Time // the latest query that it did not answer

	// blocked is true if queries got no answer while sending worked. They then say nothing about
	// sending. A filter may allow only the calls that send.
	blocked bool

	checkedAt time.Time // the start of the latest check
	pingsLeft int       // of that check
}

// silent reports whether the latest query got no answer.
func (h *history) silent() bool { return h.unansweredAt.After(h.answeredAt) }

// answers reports whether the latest query was answered, and began at the given time or later.
func (h *history) answers(since time.Time) bool { return !h.answeredAt.Before(since) && !h.silent() }

// NewMonitor returns a Monitor for sender. The function querierOf may be nil.
func NewMonitor(sender provider.Sender, querierOf func(route string) provider.Querier, steady func() time.Time) *Monitor {
	if querierOf == nil {
		querierOf = func(string) provider.Querier { return nil }
	}
	return &Monitor{
		Queried: func(string, bool) {}, Answered: func(string, provider.Answer) {},
		sender: sender, querierOf: querierOf, steady: steady, routes: make(map[string]*history),
	}
}

// of returns a copy of a route's history.
func (m *Monitor) of(route string) (copied history) {
	m.update(route, func(h *history) { copied = *h })
	return copied
}

func (m *Monitor) update(route string, change func(*history)) {
	m.mu.Lock()
	defer m.mu.Unlock()
	if m.routes[route] == nil {
		m.routes[route] = &history{}
	}
	change(m.routes[route])
}

// Down reports whether a route's latest call found an outage, and the API has not been answering
// queries since the given time. It is false if queries say nothing about sending.
func (m *Monitor) Down(route string, since time.Time) bool {
	h := m.of(route)
	return h.failing && !h.blocked && !h.answers(since)
}

// WantsCheck reports whether a route needs a ping, although it sends.
func (m *Monitor) WantsCheck(route string) bool { return m.of(route).pingsLeft > 0 }

// ProvesUnsent reports whether a route's queries can prove that a call was not executed. Only then
// can the bridge send an uncertain message again.
func (m *Monitor) ProvesUnsent(route string) bool { return m.querierOf(route) == nil }

// Ping makes a query whose only purpose is to see whether the API answers. It does nothing if
// another query has just begun, so that pings use only the spare part of query_qps.
func (m *Monitor) Ping(ctx context.Context, route string) {
	h, began := m.of(route), m.steady()
	if began.Sub(h.askedAt) < PingEvery {
		return
	}
	m.update(route, func(h *history) { h.pingsLeft = max(h.pingsLeft-1, 0) })
	var err error
	if q := m.querierOf(route); q != nil {
		_, err = q.Query(ctx, provider.Query{Route: route, BizID: noCall, International: h.international, Begun: time.Now()})
	} else {
		_, err = m.sender.Find(ctx, route, noCall, h.phone, time.Now())
	}
	if errors.Is(err, provider.ErrCannotAsk) && !denied(err) {
		err = nil // The route has no queries, so there is no answer to wait for.
	}
	m.noteQuery(route, began, err)
}

// Send implements provider.Sender.
func (m *Monitor) Send(ctx context.Context, c provider.Call) provider.Answer {
	before, began := m.of(c.Route), m.steady()
	m.update(c.Route, func(h *history) { h.calling++ })
	a := m.sender.Send(ctx, c)
	m.Answered(c.Route, a)
	accepted := a.Kind == store.OutcomeAccepted
	refused := a.Kind == store.OutcomeRejected || a.Account || a.Declined || a.Throttled
	m.update(c.Route, func(h *history) {
		h.calling--
		switch {
		case a.Outage && !a.Declined:
			h.failing, h.failedAt = true, m.steady()
			// If the phone causes an internal error, its queries may fail too.
			if !h.worked || !a.Internal {
				h.phone, h.international = c.Recipients[0].Phone, c.Recipients[0].International
			}
		case began.Before(h.failedAt): // a late answer from before the outage
		case accepted:
			seemsBlocked := before.silent() && h.silent()
			// The query may have failed by chance, or in an outage that has just ended.
			needsProof := seemsBlocked && (!h.blocked || h.failing)
			if needsProof || began.Sub(later(h.checkedAt, h.answeredAt)) >= checkAfter {
				h.checkedAt, h.pingsLeft = began, checkPings
			}
			h.phone, h.international = c.Recipients[0].Phone, c.Recipients[0].International
			h.worked, h.failing, h.blocked = true, false, h.blocked || seemsBlocked
		case refused:
			h.failing = false
		}
	})
	return a
}

// Find implements provider.Sender.
func (m *Monitor) Find(ctx context.Context, route, outID, phone string, begun time.Time) (provider.Found, error) {
	began := m.beginQuery(route)
	found, err := m.sender.Find(ctx, route, outID, phone, begun)
	m.noteQuery(route, began, err)
	return found, err
}

// Sent implements provider.Sender.
func (m *Monitor) Sent(ctx context.Context, route, phone string, from, to time.Time) ([]provider.SentSMS, error) {
	began := m.beginQuery(route)
	sent, err := m.sender.Sent(ctx, route, phone, from, to)
	m.noteQuery(route, began, err)
	return sent, err
}

// QuerierOf returns a route's Querier, whose queries the Monitor notes too. It may return nil.
func (m *Monitor) QuerierOf(route string) provider.Querier {
	if q := m.querierOf(route); q != nil {
		return querier{q, m}
	}
	return nil
}

type querier struct {
	provider.Querier
	monitor *Monitor
}

// Query implements provider.Querier.
func (w querier) Query(ctx context.Context, q provider.Query) (provider.Found, error) {
	began := w.monitor.beginQuery(q.Route)
	found, err := w.Querier.Query(ctx, q)
	w.monitor.noteQuery(q.Route, began, err)
	return found, err
}

func (m *Monitor) beginQuery(route string) time.Time {
	now := m.steady()
	m.update(route, func(h *history) { h.askedAt = now })
	return now
}

func (m *Monitor) noteQuery(route string, began time.Time, err error) {
	m.update(route, func(h *history) {
		switch {
		case err == nil || denied(err):
			h.answeredAt, h.blocked, h.pingsLeft = later(h.answeredAt, began), false, 0
			m.Queried(route, true)
		case errors.Is(err, provider.ErrCannotAsk):
			h.askedAt = time.Time{} // No query was made, so it cannot stand in for a ping.
		case errors.Is(err, context.Canceled):
		default:
			h.unansweredAt = later(h.unansweredAt, began)
			// If queries were answered before, this one may be the first sign of an outage. Only
			// the next accepted call tells.
			onlySuccesses := h.worked && h.failedAt.IsZero() && h.calling == 0
			if h.answeredAt.IsZero() && onlySuccesses && h.pingsLeft == 0 {
				h.blocked = true
			}
			if !h.blocked {
				m.Queried(route, false)
			}
		}
	})
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

// A queryError is an error of a provider's client.
type queryError interface {
	error
	// Denied reports whether the API itself has refused the query. The page of a proxy and an
	// internal error of the API are no denials.
	Denied() bool
}

func denied(err error) bool {
	e, ok := errors.AsType[queryError](err)
	return ok && e.Denied()
}
