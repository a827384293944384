// Package secondway sends a one-time code a second time, through another provider, if its
// delivery report is late. The account's key second_way sets the delay.
//
// The leader reads the recent attempts from the store and proposes store.SecondWay for the codes
// without a report. The dispatcher sends the second SMS like any other message. The store allows
// only one second SMS per message, and combines both outcomes into one receipt. So this package
// stores nothing: a new leader reads the recent attempts again.
//
//	watcher.go  finds the codes without a report, and commits their second SMS
//	decide.go   decides whether a code gets a second SMS
//	cancel.go   prevents the second SMS of cancelled codes
package secondway
