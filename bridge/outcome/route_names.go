package outcome

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"

	"smppbridge/bridge/policy"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/store"
)

// spaceRoutes is a namespace in the store's key-value registry. For each route name, it records
// the route's identity: its kind and its provider account. A new policy can point the same name
// at another account. The time of the record then shows which API calls may have used the old
// account.
const spaceRoutes = "routes"

// reusedSuffix marks the record of a route whose identity has changed.
const reusedSuffix = " anew"

// errNotRecorded means that a route's identity may have changed, and the change is not recorded
// yet.
var errNotRecorded = errors.New("the route's kind and account are not recorded yet")

// identityOf returns a route's identity, which consists of its kind and account. While the
// identity stays the same, the provider can be asked about the route's earlier calls, even if
// the endpoint or access key changes. SMPP routes do not support such queries, so their
// identity omits the account.
func identityOf(r *configs.Route) string {
	if r.Kind == configs.KindSMPP {
		return r.Kind
	}
	return r.Kind + " " + r.Account
}

// routeNames tracks the identity of each route name and the time of its last change.
type routeNames struct {
	node   *state.Node
	policy *policy.Current
}

// recordRoutes updates the route identities while this node is the leader.
//
// Only the leader makes API calls, and its API clients switch to a new policy before
// recordRoutes sees that policy. So every call that starts after a record's time uses the
// recorded account.
func (rn *routeNames) recordRoutes(ctx context.Context) error {
	changed, stop := rn.node.Store.Watch(store.WatchPolicy)
	defer stop()
	return state.Every(ctx, state.IdleScanInterval, changed, func() {
		if err := rn.recordOnce(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, state.ErrTooOld) {
			rn.node.Log.WarnContext(ctx, "cannot record the kinds and accounts of the routes", "err", err)
		}
	})
}

func (rn *routeNames) recordOnce(ctx context.Context) error {
	pol, ok := rn.policy.LoadLatest()
	if !ok {
		return nil
	}
	for _, name := range slices.Sorted(maps.Keys(pol.Routes)) {
		now := identityOf(&pol.Routes[name].Route)
		switch was, known := rn.recordedIdentity(name); {
		case known && was.what == now:
			continue
		case known:
			now += reusedSuffix
			rn.node.Log.WarnContext(ctx, "the route's kind or account has changed; its earlier calls cannot be queried", "route", name)
		}
		if _, err := rn.node.PutRecord(ctx, store.PutItem{Space: spaceRoutes, Key: name, Value: []byte(now)}); err != nil {
			return err
		}
	}
	return nil
}

// A routeIdentity is the recorded identity of a route name.
type routeIdentity struct {
	what   string
	reused bool  // whether the name had another identity before
	since  int64 // time of the record, Unix ms
}

func (rn *routeNames) recordedIdentity(route string) (s routeIdentity, known bool) {
	r, known := rn.node.Store.Record(spaceRoutes, route)
	s.since = r.At
	s.what, s.reused = strings.CutSuffix(string(r.Value), reusedSuffix)
	return s, known
}

// checkRoute checks whether a call that began at the given time (Unix ms) can still be queried.
// It returns ErrCannotAsk if the route may have used another account at that time. A query with
// the current account would not find the call, and the message would be sent twice.
func (rn *routeNames) checkRoute(pol *policy.Policy, route string, begun int64) error {
	r := pol.Routes[route]
	if r == nil {
		return nil // the Sender handles removed routes and dry-run routes
	}
	s, known := rn.recordedIdentity(route)
	switch {
	case !known: // no identity change is recorded
		return nil
	case s.what != identityOf(&r.Route):
		return errNotRecorded
	case s.reused && begun <= s.since:
		return provider.ErrCannotAsk
	}
	return nil
}

// policyChanged reports whether the store has a newer policy than pol. If so, a query that just
// went to the provider may have used a different account than pol names. The API clients get
// their policy from the store, so they are never ahead of it.
func (rn *routeNames) policyChanged(pol *policy.Policy) bool {
	return rn.node.Store.Policy().Version != pol.Version
}
