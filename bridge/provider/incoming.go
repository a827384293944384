package provider

import (
	"context"
	"strings"
	"time"

	"smppbridge/store"
)

// An IncomingReport is a delivery report as the API sent it.
type IncomingReport struct {
	OutID  string
	BizID  string
	Phone  string
	Ending store.Ending // 0: no final state yet, to be ignored
	Err    string       // 3 characters
	Code   string       // what the API calls that: DELIVERED, MK:0001; printable ASCII, 64 octets at most
	DoneAt time.Time

	OtherBizID string `json:",omitempty"` // the second id of a message centre's receipt that has two
}

// A ReportMatcher tells receipts from texts that only look like one. *Bridge implements it.
type ReportMatcher interface {
	// Matches reports whether r has the id of a message to r.Phone. It waits for calls under way until ctx ends.
	Matches(ctx context.Context, r IncomingReport) bool
}

// A Reporter takes delivery reports. *Bridge implements it.
type Reporter interface {
	// Report returns once the reports are committed. After an error they may be missing: the source
	// must deliver them again.
	Report(ctx context.Context, reports []IncomingReport) error
}

// An IncomingMessage is a text that a phone has sent to one of our numbers (mobile originated;
// SmsUp at Alibaba Cloud), as its source delivered it.
type IncomingMessage struct {
	Phone    string    // who sent it, as the source spells it
	DestCode string    // the number that it was sent to, extension included; "" = the source does not say
	SignName string    // of the SMS that it answers, where the source says so
	Text     string    // the whole text; not for logs
	SentAt   time.Time // by the source; zero = it does not say
	ID       string    // the source's own (sequence_id); "" = none

	Part bool `json:",omitempty"` // Text is one part of a long text, so it is no opt-out or opt-in
}

// Limits of incoming messages.
const (
	maxIncomingText  = 16 << 10 // octets; these are at most 255 parts in any alphabet
	maxIncomingPhone = 18       // digits; an SMPP address then has room for a country code
)

// Deliverable reports whether an Inbox can take m: the sender is a number, and the text is not too long.
func (m *IncomingMessage) Deliverable() bool {
	phone := BareNumber(m.Phone)
	return len(m.Text) <= maxIncomingText && phone != "" && len(phone) <= maxIncomingPhone && strings.Trim(phone, "0123456789") == ""
}

// An Inbox takes incoming messages. *Bridge implements it.
type Inbox interface {
	// Incoming returns once the messages are committed, with or without an owner. After an
	// error some may be missing: the source must deliver all of them again. Those that were
	// committed are recognised.
	Incoming(ctx context.Context, messages []IncomingMessage) error
}

// A Sink takes everything that sources deliver: delivery reports and incoming messages. *Bridge
// implements it.
type Sink interface {
	Reporter
	Inbox
}
