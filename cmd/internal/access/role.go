package access

import (
	"errors"
	"slices"
)

// A Role is a set of permissions. Each role includes the lower roles.
type Role int

// These are the roles, lowest first. An HTTP endpoint with the role None needs no login. The
// numeric values are stored, so they must not change.
const (
	None Role = iota
	View
	Operate
	Admin
)

var roleNames = []string{"none", "view", "operate", "admin"}

func (r Role) String() string { return roleNames[r] }

// ParseRole parses the name of a user's role. It rejects "none".
func ParseRole(name string) (Role, error) {
	if i := slices.Index(roleNames, name); i > 0 {
		return Role(i), nil
	}
	return None, errors.New("the role must be view, operate or admin")
}

// RoleOf returns the minimum role for an endpoint of the admin API, given as a ServeMux
// pattern. A pattern that is not listed needs Admin. A handler can require a higher role with
// [Permit].
func RoleOf(pattern string) Role {
	switch pattern {
	case "GET /metrics", "GET /healthz", "GET /readyz", "GET /manual/", "POST /v1/login", "GET /login/oidc":
		return None
	case "GET /v1/status", "GET /v1/outcomes", "GET /v1/routes", "GET /v1/catalog", "GET /v1/brakes",
		"GET /v1/uncertain", "GET /v1/days", "GET /v1/trace", "GET /v1/optouts", "GET /v1/incoming", "GET /v1/dead-numbers",
		"GET /v1/cluster", "GET /v1/cluster/readiness", "GET /v1/drain", "GET /v1/problems",
		"GET /v1/policy/history", "GET /v1/policy/trial", "GET /v1/openapi.json", "GET /v1/journal",
		"GET /v1/accounts", "GET /v1/accounts/{id}", "GET /v1/binds", "GET /v1/templates", "GET /v1/templates/{code}",
		"GET /v1/setup", "GET /v1/names", "GET /v1/loglevel",
		"GET /v1/messages/{id}", "POST /v1/messages/find", "POST /v1/messages/count", "POST /v1/messages/refused",
		"POST /v1/explain", "POST /v1/password", "POST /v1/logout":
		return View
	case "POST /v1/pause", "POST /v1/resume", "POST /v1/cancel", "POST /v1/reconcile", "POST /v1/optouts",
		"POST /v1/brakes", "DELETE /v1/brakes/{kind}/{name}", "POST /v1/dead-numbers",
		"POST /v1/trace", "DELETE /v1/trace", "GET /v1/trace/file",
		"GET /v1/audit", "GET /v1/policy", "POST /v1/policy",
		"POST /v1/messages/redeliver", "POST /v1/messages/resend":
		return Operate
	}
	return Admin
}
