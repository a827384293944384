// Package httpapi lets applications send, query and cancel messages over HTTP. The accounts,
// limits and guarantees are the same as for SMPP. bridge.NewHTTPHandler returns the handler.
//
//	types.go     defines the requests and answers
//	handler.go   routes, reads and authenticates a request
//	body.go      refuses irregular JSON and forms
//	fields.go    checks the fields of a send request
//	send.go      submits the messages and builds the answer
//	dialect.go   serves the send URLs of other gateways
//	messages.go  answers GET and DELETE
//	refs.go      does the same for a ref
//	refusals.go  records the requests that are refused before the acceptor
//	answer.go    writes an answer with its HTTP status and headers
//	openapi.go   embeds the OpenAPI document
package httpapi
