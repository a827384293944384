// Package access decides which requests may use the admin listener. [Guard.Wrap] checks each
// request and puts its [Caller] into the context. An [OIDCLogin] issues a
// token and a cookie after a login at an identity provider.
//
//	caller.go  the sender of a request
//	guard.go   checks transport, token and role
//	limited.go users who are limited to some accounts
//	pages.go   the same checks for the web console
//	metrics.go when the metrics need a token
//	login.go   login, logout and the change of one's own password
//	oidc.go    login through OpenID Connect; oidc_provider.go checks the ID token
//	users.go   listing, adding, changing and removing users
//	table.go   users and tokens, and the rules for changing them
//	state.go   keeps the table in the replicated state
//	socket.go  admin.sock, which needs no login
//	errors.go  refusals and their HTTP statuses
//	cursor.go  page cursors that hide private data
package access
