package provider

import (
	"cmp"
	"context"
	"errors"
	"time"

	"smppbridge/store"
)

// A Call is one request to an SMS API. It sends one message, or several that share everything
// except phone, signature and parameters.
type Call struct {
	OutID      string
	Route      string
	Recipients []Recipient
	// Template is the TemplateCode.
	Template string
	// Before is the time by which the call must have started. A sender that cannot start it by then
	// answers OutcomeRetry without calling, because another attempt may have replaced this one.
	Before time.Time // carries a monotonic reading
}

// A Recipient is one message of a Call.
type Recipient struct {
	Phone    string
	SignName string
	Params   string // TemplateParam: a JSON object with string values
	// Original is set if the route sends texts instead of templates. Such a call has one recipient.
	Original *Original
}

// An Original is a message as its ESME submitted it.
type Original struct {
	Text       string // the whole text, in UTF-8; not for logs
	DataCoding uint8  // as submitted; Text is decoded already

	International string // the phone with its country code, which Phone lacks for mainland China
	Source        store.Address
	ServiceType   string
	ProtocolID    uint8
	Priority      uint8
	Expires       time.Time // not worth delivering later; zero = no limit
}

// An Answer says how a call ended. Every call has one: it holds what the API said, or says that the
// outcome is unknown.
type Answer struct {
	Kind   store.OutcomeKind
	BizID  string        // OutcomeAccepted
	Code   string        // what the API or the transport said, from a closed set: a label and a log key, never free text
	Ending store.Ending  // OutcomeRejected
	Said   string        // OutcomeRejected: the API's code where Code has another word for it; "" = Code
	Err    string        // OutcomeRejected, and OutcomeRetry that ran out of validity: the receipt's err, 3 characters
	After  time.Duration // OutcomeRetry: not before this; 0 = back off as usual
	// Account is true when the answer blames the account (arrears, keys, permission). It may still
	// hold for this message only. The message is retried, if possible by another account.
	Account bool
	// LimitEnding is set with OutcomeRetry if a limit refuses the message until After has passed. A
	// message that expires before then ends at once, with this ending.
	LimitEnding store.Ending
	// BatchDenied is true, with Account, when a call for several recipients lacked a permission.
	// Calls for one recipient may still be allowed.
	BatchDenied bool
	// Throttled is true when the account's calls per second are used up. The route then slows down.
	Throttled bool
	// Outage is true when the route may be down: no connection, no answer, a 5xx, or an answer that
	// cannot be read.
	Outage bool
	// Declined is true, with Outage and OutcomeRetry, when the provider has read the message and
	// answered with a fault of its own. The fault may hold for this message only.
	Declined bool
	// Whole is true when the answer holds for all recipients of the call. It is false when it may
	// be about one recipient that the API does not name: after such an answer to a call for several
	// recipients, the outcome of each is unknown, whatever the Kind. An answer to a call for one
	// recipient always holds for it.
	Whole bool
	// Cause is for our log only. It contains no text, number or key.
	Cause error
}

// StoredCode returns the code that is stored with a rejected message. The ESME may see it.
func (a *Answer) StoredCode() string {
	if a.Kind != store.OutcomeRejected {
		return ""
	}
	return cmp.Or(a.Said, a.Code)
}

// ErrCannotAsk is returned by Find and Sent for routes that cannot say what became of an earlier
// call. A message whose outcome stays uncertain there is reported as unknown and not sent again,
// whatever its class says.
var ErrCannotAsk = errors.New("the route cannot be asked about earlier calls")

// A Sender calls an SMS API. *aliyun.Client implements it, and so does *upstream.Client for other
// message centres. Its methods are called from many goroutines.
type Sender interface {
	// Send makes the call and returns how it ended. It returns only when it knows the outcome or
	// has given up. If ctx ends while the request is being written, the answer is uncertain.
	Send(ctx context.Context, c Call) Answer
	// Find asks whether the API executed the call with this OutID for this phone. The call was
	// begun at begun, which is zero if that time is not known.
	Find(ctx context.Context, route, outID, phone string, begun time.Time) (Found, error)
	// Sent lists all messages that the route's account sent to a phone between two times, whoever
	// made the calls. A zero from sets no limit, and a zero to means now. The list may include
	// messages sent a little earlier or later.
	Sent(ctx context.Context, route, phone string, from, to time.Time) ([]SentSMS, error)
}

// A Settler takes answers that arrive after Send has returned. *Bridge implements it.
type Settler interface {
	// Settle records the answer to a call that Send had reported as uncertain. After an error it
	// may not be recorded.
	Settle(ctx context.Context, outID string, a Answer) error
}

// Found says what the API knows about an earlier call.
type Found struct {
	Known  bool         // the API has it
	Final  bool         // its outcome will not change any further
	Ending store.Ending // the outcome, if Final
	Err    string
	Code   string // the API's own code, such as DELIVERED or MK:0001; printable ASCII, 64 octets at most
	DoneAt time.Time
}

// A SentSMS is an SMS in the API's list of sent messages.
type SentSMS struct {
	OutID    string
	Template string
	Content  string // with its signature; not for logs
	Found    Found
}
