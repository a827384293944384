// Package billing computes the cost of messages and enforces the budgets of accounts.
//
// Bills are computed from the journal, which gets the cost of each sent message from [Prices].
// The journal can lag by minutes, which is too slow for enforcing budgets. So the leader also
// adds the cost of each message to the account's [Meter] before the API call. It refunds the
// cost if it knows that the call sent nothing, or if it retries a message of a rejected batch.
//
// Each node saves its own totals in the store's key-value registry. An account's spending is
// the sum over all nodes. A node only overwrites its own records, so a repeated commit or a
// leader change cannot count a cost twice.
//
// A spent budget still accepts the parts of a long message, because their class is not known yet.
// A bill names the classes without a price. It can miss one on a day when a price began or ended,
// once the policy versions with that price are deleted.
//
// # Files of this package
//
//	amount.go   represents money as an integer
//	prices.go   looks up the price that applied when a message was accepted
//	free.go     decides which undelivered messages cost nothing
//	totals.go   sums money by day and month
//	meter.go    compares the spending of one account with its budget
//	budgets.go  saves and loads the meters, and logs warnings
//	metrics.go  exports the state of the budgets
package billing
