// Package smpptrace records the PDUs of one account or phone number for a limited time. It
// writes a pcap file for Wireshark, and one log line per PDU.
//
// A [Recorder] runs one [Trace] at a time and keeps the recent files. A Trace implements
// [smpp.Tracer]. Read the source in this order:
//
//	recorder.go   starts and stops traces
//	trace.go      receives PDUs from sessions and runs the writer goroutine
//	queue.go      buffers PDUs between the sessions and the writer
//	filter.go     selects PDUs
//	number.go     compares phone numbers in different formats
//	layout.go     locates the fields of a body
//	mask.go       overwrites private fields
//	pcap.go       wraps PDUs in synthetic TCP segments
//	log.go        logs the headers of PDUs
//	folder.go     creates and removes the files
//
// # Cost
//
// Without a trace, the only cost is one atomic load per PDU. With a trace, the session applies
// the filter and copies the PDU into a queue. The trace's goroutine then masks and writes the
// PDU. If the queue is full, PDUs are dropped and counted. So a slow disk or a slow log never
// delays a session.
//
// # Privacy
//
// Passwords are always overwritten. By default, a trace is masked: texts and parts of phone
// numbers are overwritten too. Masking does not change the length of a field. If a PDU is
// malformed, its private fields cannot be located, so a masked trace keeps only its header. Log
// lines never contain PDU bodies.
package smpptrace
