package store

import (
	"fmt"
	"strconv"
	"time"
)

// A Number identifies an accepted message. Numbers ascend in the order of acceptance and are
// never reused. The message_id that an ESME sees is derived from the number.
type Number uint64

// String formats n as the default message_id, in lower-case hexadecimal padded to 10 digits.
// Many clients parse at most 10 characters.
func (n Number) String() string { return zeroPadded(uint64(n), 16, 10) }

// ParseNumber parses the output of Number.String.
func ParseNumber(s string) (Number, error) {
	n, err := strconv.ParseUint(s, 16, 64)
	if err != nil {
		return 0, fmt.Errorf("message number %q: %w", s, strconv.ErrSyntax)
	}
	return Number(n), nil
}

// An Address is a source or destination exactly as it was submitted.
type Address struct {
	TON, NPI uint8
	Addr     string
}

// Origin identifies the session that submitted a message, so that the receipt can wait until
// the submit_sm_resp is written. The receipt stops waiting when the session ends or the node
// restarts.
type Origin struct {
	Node        string // node id
	Incarnation uint64 // the node's incarnation; see NodeUp
	Session     uint64 // session id within the incarnation
	Mark        uint64 // position of the submit in the session; used to check whether its response was written
}

// Wants selects the final states that produce a receipt.
type Wants uint8

// The bits of Wants.
const (
	WantsSuccess Wants = 1 << iota // a receipt when the message was delivered
	WantsFailure                   // a receipt for every other final state
)

// A Segment is the position of a part in a concatenated message. The zero Segment means that
// the message is not a part.
type Segment struct {
	Ref   uint16 // reference number, the same in all parts
	Total uint8  // number of parts, 2 or more
	Seq   uint8  // 1 to Total
}

// A Message is an accepted message. While it is open, only Replace and Rewind change it. When
// it becomes final, Code is set, and Text and Params are erased unless KeepText is set.
type Message struct {
	Account string
	Origin  Origin

	Source, Dest       Address // as submitted
	ServiceType        string
	ESMClass           uint8
	ProtocolID         uint8
	Priority           uint8
	DataCoding         uint8
	RegisteredDelivery uint8

	Phone        string // normalised phone number; the key for reports and per-phone limits
	Class        string // message class in the policy, e.g. "otp"
	SignName     string // empty for a joined message, because the leader selects its template later
	TemplateCode string
	Params       string // TemplateParam
	Text         string // UTF-8; parts and joined messages hold the bytes as submitted

	Wants         Wants
	Urgent        bool // sent before all other messages
	Preferred     bool // sent after urgent messages, before all others
	OneReceipt    bool // for parts: if any part requests a receipt, only the last part gets one
	Grouped       bool // belongs to the same submit_multi as the previous message in the Accept
	Shape         Shape
	KeepText      bool // do not erase Text and Params when final
	PolicyVersion uint64
	SendAt        int64 // earliest send time in Unix ms; 0 = at once
	Expires       int64 // deadline for sending in Unix ms; 0 = none
	AnswerBy      int64 // the submit_sm_resp waits for the first attempt until this time, in Unix ms; 0 = no wait. See Status.Refused

	// Digest identifies duplicates within an account. Zero disables the check. A submit is a
	// duplicate if a message with the same Digest was accepted within the last DedupeFor ms.
	// The duplicate is not stored, and gets the number of the original.
	//
	// This period ends early if the original is replaced or has certainly failed. A message has
	// certainly failed if Status.Refused is set, or if its Ending is neither EndDelivered nor
	// EndUnknown.
	Digest    [16]byte
	DedupeFor int64

	// Resends is the final message that this message is a copy of, or 0. Only one copy is
	// accepted. Further copies are duplicates of the original. It needs AgainVersion.
	Resends Number

	// AvoidCompany is set for a second SMS (see SecondWay). It names the provider of the first SMS.
	AvoidCompany string

	Echo string // encoded optional parameters (TLVs) to copy into the receipt

	Segment Segment  // set for a part
	Parts   []Number // the parts of a joined message, in order of Seq

	// PartsTimeout is the maximum time to wait for the next part of a long message, in ms. It
	// requires cluster version PartsVersion. If it is 0, the part is added to the newest
	// incomplete long message with the same reference number. That message waits until Expires,
	// or for 24 hours if Expires is 0.
	PartsTimeout int64
	// RefusedPart is the PartDigest of a part that the node has already refused, or zero. It
	// requires a PartsTimeout. Accept does not store such a part. It only reserves the part's
	// position in the long message, so that a different part cannot fill it. The caller should
	// ignore the AcceptItem.
	RefusedPart uint64

	// Code is the provider's code for the final state, such as DELIVERED or MK:0001. Accept and
	// Replace ignore it.
	Code string
}

// A State is a stage in the life of a message. The package documentation shows the transitions.
type State uint8

// The states. The values are stored, so never reuse one.
const (
	StateAccepted  State = 1 // waits for its first attempt
	StateSending   State = 2 // an attempt was begun; its outcome is not recorded yet
	StateSent      State = 3 // accepted by the provider; waits for its delivery report
	StateRetry     State = 4 // certainly not sent; waits for the next attempt
	StateUncertain State = 5 // an attempt may or may not have sent it
	StateFinal     State = 6
	StatePart      State = 7 // a part that waits for the other parts of its long message
	StateJoined    State = 8 // a part whose joined message is not final yet
)

// String returns the name of the state for metrics and operator output.
func (s State) String() string {
	switch s {
	case StateAccepted:
		return "accepted"
	case StateSending:
		return "sending"
	case StateSent:
		return "sent"
	case StateRetry:
		return "retry"
	case StateUncertain:
		return "uncertain"
	case StateFinal:
		return "final"
	case StatePart:
		return "part"
	case StateJoined:
		return "joined"
	}
	return "state " + strconv.Itoa(int(s))
}

