// Package aliyun sends messages through Alibaba Cloud's SMS API (Dysmsapi, version 2017-05-25)
// and receives its delivery reports. Its errors contain no phone numbers, texts or keys.
//
// These are the main files, in the order in which a message passes through them:
//
//   - client.go makes calls (Client.Send) and replaces routes at run time (Client.SetRoutes).
//   - route.go holds a route's connections and limits its concurrent calls.
//   - request.go builds a SendSms for one recipient, or a SendBatchSms for several.
//   - sdk.go has the SDK sign a request, and call.go sends it with package httpcall.
//   - classify.go reduces the response to a code and an HTTP status.
//   - table.go maps each code to an outcome: accepted, rejected, retry or uncertain. Add new
//     codes there. Operators can also map codes in the policy file (override.go). lookup.go
//     reads the table, and outcome.go builds the Answer.
//   - find.go queries whether a call with an unknown outcome was executed.
//   - sent.go lists the messages to a phone number, and statistics.go reads daily counts.
//   - send_days.go chooses the dates that these queries search, and tolerates wrong clocks.
//   - catalog.go lists an account's templates and SMS signatures (sender names) with their
//     review states. registration.go returns a signature's state at each carrier.
//   - filing.go submits templates and signatures for review, and queries their states.
//     filing_call.go makes these calls.
//   - push.go receives pushed delivery reports, and report.go interprets their codes.
//     push_kinds.go distinguishes reports, incoming messages and review results.
//   - queue.go and queue_read.go read reports and incoming messages from a message queue.
//     queue_client.go calls the message service, and queue_token.go fetches its credentials.
//     queue_replies.go restores the order of the incoming messages that concurrent polls have received.
//   - credentials.go, keyfile.go and chain.go provide AccessKeys. credentials_instance.go and
//     credentials_sts.go fetch a role's credentials, and credentials_temporary.go renews them.
//   - site.go lets package aliyunintl use the Client for Alibaba Cloud's international API.
//   - date.go reads the API's time from Date headers. If the node's clock is wrong, calls are
//     signed with the API's time.
//
// # Outcomes
//
// Dysmsapi has no idempotency key, so retrying an executed call sends a second SMS. A call is
// therefore retried only in these cases:
//
//   - The error proves that no request was written, for example a dial or certificate error.
//   - No connection was established for the call.
//   - The API itself rejected the call with a code.
//
// After a timeout, a lost connection, a 5xx response or an unreadable response, the SMS may or may
// not have been sent. This outcome is called uncertain.
//
// A business error is an error code in an HTTP 200 response. In a batch call, it usually concerns
// one recipient. The API does not say which one, or whether the other messages were sent
// (Answer.Whole).
//
// # The SDK
//
// The official SDK builds and signs every request, also those for STS and the queue's token. It
// opens no connection, and never sees a response.
package aliyun
