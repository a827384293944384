// Package accept answers submit_sm: it accepts each message, or refuses it with a command_status. data_sm and
// submit_multi go the same way.
//
// Which messages are accepted is decided by package policy. This package commits them to the replicated state, many with
// one command, and responds when that is done. Package dispatch sends them.
//
// Package bridge starts an [Acceptor] on each node, and passes the requests of sessions to its SubmitSM and SubmitMulti.
// The SMPP server asks it for Congestion.
//
// # How a submit_sm is answered
//
//	acceptor.go    asks the policy, and refuses at once what it does not allow
//	submission.go  holds the message, its session and its request until the answer
//	queue.go       bounds the memory of all submissions: while it is full, sessions are not read
//	fair_queue.go  chooses the next group, in turn from all sessions
//	batcher.go     commits the group with one Accept command
//	answer.go      writes its responses
//	ack.go         for accounts with ack: submitted, waits for the API's answer before it responds
//
// multi.go is the part that is special to submit_multi: each destination becomes a message of its own. metrics.go counts
// the answers. parts.go reports refused parts of long texts to the store.
//
// # Promises
//
//   - ESME_ROK is sent only after the message is committed. From then on no crash can lose it.
//   - An error is sent only if no SMS will be sent for the message. If the outcome of the commit stays unknown, there is
//     no answer, and the session is closed.
//   - If the policy changes before the commit, the message is decided again. No message is accepted by an old policy.
//   - A session that floods the node does not delay the others: sessions take turns.
//
// A crash before the commit leaves nothing. After the commit the message is sent, although its ESME may have got no
// answer.
//
// # How long things last
//
//   - A submission waits up to 8 s for its commit (state.AcceptTimeout). Then it is refused, or its session is closed.
//   - With ack: submitted, the response also waits for the API's answer, until the account's ack_within after the submit.
//   - On a follower, the response to a duplicate waits up to 2 s until the node has applied the first message.
//   - A small group waits up to 2 ms for more submissions while another group is in flight. At most two are.
//   - Submissions are in memory only, 64 MiB by default.
package accept
