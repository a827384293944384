package main

import (
	"net/http"

	"smppbridge/cmd/internal/access"
	"smppbridge/cmd/internal/audit"
)

// newAuditLog returns the node's audit log.
//
// If the cluster cannot store a request's audit entry, a request from a logged-in user is
// refused. Callers that need no login are still served, so that they can take a snapshot of a
// cluster that has lost its majority. These callers are root on the admin socket and, if no
// users exist, all clients.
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
