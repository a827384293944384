// Package session decides which ESME may bind, and tracks the bound sessions of this node.
//
// Package bridge reports each bind request and each closed session to the [Registry].
// [Registry.Find] returns the session of a request. [Registry.Written] reports whether a
// submit_sm_resp has been written, so that the receipt can follow. Package smpp implements the
// sessions themselves, with their windows and timers.
//
// # How a bind is handled
//
//	bind.go         runs the checks, cheapest first: account, address, bind type, TLS, password, bind limit
//	lockout.go      slows down password guessing, per address and per account
//	password.go     verifies a few passwords at a time, and caches the results
//	old_password.go shows whether clients still use an old_password_hash
//	logins.go       applies the same lockout to the logins of operators
//	records.go      records the bind in the replicated state; if the account is at its bind limit, it waits for a free slot
//	probe.go        closes the account's dead sessions on all nodes while a bind waits at the limit
//	registry.go     registers the session so that it gets receipts, and removes it when it ends
//	client.go       tells apart ESMEs that share an account, so that each gets its own receipts
//	refusal_log.go  logs refused binds, one line per minute for each kind; metrics.go counts them
//
// request.go applies the same checks to a request of the HTTP API, except for the bind limit.
//
// Two files deal with bound sessions. answered.go tracks which submit_sm_resp PDUs have been
// written, because a receipt must not arrive before the response. rebind.go reconciles the
// sessions with the bind records twice a second.
//
// # Guarantees
//
//   - The bind record is committed before the bind_resp is written.
//   - A bind is recorded only while its account is below its cluster-wide bind limit. However,
//     a node keeps its sessions open when it loses contact with the cluster. So an account can
//     temporarily have more sessions than records.
//   - If an ESME's connections break without being closed, the ESME can bind again within about
//     two seconds. To make room for the new bind, the node closes only sessions that do not
//     answer an enquire_link within one second.
//   - The correct password still works while another client repeats a wrong password. It also
//     works while an attacker guesses passwords on one connection at a time. The policy setting
//     strict_lockout disables this guarantee.
//   - A client at a locked address cannot find out which system_ids exist.
//   - An attacker cannot lock out a client at a known address. An address is known if the
//     account has bound from it in the last 30 days. Only binds to this node since its last
//     restart count, and only if the password has not changed since.
//
// Because the correct password works during a lock, a guesser keeps 15 tries a minute. Parallel
// guesses can use all turns of an address, and then only accounts that know the address can bind.
//
// For the alerts, own_client.go counts refused logins by their addresses, which addresses.go knows.
// Whether the password of a barred login was right changes no answer, metric or log line.
//
// # Lifetimes
//
// Bind records are replicated. A record is removed when its session ends, when its node
// restarts, or when the leader has lost contact with the node for a while. Sessions, verified
// passwords and lockouts are only in memory, and are lost in a restart.
//
// Each node has its own lockouts, so the number of possible guesses grows with the number of
// nodes. The first lockout of an address lasts one second. Each wrong guess after a lockout
// doubles the duration, up to five minutes. An account that is attacked from many addresses is
// locked for one to ten minutes. That lockout does not apply to addresses from which the
// account has bound before.
package session
