// Package webhook posts receipts and incoming messages to the URL of their account, in the format
// of Standard Webhooks 1.0. Each receipt or message is one event. Only the cluster's leader posts.
//
// Events wait in their account's outbox, a stored queue. Package delivery sends the contents of
// outboxes over SMPP, but skips the accounts that have a webhook.
//
//	poster.go   starts and wakes one worker for each account
//	worker.go   limits the concurrent POSTs, and removes acknowledged events from the outbox
//	window.go   adapts that limit to the receiver's answer time
//	queue.go    chooses the next event, and schedules retries
//	turns.go    keeps a phone's replies in order
//	event.go    builds the id and the body of an event
//	post.go     signs and sends one request, and classifies its result
//	metrics.go  counts POSTs, and reports waiting events
//
// Only the outbox is persistent. An event stays there until the receiver has answered with 2xx, or
// until package delivery drops it as expired. So a new leader loses nothing, but can repeat events.
//
// A URL can contain a secret, and the errors of net/http repeat the URL. So these errors are
// replaced by fixed phrases.
package webhook
