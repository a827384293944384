package main

import (
	"net/http"

	"smppbridge/cmd/internal/access"
	"smppbridge/cmd/internal/audit"
)

// newAuditLog returns the node's audit log.
//
// If an audit entry cannot be committed, requests from logged-in users are refused. Callers
// that need no login are still served, so they can take a snapshot of a cluster that has lost
// its majority. Root needs no login on the admin socket. If no users exist, no request needs a
// login.
func newAuditLog(opts options) *audit.Log {
	return audit.New(audit.Config{
		Node:      opts.NodeID,
		Retention: opts.Audit.Retention.Std(),
		Log:       opts.Log,
		Required:  func(r *http.Request) bool { return access.CallerOf(r.Context()).LoggedIn },
		Caller: func(r *http.Request) (name, address string) {
			c := access.CallerOf(r.Context())
			if c.Name == access.NameAnonymous {
				return "", c.Address
			}
			return c.Name, c.Address
		},
	})
}
