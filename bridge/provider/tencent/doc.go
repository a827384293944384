// Package tencent is the client for Tencent Cloud SMS, API version 2021-01-11. README.md
// explains lost answers and the simulator, and FACTS.md describes the API.
//
// The API has no idempotency token, so repeating a request can send a duplicate SMS. Queries do
// not help, because they cannot prove that an SMS was not sent. The client therefore allows a
// retry only if the error shows that nothing was sent.
//
//	client.go    the Client, its routes and its metrics
//	key.go       the key file
//	call.go      signed requests and their responses
//	send.go      SendSms
//	codes.go     the error codes and their handling
//	report.go    conversion of delivery reports and replies
//	callback.go  reports and replies that Tencent pushes
//	pull.go      reports and replies from Tencent's queues
//	query.go     the query for one message's report
//	catalog.go   the lists of templates and SMS signatures (sender names)
package tencent
