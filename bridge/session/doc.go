// Package session decides which ESME may bind, and keeps the bound sessions of this node.
//
// Package bridge passes it each bind request, and the end of each session. It calls Find for the session of a request,
// and Written before it sends a receipt. The sessions themselves, their windows and timers, are package smpp's.
//
// # How a bind travels
//
//	bind.go         Bind makes the checks, cheap ones first: account, address, bind type, TLS, password, bind limit
//	lockout.go      limits the rate of guesses for addresses and accounts with too many wrong passwords
//	password.go     verifies the password, a few at a time, and remembers the result
//	records.go      commits a bind record to the replicated state; at the bind limit it waits for one to be removed
//	probe.go        meanwhile finds the account's dead sessions, on all nodes, and closes them
//	registry.go     adds the session to this node's, which get receipts, and removes it when it ends
//	client.go       remembers which program a session belongs to, so that its receipts find that program
//	refusal_log.go  logs refused binds, a line a minute for each kind; metrics.go counts them
//
// Two files are about sessions that are bound. answered.go knows which submit_sm_resp have been written: no receipt may be
// sent before. rebind.go compares the sessions with the bind records, twice a second, and corrects what differs.
//
// # Promises
//
//   - The bind record is committed before the bind_resp is written.
//   - A bind is recorded only while its account has fewer records than its limit, on all nodes together. A node that is cut
//     off keeps its sessions, so for a while an account can have more sessions than records.
//   - An ESME whose sessions died without a word is bound again within about two seconds. A session that answers an
//     enquire_link within a second is never closed for another bind.
//   - A client that repeats a wrong password, or guesses on one connection at a time, keeps no right password out,
//     unless the policy has strict_lockout. A locked address cannot tell which system_ids exist.
//   - Guessing never locks owners out of an address from which they have bound to this node with the same password, in the
//     last 30 days and since the node started.
//
// # How long things last
//
// Bind records are replicated. They go when the session ends, when the node starts again, or when the leader has not
// heard of the node for a while. All else is in memory, and a restart forgets it: sessions, verified passwords, and
// lockouts. Lockouts are each node's own, so an attacker has as many tries as there are nodes. The first lock of a source
// lasts a second, and a guess after it doubles it, up to five minutes. An account under attack from many addresses is
// locked for one to ten minutes, at addresses that it has not bound from.
package session
