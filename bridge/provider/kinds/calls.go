package kinds

import (
	"context"
	"errors"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// Send implements provider.Sender.
func (t *Table) Send(ctx context.Context, c provider.Call) provider.Answer {
	k := t.of(c.Route)
	// The policy has changed since this API call was prepared, and the route now uses another
	// kind of provider.
	if c.Kind != "" && c.Kind != k.Name {
		return provider.Answer{Kind: store.OutcomeRetry, Code: "RouteChanged", Whole: true}
	}
	return k.Client.Send(ctx, c)
}

// QuerierOf returns the Querier of a route, or nil if its client is not a Querier.
func (t *Table) QuerierOf(route string) provider.Querier {
	q, _ := t.of(route).Client.(provider.Querier)
	return q
}

// senderOf returns the route's client for use by the methods Find and Sent. Their callers treat
// an empty result as proof that no SMS was sent. The results of a provider.Querier can be
// incomplete, so senderOf returns false for such a client.
func (t *Table) senderOf(route string) (provider.Sender, bool) {
	client := t.of(route).Client
	_, isQuerier := client.(provider.Querier)
	s, ok := client.(provider.Sender)
	return s, ok && !isQuerier
}

// Find implements provider.Sender.
func (t *Table) Find(ctx context.Context, route, outID, phone string, begun time.Time) (provider.Found, error) {
	if s, ok := t.senderOf(route); ok {
		return s.Find(ctx, route, outID, phone, begun)
	}
	return provider.Found{}, provider.ErrCannotAsk
}

// FindBizID implements provider.BizIDFinder.
func (t *Table) FindBizID(ctx context.Context, route, bizID, phone string, begun time.Time) (provider.Found, error) {
	if s, ok := t.of(route).Client.(provider.BizIDFinder); ok {
		return s.FindBizID(ctx, route, bizID, phone, begun)
	}
	return provider.Found{}, provider.ErrCannotAsk
}

// Sent implements provider.Sender.
func (t *Table) Sent(ctx context.Context, route, phone string, from, to time.Time) ([]provider.SentSMS, error) {
	if s, ok := t.senderOf(route); ok {
		return s.Sent(ctx, route, phone, from, to)
	}
	return nil, provider.ErrCannotAsk
}

// Catalog implements provider.CatalogSource.
func (t *Table) Catalog(ctx context.Context, route string) (provider.Catalog, error) {
	if s, ok := t.of(route).Client.(provider.CatalogSource); ok {
		return s.Catalog(ctx, route)
	}
	return provider.Catalog{}, errors.ErrUnsupported
}

// Registrations implements provider.RegistrationSource.
func (t *Table) Registrations(ctx context.Context, route, signature string) ([]provider.Registration, error) {
	if s, ok := t.of(route).Client.(provider.RegistrationSource); ok {
		return s.Registrations(ctx, route, signature)
	}
	return nil, errors.ErrUnsupported
}
