// Package tencentsim simulates Tencent Cloud SMS for tests and trial runs. It checks request
// signatures, validates calls, pushes delivery reports and injects faults, but sends no real
// SMS. A list called the ledger records the messages that the real API would have sent.
//
// The simulator is based on ../FACTS.md and has not been compared with the real API. The order
// of its checks and the interval between pushes are guesses. The endpoints that control the
// simulator are listed in ../README.md.
//
//	server.go   the configuration, the Server and its control endpoints
//	gateway.go  request signatures and rate limits
//	send.go     SendSms and the ledger
//	lists.go    queries, queues, templates and SMS signatures
//	push.go     callbacks with reports and replies
//	faults.go   injected faults
package tencentsim
