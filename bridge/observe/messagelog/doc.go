// Package messagelog writes one JSON line for each message that reaches a final state.
//
// The leader's store passes the messages to a [Log] after each commit. The Log only queues them.
// A separate goroutine writes the lines, so a slow or full disk delays no message. The lines go
// to a file of their own, so they cannot displace errors from the node's log.
//
//	log.go   sampling, the queue and its metrics
//	line.go  the fields of a line
//	file.go  appends to the file and rotates it
package messagelog
