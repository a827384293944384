// Package secondway sends a one-time code a second time, through another provider, if its
// delivery report is late. The account setting second_way specifies how long to wait for the
// report.
//
// The leader reads the recent send attempts from the store. For the codes that have no report,
// it commits a store.SecondWay command, which queues the second SMS. The dispatcher sends that
// SMS like any other message. The store combines the outcomes of both SMS into one receipt.
//
// This package does not save its progress, so a new leader reads the recent attempts again.
// That is safe, because the store creates at most one second SMS per message.
//
// The leader first queries the first provider once, because only the report may be lost. An
// uncertain second SMS is never repeated. But a node that starts from an old copy of its data,
// without a recovery, can repeat the second SMS of a code that is still valid.
//
// A code gets no second SMS once its call is 15 minutes old, or if it was accepted before a
// recovery. If one SMS is delivered while the other still waits, the other ends as NOT_NEEDED.
// Counts and the message log omit such an unsent SMS.
//
//	watcher.go  finds the codes without a report, and queues their second SMS
//	decide.go   decides whether a code gets a second SMS
//	cancel.go   prevents the second SMS if the message is cancelled
package secondway
