// Package sendlist sends one message for each line of a CSV file or workbook, through the HTTP
// API.
//
// Two mechanisms prevent duplicate SMS. First, a progress file records each request before it
// starts, and its result afterwards. Second, each request has an idempotency key, its ref. A
// request without a result is repeated with the same ref, but only while the node still
// remembers that ref.
//
//	list.go      Open reads the file and decides which lines to send
//	content.go   builds each line's message and queries its text and price
//	progress.go  the progress file
//	send.go      requests and retries
//	report.go    the preview, the summary and the file of failures
package sendlist
