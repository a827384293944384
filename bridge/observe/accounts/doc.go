// Package accounts reports the state of accounts and their binds, for the whole cluster. It
// explains why an account is throttled, and which errors its client causes.
//
// Limits, pauses and the queues of undelivered receipts are read from the replicated state.
// Sessions and refusal counts are collected from the memory of all nodes. Failed messages are
// counted in this node's journal.
//
//	types.go     defines the report types
//	reporter.go  assembles the report
//	nodes.go     answers queries about this node's sessions and problems
//	messages.go  counts an account's messages in the journal
//	findings.go  describes an account's problems in sentences
//	unbind.go    disconnects an account's sessions on all nodes
package accounts
