package access

import (
	"net/http"
	"slices"

	"smppbridge/cmd/internal/adminapi"
)

// The metrics show each account's volume and cost. They need no login, unless that would show
// them to users who are limited to other accounts. Loopback is no exception, because nothing
// tells a local Prometheus from a local proxy that serves those users.

// specFor returns the rules by which a request to an endpoint is authorized.
func (g *Guard) specFor(r *http.Request, pattern string) *adminapi.Spec {
	op := adminapi.SpecOf(pattern)
	if op != adminapi.GetMetrics || OnSocket(r) || !g.HasLimitedUsers() {
		return op
	}
	guarded := *op
	guarded.Role = adminapi.View
	return &guarded
}

// HasLimitedUsers reports whether the metrics need a token. It reads this node's table, so that an
// open scrape never waits for the leader.
func (g *Guard) HasLimitedUsers() bool {
	s := g.state.Load()
	if s == nil { // The node has no metrics of accounts yet.
		return false
	}
	t, err := s.local()
	if err != nil || g.limitsGroups {
		return true
	}
	for _, u := range t.Users {
		if u.Accounts != nil {
			return true
		}
	}
	now := s.now().Unix()
	return slices.ContainsFunc(t.Tokens, func(k token) bool { return k.Accounts != nil && k.Expires > now })
}
