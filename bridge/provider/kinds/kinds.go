// Package kinds selects the provider client for each API call, query and callback. Every route
// has a kind, such as "tencent" or "smpp", and every kind has one client. See
// bridge/provider/README.md for how to add a kind.
//
//	kinds.go     the table of kinds and their routes
//	calls.go     calls, queries and catalogs
//	callback.go  the callback URLs
package kinds

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"

	"golang.org/x/sync/errgroup"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
)

// A Client sends messages for all routes of one kind. A Client that supports status queries
// must also implement provider.Querier or provider.Sender. Implementing provider.CatalogSource
// and provider.RegistrationSource is optional.
type Client interface {
	// Send must behave as documented for provider.Sender.Send.
	Send(ctx context.Context, c provider.Call) provider.Answer
}

// A Kind holds the client and the hooks for one type of provider.
type Kind struct {
	Name   string // value of a route's "kind" setting in the policy
	Client Client
	// HasCredentials reports whether this node has credentials with the given name for this
	// type of provider.
	HasCredentials func(name string) bool
	// SetRoutes receives the routes of this kind whenever a policy is loaded.
	SetRoutes func([]configs.Route) error
	// Callback is optional. Its handler serves /callback/SECRET/NAME and all paths below it. The
	// Table checks the secret and limits the body size.
	Callback func(provider.Sink) http.Handler
	// Lead is optional. It runs on the leader until ctx ends, for example to poll for delivery
	// reports.
	Lead func(ctx context.Context, sink provider.Sink) error
}

// A Table holds all kinds of routes. It is safe for concurrent use.
type Table struct {
	kinds   []Kind
	byRoute atomic.Pointer[map[string]*Kind]
}

// NewTable returns a Table without routes. The first kind is the default. That kind handles API
// calls and queries for routes that were removed from the policy.
func NewTable(kinds ...Kind) *Table {
	t := &Table{kinds: kinds}
	t.byRoute.Store(&map[string]*Kind{})
	return t
}

// SetRoutes gives each client its routes. If a route has an unknown kind or unknown
// credentials, SetRoutes returns an error and changes nothing.
func (t *Table) SetRoutes(routes []configs.Route) error {
	byRoute, byKind := map[string]*Kind{}, map[string][]configs.Route{}
	for _, r := range routes {
		i := slices.IndexFunc(t.kinds, func(k Kind) bool { return k.Name == r.Kind })
		if i < 0 {
			return fmt.Errorf("route %s: this node has no client for kind %s", r.Name, r.Kind)
		}
		if !t.kinds[i].HasCredentials(r.Credentials) {
			return fmt.Errorf("route %s: the node's configuration has no credentials %q for a route of kind %s", r.Name, r.Credentials, r.Kind)
		}
		byRoute[r.Name], byKind[r.Kind] = &t.kinds[i], append(byKind[r.Kind], r)
	}
	for _, k := range t.kinds {
		if err := k.SetRoutes(byKind[k.Name]); err != nil {
			return err
		}
	}
	t.byRoute.Store(&byRoute)
	return nil
}

func (t *Table) of(route string) *Kind {
	if k := (*t.byRoute.Load())[route]; k != nil {
		return k
	}
	return &t.kinds[0]
}

// Lead runs the Lead functions of all kinds until ctx ends or one of them fails.
func (t *Table) Lead(ctx context.Context, sink provider.Sink) error {
	g, ctx := errgroup.WithContext(ctx)
	for _, k := range t.kinds {
		if k.Lead != nil {
			g.Go(func() error { return k.Lead(ctx, sink) })
		}
	}
	return g.Wait()
}
