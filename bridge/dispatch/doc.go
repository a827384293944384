// Package dispatch sends accepted messages: it decides when each due message is sent, by which route, and in which call
// of the SMS API.
//
// Whether a message may be sent at all is decided by package policy. What becomes of a message after its call is found
// out by package outcome.
//
// Package bridge starts a [Dispatcher] on each node. The cluster's leader calls [Dispatcher.Lead], so only one node
// sends. Operators call Pause, Resume and Routes.
//
// # How a message is sent
//
// A due message is in the store. The leader works in rounds, and a round takes these steps:
//
//	leadership.go    starts a round when something has changed, with as many calls as may start now
//	cpu_limit.go     allows fewer calls while the processors are busy: accepting goes first
//	plan.go          plans the round: a draft has its calls, and the messages that end without being sent
//	probe.go         plans one call for each half-open route, to find out whether it works again
//	fair_share.go    divides the calls among urgent and other messages (lanes), and among accounts
//	backlog.go       reads an account's due messages, but not again and again those whose routes have no room
//	choose_route.go  chooses a healthy route with room, by priority and weight
//	call.go          puts messages with the same template into one call
//	reference.go     sends one message ahead of a large batch, so that a refusal of the batch is resolved quickly
//	commit.go        commits Begin, in which the store checks the limits of routes and phones
//	send.go          makes the call, in a goroutine of its own
//	feedback.go      learns from the answer: circuit.go opens or closes, rate.go slows the route down
//	refusal.go       decides whether refusals are about some messages or about the whole account
//	one_by_one.go    splits refused batches, and stops batches on a route whose keys may not send them
//	failover.go      decides when a message that was not sent is sent again, and whether by another route at once
//	limits.go        ends messages that a limit outlasts, and keeps refused promotions for the morning
//	record.go        commits Finish with the outcomes
//	late_outcome.go  withdraws the attempts of a Begin without a result, and commits outcomes that found no leader
//
// route_state.go holds what the leader knows of the routes. expire.go ends messages that expire while they wait.
// original.go and segments.go prepare the text for routes that send texts, and the number of segments that are billed.
// route_status.go and metrics.go report to operators.
//
// # Promises
//
//   - No call is made before its Begin is committed, nor long after. So the next leader knows each call that may have
//     been made, and sends no such message again before it has asked the API about it.
//   - A message whose call surely did not happen is sent again until it expires. A node that has lost leadership
//     reports such calls to the next leader.
//   - A route that is slow, full or down does not delay messages that can use another one.
//   - Refusals of other messages do not hold a message back, unless the route has rest_at_once.
//   - A backlog of one account or lane does not stop the others: accounts take turns, and each lower lane gets at least
//     an eighth of the calls.
//
// A crash before Begin is committed leaves the message as it was. A crash between Begin and Finish leaves an attempt
// without an outcome. It becomes uncertain, and package outcome finds out what became of it.
//
// # How long things last
//
//   - A call starts at most 1 s after its Begin was committed. It ends by the route's timeout. If no outcome is recorded
//     10 s after that, the attempt is uncertain.
//   - Pauses between attempts grow from 1 s to 1 minute.
//   - 5 failures in a row open a route's circuit: for 5 s, then twice as long each time, up to 1 minute. 2 successful
//     probes in a row close it. If refusals opened it, 1 accepted call closes it.
//   - Circuits, rates and backlogs are in the leader's memory. A new leader starts without them.
//
// # A new kind of route
//
// This package sends by any [provider.Sender]. For a new SMS provider, write:
//
//  1. A client that implements provider.Sender, in a package beside bridge/aliyun and bridge/upstream. Its answers must
//     distinguish "surely not sent" from "unknown": that is the difference between one SMS and two. If the provider
//     cannot be asked about earlier calls, Find and Sent return provider.ErrCannotAsk.
//  2. The kind, its keys and the source of its credentials in package configs. route_smpp.go, route_check.go and
//     node_check.go show how for the kind smpp.
//  3. The choice of the client in cmd/smppbridged/senders.go: setRoutes gives each client its routes, and senders.of
//     finds the client of a route.
//  4. If the provider takes texts and not templates: policy.Route.TakesTexts. Each call then has one message, with its
//     text in provider.Recipient.Original.
//
// Delivery reports do not come through this package. The client passes them to a provider.Reporter, and answers that
// come late to a provider.Settler. The Bridge is both.
package dispatch