// An Ending is the final state of a message. It uses the values of message_state (SMPP 3.4,
// 5.2.28). 0 means not final.
type Ending uint8

// The endings that Apply distinguishes. Other values are stored unchanged.
const (
	EndDelivered     Ending = 2
	EndExpired       Ending = 3
	EndDeleted       Ending = 4 // cancel_sm
	EndUndeliverable Ending = 5
	EndUnknown       Ending = 7
	EndRejected      Ending = 8
)

// An AttemptID identifies an API call. It is part of the OutId that is sent with the call.
type AttemptID uint64

// A Status is the small record that tracks the progress of a message.
type Status struct {
	State    State
	Revision uint32    // incremented by every change; commands contain the expected revision
	Attempt  AttemptID // the latest attempt; 0 = none yet
	Tries    uint8     // number of attempts so far
	Ending   Ending
	Err      string // the err field of the receipt, up to 8 bytes; set in StateFinal and StateRetry
	Counted  bool   // the message counts against its account's limit on open messages
	Action   Action // the action that is due at DueAt; 0 = none
	Whole    Number // the joined message, for a part in StateJoined
	Receipt  uint64 // outbox Seq of the receipt, kept after delivery; 0 = no receipt
	// Refused means that the submit_sm_resp carries the error, and there is no receipt. It is
	// set if a Finish or Close ends a message before Message.AnswerBy and the message was
	// certainly never sent. So closing a message in StateUncertain does not set Refused.
	Refused bool

	// Held is set if a Recover or Hold command made the message uncertain. The message may have
	// been sent by a call whose record was lost (Store.LostOutID).
	Held bool

	// Alone is set if a call with several messages failed, possibly because of another message.
	// Retries send this message in a call of its own.
	Alone bool

	// Booked is set if DayCount.Sent includes the last attempt.
	Booked bool

	// Resent is set if a copy of the message was accepted. See Message.Resends.
	Resent bool

	// NoSecond is set if the second SMS of this message was cancelled. See SecondWay.Cancel.
	NoSecond bool
	// Decisive is set for the SMS of a pair whose final state is the client's result.
	Decisive bool
	// Partner is the other SMS of a pair (see SecondWay), or 0. The first SMS has the lower number.
	Partner Number

	AcceptedAt int64 // Unix ms, like all times here
	ChangedAt  int64
	DueAt      int64
	DoneAt     int64 // when the message became final; taken from the delivery report if there is one
}

// An Action is the task that the leader performs when a message is due.
type Action uint8

// The actions. The values are stored, so never reuse one.
const (
	ActionSend    Action = 1 // StateAccepted, StateRetry: begin an attempt, or end the message if it has expired
	ActionCall    Action = 2 // StateSending: the outcome was not recorded in time; make the attempt uncertain
	ActionResolve Action = 3 // StateUncertain: query the provider, then apply the class's on_uncertain setting
	ActionReport  Action = 4 // StateSent: the report is late; query the provider, or end the message with EndUnknown
	ActionParts   Action = 5 // first received part of an incomplete long message: end all its parts as expired
	ActionUrgent  Action = 6 // like ActionSend, for an urgent message
	ActionPrefer  Action = 7 // like ActionSend, for a preferred message
)

// Sends reports whether the action begins an attempt.
func (a Action) Sends() bool { return a == ActionSend || a == ActionUrgent || a == ActionPrefer }

// An Attempt is one API call for one or more messages.
type Attempt struct {
	ID      AttemptID
	OutID   string
	Route   string
	Begun   int64 // Unix ms
	BizID   string
	Members []Member
}

// A Member is one message of an Attempt.
type Member struct {
	Number Number
	Phone  string
}

// A Receipt is an entry of an account's outbox: a delivery receipt that waits to be delivered, or an incoming
// message.
type Receipt struct {
	Seq     uint64 // position in the outbox; all accounts share one counter
	Account string

	// Incoming marks a message from a phone. Of the following fields, it uses only Text,
	// Source, Dest, ServiceType, AcceptedAt (IncomingItem.At) and QueuedAt. Its Source and Dest
	// are not swapped on delivery.
	Incoming bool
	Text     string // text of an incoming message, in UTF-8

	Number Number // the number in the ESME's message_id; for a submit_multi, the first accepted message
	Shape  Shape  // format of the message_id
	Echo   string // Message.Echo
	Origin Origin

	Source, Dest Address // as submitted; swapped on delivery
	ServiceType  string
	DataCoding   uint8
	ESMClass     uint8

	Ending     Ending
	Err        string
	Code       string // Message.Code
	AcceptedAt int64  // Unix ms; the receipt's submit date
	DoneAt     int64  // Unix ms; the receipt's done date
	QueuedAt   int64  // Unix ms; when it entered the outbox
}

// A Bind is the replicated record of one bound SMPP session.
type Bind struct {
	Node        string
	Incarnation uint64
	Session     uint64
	Account     string
	Receives    bool // receiver or transceiver
	Since       int64
}

// A Policy is one version of the policy document.
type Policy struct {
	Version uint64 // 1 is the first; 0 = none yet
	Doc     []byte // YAML
	Author  string
	At      int64
	Reason  string
	Trial   []byte // set if this version is a trial with one account; the store does not interpret it
}

// FromMillis converts a time in Unix ms, as the store uses it, to a time.Time.
func FromMillis(ms int64) time.Time { return time.UnixMilli(ms) }
