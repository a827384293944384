// Package audit keeps the audit log, which records the changes that users make through a node's
// admin HTTP port. README.md describes the log's entries.
//
// The entries are part of the replicated state (store.Audit). So a new node receives them in
// its Raft snapshot. They are kept even if the journal (the message history) is disabled.
//
//	log.go       commits entries, and queues them while commits fail
//	handler.go   decides which requests get an entry, and which must wait for its commit
//	request.go   describes a request by the fields of its type, without private data
//	list.go      reads pages of entries
//	history.go   caches the entries about pauses and cancellations
//	cancels.go   finds the operator who cancelled a message
//	pauses.go    derives the periods of pauses from the entries
package audit
