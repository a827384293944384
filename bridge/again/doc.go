// Package again resends failed messages and redelivers receipts, at an operator's request.
//
// The caller selects the messages, usually from the journal. The journal can be out of date, so
// each message is checked against the replicated state before it is resent. This check prevents
// duplicate SMS.
//
// Copies use at most half of the account's rate, but can use up its window and daily quota. A state
// that is restored from a backup has no record of later copies, so it can resend a message again.
//
// # Files of this package
//
//	repeater.go   defines the options, the result and the reasons to skip a message
//	copy.go       decides whether a message may be resent, and builds its copy
//	kept.go       lists, copies and discards the texts that keep_unmatched has kept
//	resend.go     submits the copies within the limits of their accounts
//	redeliver.go  queues receipts for delivery to the clients
//
// A request keeps its progress only in memory. After a crash, the operator repeats the request.
// The store accepts only one copy of a message, so the repeated request sends only the
// remaining messages.
package again
