// Package tencentsim simulates Tencent Cloud SMS for tests and rehearsals. It checks signatures,
// validates calls, pushes reports and injects faults, but sends no real SMS. A ledger records the
// messages that the real API would have sent.
//
// It follows ../FACTS.md and has not been compared with a live endpoint. The order of its checks
// and the interval between pushes are guesses. ../README.md lists the control endpoints.
//
//	server.go   the configuration, the Server and its control endpoints
//	gateway.go  signatures and call rates
//	send.go     SendSms and the ledger
//	lists.go    queries, queues, templates and signatures
//	push.go     callbacks with reports and replies
//	faults.go   injected faults
package tencentsim
