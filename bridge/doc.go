// Package bridge accepts messages from ESMEs, sends them through an SMS API, and returns their receipts.
//
// It joins the packages below it, and has the operations on messages that were accepted before: query_sm, cancel_sm and
// replace_sm of ESMEs, and the commands of operators.
//
// # The way of a message
//
//	session   an ESME binds; the bind is recorded for all nodes
//	accept    a submit_sm is read, decided and committed; then submit_sm_resp is written
//	policy    decides whether the message may go, and what it becomes: MaySubmit at submit_sm, MaySend when it is due
//	dispatch  the leader takes due messages, commits an attempt, calls the SMS API, and commits its answer
//	outcome   a delivery report ends the message; without one the API is asked
//	delivery  its receipt leaves the outbox as a deliver_sm to a receiver of the account
//
// Three packages serve the others: state has this node's store, cluster and clocks, provider is the contract with the
// SMS API's client, and catalog knows which templates and signatures the Alibaba Cloud accounts have. Package template
// matches texts; aliyun and upstream are the two clients.
//
// # Files of this package
//
//	bridge.go       the parts of a Bridge, and how they are made and run
//	backend.go      methods that pass a call on to the package that does the work
//	operations.go   query_sm, cancel_sm and replace_sm: workers.go runs them, lookup.go finds their messages
//	where.go        operators ask for one message; uncertain.go lists those that may or may not have been sent
//	where_waits.go  why a message is not sent yet
//	overdue.go      the metric of the oldest due message; results_metrics.go counts how messages end
//	cancel_many.go  operators cancel all waiting messages of an account, a template, a route or a class
//	pauses.go       operators pause an account, a template or a route; optouts.go changes lists of opt-outs
//	uptime.go       tells the spool how long the cluster has run
//	released.go     names that have moved to other packages, and still work here
//
// policy_handover.go gives leadership to another node if this one cannot use the policy.
//
// # Several nodes
//
// Each node accepts and delivers; the leader alone sends. A proposal is committed by the leader before this node's
// store has applied it, and other nodes' proposals are applied here late. So code that answers a question from the
// store calls [state.Node.CatchUp] first. Code that reads the store to propose something need not: commands name
// revisions, attempts and policy versions, and applying them decides.
//
// A node that is cut off keeps its sessions. It refuses a submit_sm that surely was not accepted, closes the session if
// that is not known, answers query_sm with ESME_RSYSERR, and delivers nothing. When it is back, it asks for the bind
// records of its sessions again, which the leader may have given away.
//
// A node that loses leadership begins no calls. Calls under way end by their own timeouts, and the next leader commits
// their outcomes. The node also tells the next leader which attempts it has begun without making their calls.
//
// # What a crash leaves
//
//   - Before an Accept is committed: nothing. The ESME got no answer.
//   - After that, before the submit_sm_resp: the message is sent, and the ESME does not know of it.
//   - Between Begin and Finish: an attempt that the next leader makes uncertain, and resolves.
//   - While a submit_sm_resp waits for the API (ack: submitted): no answer. The message goes on. If it fails before its
//     AnswerBy it has no receipt, which would name an id that the ESME never got.
//   - Between the report and the removal of the receipt from the outbox: a receipt that may be delivered again.
//
// Every call out of the process can fail, and can fail after it happened. An Accept is repeated with its token until
// its outcome is known. All other commands name a revision or an attempt, so that repeating them does nothing. A call
// of the API whose answer is lost is uncertain.
//
// # Privacy
//
// Texts, whole numbers, passwords and keys are in no log line, metric or error. An error about a text names an offset
// or a template's code.
package bridge
