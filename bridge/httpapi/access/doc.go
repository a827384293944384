// Package access decides which requests may use the HTTP API. [Guard.Authenticate] is the
// Authenticate function of package httpapi.
//
//	guard.go      runs the checks: transport, web pages, credentials, the account's open requests
//	client.go     finds the client's address and protocol behind proxies
//	signature.go  verifies signed requests
//
// Package session checks the password and the "bind" section of the account's policy. So HTTP
// and SMPP share lockouts and the cache of verified passwords.
//
// This package does not remember nonces, because the replicated store detects replays. Every
// signed request has an idempotency key, called its ref, which defaults to the nonce. Every
// node recognises a repeated ref, even after a restart.
package access
