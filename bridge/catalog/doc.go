// Package catalog knows what the Alibaba Cloud accounts of the policy have and did. It answers two questions:
//
//   - Which templates and signatures of the policy can an account not send, because it does not have them, or because
//     Alibaba Cloud's review has not passed them? The list of all that an account has is its catalog.
//   - Did the account send as many messages on a day as this system counted?
//
// # How a catalog gets to all nodes
//
//	sync.go      the leader reads each account's catalog from the SMS API, at the policy's interval (sync.every, 10 minutes)
//	record.go    the catalog is committed as a record of the registry, the replicated store of small values
//	accounts.go  each node reads the records again after a change, and once a minute
//	compare.go   the policy is compared with them: package policy skips accounts that cannot send a message's template
//	variables.go a template whose variables have other names in an account is logged and counted
//
// Package policy calls [Accounts.Missing] before a policy comes into force. Package bridge runs [Accounts.Follow] on
// all nodes, and [Accounts.Sync] on the leader. Operators see the result in smppctl catalog, from [Accounts.List].
//
// If an account's catalog cannot be read, the last one counts for 24 hours. Without one, messages are sent as if
// nothing was missing, and the API itself refuses those that it cannot send.
//
// # How counts are compared
//
// From the policy's time of day on (reconcile), the leader asks each account for the counts of the day before, and
// compares them with the store's counts of that day. Days are those of UTC+8, as Alibaba Cloud counts them. The leader
// does not compare earlier days, also if it missed one: operators can, with smppctl reconcile.
//
//	reconcile.go  Reconciler does this once for each day and account, records and logs the result
//	counts.go     puts both counts side by side, for all messages and for each kind of template
//
// The daemon runs [Reconciler.Run] on the leader. For smppctl reconcile it calls [Reconciler.Compare].
//
// metrics.go has the metrics of both.
//
// # How long things last
//
// The record of a catalog stays until the next one replaces it. Results of comparisons are kept for 40 days, like the
// counts themselves. An attempt that failed is repeated after sync.every for catalogs and after 10 minutes for counts,
// or at once by a new leader.
package catalog
