// Package catalog compares the bridge's policy and message counts with the Alibaba Cloud
// accounts. A catalog is the list of an account's templates and SMS signatures (sender names).
// The package answers two questions:
//
//   - Which of the policy's templates and signatures are missing or unapproved in an account?
//   - Did the account send as many messages on a day as the bridge counted?
//
// Tencent Cloud accounts also have catalogs. A template of the policy can name an equivalent
// Tencent template, which is looked up there. Message counts are not compared for Tencent
// Cloud.
//
// # How a catalog gets to all nodes
//
//	sync.go       the leader reads each catalog from the SMS API (sync.every, by default 10 minutes)
//	record.go     the catalog is committed to the registry, the replicated store of small values
//	accounts.go   each node reloads the records after a change, and once a minute
//	compare.go    finds missing templates and signatures, so that routing can avoid that account
//	variables.go  logs and counts templates whose variable names differ in an account
//
// Package policy calls [Accounts.Missing] before a policy takes effect. Package bridge runs
// [Accounts.Follow] on all nodes, and [Accounts.Sync] on the leader. The command "smppctl catalog"
// shows the result of [Accounts.List].
//
// If syncs fail, the last catalog stays in use for 24 hours. Without a catalog, the bridge
// assumes that nothing is missing, and the API rejects messages that it cannot send.
//
// registrations.go asks the SMS API once an hour whether each mobile carrier has approved each
// signature. [Accounts.Refresh] asks too.
//
// # How counts are compared
//
// Each day, at the policy's reconcile time, the leader queries each account for yesterday's
// counts. It compares them with the counts in the store. Both sides count days in UTC+8. If the
// comparison did not run on some day, it is not made up automatically. Operators can run it
// with "smppctl reconcile".
//
//	reconcile.go  runs each account's daily comparison, then stores and logs the result
//	counts.go     pairs the counts, in total and per kind of template
//
// The daemon runs [Reconciler.Run] on the leader. It serves "smppctl reconcile" with
// [Reconciler.Compare].
//
// metrics.go has the metrics for catalogs and counts.
//
// # Retention and retries
//
// A catalog is kept until the next sync replaces it. Counts and comparison results are kept for 40
// days. A failed sync is retried after the "sync.every" interval, and a failed comparison after 10
// minutes. A new leader retries both immediately.
//
// If a catalog lacks an approval that the policy needs, a new policy or a new leader causes an
// early sync. While the approval is missing, the interval grows from 10 seconds to "sync.every".
// A provider's err 031 or 032 also causes an early sync, at intervals that grow from one minute.
package catalog
