// Package outcome determines the results of SMS API calls and gives their messages a final
// state.
//
// A call has one of three results. An accepted call gets a delivery report for each message. A
// failed call needs no further work. An uncertain call has no usable answer, so its SMS may
// have been sent.
//
// Every node passes delivery reports to Report and late API answers to Settle. The leader also
// runs Lead. After committing the API's answers, the leader calls Adopt to match reports that
// arrived before them.
//
// # How a report is processed
//
//	report.go          finds the message of a report by the call's OutId or BizId, and commits the report
//	receipt_id.go      matches a message centre's receipt whose message id has a different format
//	early_report.go    matches reports that were committed before the answer to their call
//
// The store then gives the message its final state, and puts its receipt into the outbox
// (package delivery).
//
// # When no report comes
//
//	poll.go            queries the API about accepted messages whose report is overdue
//	poll_round.go      chooses each second's polls, and shares the budget between urgent and other messages
//	poll_queue.go      starts the polls of a route with a low rate, so that it delays no other route
//	due_scan.go        finds the messages for those polls in the store
//	ask_early.go       queries within the first minute if a route gets no pushed reports
//	resolve.go         queries the API about uncertain calls, and commits the next step of their messages
//	decide.go          decides that step: ask again, wait for a report, send again, or end as unknown
//	answers.go         remembers the answers to those queries, and asks before a second SMS (second_way)
//	no_out_id.go       handles a provider that lists SMS without their OutIds
//	querier.go         supports providers whose queries cannot prove that a call was not executed
//	refused_batch.go   finds out within seconds which messages of a refused batch were not sent
//	reference_call.go  uses an accepted call to check that the API's query results are up to date
//	account_refusal.go detects that a batch was refused because of an account error
//	late_answer.go     records a late answer to an uncertain call
//	after_recovery.go  resolves messages that a lost node may have sent before the cluster was recovered
//	call_time.go       decides whether a call's stored time is reliable, and how old the call is
//	old_state.go       checks at startup whether the state file is an old copy with messages that were already sent
//	query_pool.go      runs queries side by side, and commits each result as soon as it is there
//	query_budget.go    limits how often each route is queried, and skips routes that do not answer
//	route_names.go     records the Alibaba Cloud account of each route, because queries must use the same account
//	reap.go            handles timeouts and purges old messages
//
// outcomes.go defines [Outcomes] and its options. metrics.go counts the results.
//
// # Promises
//
//   - An uncertain message is sent again only under two conditions. The API must answer twice that it
//     does not know the call, and the resend_after time of the message's class must have
//     passed. If the class has "on_uncertain: report", the message is never sent again.
//   - Messages of a refused batch are sent again sooner, but only with evidence that the API
//     did not send them.
//   - No message is sent again if the API lists an SMS without an OutId that may be this message.
//   - If a message may have been sent but cannot be queried, it ends as unknown (err 099). It
//     is not sent again.
//   - A report can arrive before the answer to its call. It is then kept for up to 72 hours,
//     and matched when the answer arrives.
//   - Repeating a report or a query does no harm. Each command includes the attempt or the
//     revision, so an outdated result changes nothing.
//   - After a crash or a leader change, the next leader finds the remaining work in the store.
//
// # Timing
//
// An uncertain call is queried after 5, 15, 45 and 120 seconds, and then every two minutes. A
// missing report is polled after 2 and 10 minutes, and after 1, 6, 24 and 48 hours. After 72
// hours, a message without a result ends as unknown. If the cluster was down for a part of that
// time, the API is queried once more before the message ends. Messages with a final state are
// purged after Options.Retention. Without pushed reports, there are also queries after 10,
// 30 and 60 seconds.
//
// Uncertain urgent messages have a pool of queries of their own, so no list delays them. A slow
// query delays only its own message, or its refused batch. The limit is a pool with 32 slow queries
// at once, or with 8 on a route that has stopped answering.
//
// Polls have a separate pool, with 32 places up to a query_qps of 200 and proportionally more above.
// A route with a lower current rate uses proportionally fewer, but at least 8, plus those of its slow polls.
// Urgent messages are polled first, with half of query_qps, and get more only if no other message
// needs it. Eight failed queries in a row halve a route's rate for a minute, but not below 20.
package outcome
