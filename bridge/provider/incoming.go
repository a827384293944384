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
	Ending store.Ending // 0 if the state is not final; the report is then ignored
	Err    string       // the err field of the receipt, 3 characters
	Code   string       // the provider's code, such as DELIVERED or MK:0001; at most 64 printable ASCII characters
	DoneAt time.Time

	OtherBizID string `json:",omitempty"` // set if an SMPP receipt contains a second, different message id
}

// A ReportMatcher distinguishes delivery reports from incoming messages that look like reports.
// *Bridge implements it.
type ReportMatcher interface {
	// Matches reports whether r has the id of a message that was sent to r.Phone. A report can
	// arrive before the provider's answer that assigns the id. Matches therefore waits until
	// the running send calls are answered, or until ctx ends.
	Matches(ctx context.Context, r IncomingReport) bool
}

// A Reporter accepts delivery reports. *Bridge implements it.
type Reporter interface {
	// Report returns after the reports are committed. If it returns an error, the source must
	// deliver the reports again.
	Report(ctx context.Context, reports []IncomingReport) error
}

// An IncomingMessage is an unmodified mobile-originated (MO) message. Alibaba Cloud calls it
// SmsUp.
type IncomingMessage struct {
	Phone    string    // the sender's number, in the source's format
	DestCode string    // the destination number with its extension; "" = unknown
	SignName string    // SMS signature (sender name) of the message that this one replies to; "" = unknown
	Text     string    // the whole text; must not be logged
	SentAt   time.Time // send time according to the source; zero = unknown
	ID       string    // the source's id for the message (sequence_id); "" = none

	Part bool `json:",omitempty"` // whether Text is one part of a multipart message; parts are not checked for keywords such as STOP
}

// These limits apply to incoming messages.
const (
	maxIncomingText  = 16 << 10 // in bytes; a text of this size fits into 255 SMS parts in any alphabet
	maxIncomingPhone = 18       // digits; leaves space for a country code in an SMPP address
)

// Deliverable reports whether an Inbox can accept m. The sender must be a phone number, and the
// text must not be too long.
func (m *IncomingMessage) Deliverable() bool {
	phone := BareNumber(m.Phone)
	return len(m.Text) <= maxIncomingText && phone != "" && len(phone) <= maxIncomingPhone && strings.Trim(phone, "0123456789") == ""
}

// An Inbox accepts incoming messages. *Bridge implements it.
type Inbox interface {
	// Incoming returns after the messages are committed, including messages that belong to no
	// account. If it returns an error, the source must deliver all messages again. That is
	// safe, because Incoming detects duplicates.
	Incoming(ctx context.Context, messages []IncomingMessage) error
}

// A Sink accepts delivery reports and incoming messages. *Bridge implements it.
type Sink interface {
	Reporter
	Inbox
}
