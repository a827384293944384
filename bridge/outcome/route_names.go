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

// spaceRoutes is the registry's space for what the names of routes stand for. A record has the route's kind and
// account. Its time is when the leader found them in the policy: calls that began before may have gone elsewhere.
const spaceRoutes = "routes"

// reusedSuffix ends the record of a name that stood for something else before.
const reusedSuffix = " anew"

// errNotRecorded means that a route's name stands for something new, or may do so, and that this is not recorded yet.
var errNotRecorded = errors.New("what the route's name stands for is not recorded yet")

// identityOf returns what a route's name stands for. Routes with the same identity know each other's calls, whatever
// their endpoints and keys. Other message centres cannot be asked about calls at all.
func identityOf(r *configs.Route) string {
	if r.Kind == configs.KindSMPP {
		return r.Kind
	}
	return r.Kind + " " + r.Account
}

// routeNames knows which kind and account the name of each route stands for, and since when.
type routeNames struct {
	node   *state.Node
	policy *policy.Current
}

// recordRoutes keeps these records while this node leads. Only the leader makes calls. A new policy comes into force in
// the Sender first, then on this node, and is recorded last. So each call under the old policy began before the
// record's time.
func (rn *routeNames) recordRoutes(ctx context.Context) error {
	changed, stop := rn.node.Store.Watch(store.WatchPolicy)
	defer stop()
	return state.Every(ctx, state.IdleScanInterval, changed, func() {
		if err := rn.recordOnce(ctx); err != nil && ctx.Err() == nil && !errors.Is(err, state.ErrTooOld) {
			rn.node.Log.WarnContext(ctx, "record what routes' names stand for", "err", err)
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
			rn.node.Log.WarnContext(ctx, "a route's name stands for another kind or account: its earlier calls cannot be queried", "route", name)
		}
		if _, err := rn.node.PutRecord(ctx, store.PutItem{Space: spaceRoutes, Key: name, Value: []byte(now)}); err != nil {
			return err
		}
	}
	return nil
}

// A routeIdentity is the record of what a route's name stands for.
type routeIdentity struct {
	what   string
	reused bool  // it stood for something else before
	since  int64 // time of the record, Unix ms
}

func (rn *routeNames) recordedIdentity(route string) (s routeIdentity, known bool) {
	r, known := rn.node.Store.Record(spaceRoutes, route)
	s.since = r.At
	s.what, s.reused = strings.CutSuffix(string(r.Value), reusedSuffix)
	return s, known
}

// checkRoute returns nil if a call went to what the route's name stands for in pol. begun is when the call began, in
// Unix ms. ErrCannotAsk means that it may have gone elsewhere: the account that has the name now would answer, rightly,
// that it never had the call, and the message would be sent again.
func (rn *routeNames) checkRoute(pol *policy.Policy, route string, begun int64) error {
	r := pol.Routes[route]
	if r == nil {
		return nil // the route is gone, or belongs to a dry run: the Sender decides
	}
	s, known := rn.recordedIdentity(route)
	switch {
	case !known: // the name has always stood for the same
		return nil
	case s.what != identityOf(&r.Route):
		return errNotRecorded
	case s.reused && begun <= s.since:
		return provider.ErrCannotAsk
	}
	return nil
}

// policyChanged reports whether the state has a newer policy than pol. If so, the last query may have gone to the next
// account of that name. No Sender uses a policy before the state has it.
func (rn *routeNames) policyChanged(pol *policy.Policy) bool {
	return rn.node.Store.Policy().Version != pol.Version
}
