// Package upstream sends messages through other message centres (SMSCs). It binds to them as an
// SMPP 3.4 ESME, and receives their delivery receipts and incoming messages.
//
// A message passes through these files:
//
//   - client.go has the Client. Send submits a message, SetRoutes replaces the routes, and Run
//     keeps them bound.
//   - route.go rebinds a route, bind.go performs one bind, and login.go reads the system_id and
//     password.
//   - submit.go builds and sends the submit_sm. cut.go puts the text into them, and parts.go
//     submits the parts of a concatenated message.
//   - exchange.go matches requests and responses, including late responses. link.go manages the
//     connection, and keepalive.go detects a dead one.
//   - outcome.go maps each command_status to an outcome.
//   - deliver.go commits and then answers each deliver_sm. receipt.go parses receipts.
//   - incoming.go decodes incoming messages and their parts.
//
// # Outcomes
//
// A query_sm needs the message_id from the submit_sm_resp, so an unanswered submit_sm cannot be
// queried. The bridge waits for a late response or a receipt. If neither arrives, it reports
// the message's state as unknown. It never sends that message again, even if the policy allows
// resending.
//
// If a PDU is not written completely, the connection is closed. The centre never gets the rest of
// the PDU, so the message was definitely not sent. Any status other than ESME_ROK also means that
// the message was not sent.
//
// Each part of a long message is sent after the previous part was accepted. If the first part is
// rejected, nothing was sent and a retry is safe. A throttled later part is repeated after a
// second, until the message's deadline. Any other rejection of a later part fails the message,
// because sent parts cannot be recalled. Only the last part requests a receipt. The bridge
// therefore never has to combine receipts, even after a leader change.
//
// If a part times out, the call ends as uncertain. A late response resumes the message on the same
// link, unless the message has ended or expired. An unbind does not wait for a resumed message.
//
// # Only the leader binds
//
// Only the leader sends, so only the leader binds. When its leadership ends, it waits for
// outstanding submit_sm_resp PDUs before it unbinds. Otherwise the outcome of those submits
// would be unknown. Receipts wait at the centre until the next leader has bound. A receipt is
// committed to the store before it is answered. If the commit fails, the response is
// ESME_RX_T_APPN and the centre resends the receipt.
//
// The bridge identifies a message by the route's provider account and the centre's message_id.
// The message_id alone is not enough, because different centres may use the same IDs. The
// route's name is not used, because a receipt can arrive on any route with the same system_id.
//
// # Why not go-smpp's Transceiver
//
// This package uses package smpp, because go-smpp's Transceiver is not safe for this task:
//
//   - Its Submit returns the same error whether the connection was lost before or after the write.
//     A retry could duplicate an SMS.
//   - It matches PDUs by sequence_number alone, so it can mistake a receipt for a response.
//   - It answers every deliver_sm with ESME_ROK, and its deliver_sm handler delays responses.
//   - It dials, binds and writes without a timeout, while it holds a lock that Close needs.
//   - It has a data race on reconnect.
//   - Its codec accepts truncated PDUs and cannot read PDUs over 4,096 octets.
//
// # Privacy
//
// The logs, metrics and errors of this package contain no texts, phone numbers or passwords.
package upstream
