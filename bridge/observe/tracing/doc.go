// Package tracing exports OpenTelemetry traces of sampled messages.
//
// The sampling decision and the trace ids are computed from the cluster id and the message
// number. So all nodes get the same values without communication. If a client sends its own
// trace context, that context is replicated in Message.Echo.
//
// The node that accepts a message exports the submit and commit spans. All nodes see the later
// events, such as API calls and receipts, but only the leader exports their spans.
//
//	span                                   from                        to
//	submit_sm ACCOUNT, POST /api/sms/send  the request's arrival       the end of the commit
//	commit                                 the proposal                its result
//	SendSms ROUTE, for each attempt        the recorded attempt        the recorded answer
//	SmsReport ROUTE                        the answer                  the final state
//	end, if no provider accepted           the last answer, or submit  the final state
//	deliver_sm ACCOUNT, also for webhooks  the final state             the client's acknowledgement
//
// The first span is the parent of the others.
//
// Each part of a long message is sampled separately, and the API call appears under the first
// traced part. Spans are lost without being counted in a crash, at a change of leader, and when the
// node has forgotten a message's trace context (see Tracer.remember).
//
//	tracer.go  sampling and ids
//	parent.go  a client's trace context and its rate limit
//	submit.go  the spans of a submit
//	steps.go   the spans of API calls, reports and receipts
//	span.go    the JSON encoding of OTLP
//	export.go  the queue and the HTTP client
package tracing
