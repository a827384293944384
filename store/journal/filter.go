package journal

import (
	"errors"
	"time"
)

// ErrBadQuery means that a filter, page or column is invalid.
var ErrBadQuery = errors.New("invalid query")

// DefaultPeriod is the length of the searched period if Filter.Since is zero. The period ends
// at Filter.Before, or at the current time if Before is zero too.
const DefaultPeriod = 7 * 24 * time.Hour

// StateOpen is a value of Filter.State. It selects both StateWaiting and StateSent.
const StateOpen = "open"

// A Filter selects the messages that match all its fields. An empty field matches every message.
type Filter struct {
	Account  string `json:"account,omitempty"`
	Template string `json:"template,omitempty"`
	Route    string `json:"route,omitempty"` // the route that was used
	Class    string `json:"class,omitempty"`
	Sign     string `json:"sign,omitempty"`
	State    string `json:"state,omitempty"` // waiting, sent, delivered, failed, unknown, or open (waiting or sent)
	Err      string `json:"err,omitempty"`   // the err field of the receipt
	Code     string `json:"code,omitempty"`  // the provider's code for the final state
	Phone    string `json:"phone,omitempty"` // in any common format, or masked like 138****8000
	ID       string `json:"id,omitempty"`    // an SMPP message_id, or the BizId, OutId or RequestId of an API call

	SamePhone string `json:"same_phone,omitempty"` // a message_id; selects all messages to the phone of that message
	Slower    string `json:"slower,omitempty"`     // a duration such as 30s; selects messages whose delivery took longer than that
	Receipt   string `json:"receipt,omitempty"`    // waiting, delivered, refused or expired

	// FirstTries excludes retried messages. It also excludes the second SMS that is sent when a
	// one-time code gets no delivery report.
	FirstTries bool `json:"-"`

	// If ExactID is true, a search for an ambiguous ID returns an error. An ID is ambiguous if
	// it was issued to several accounts. An ID that needs a conversion to match, for example
	// from decimal to hexadecimal, also counts as ambiguous.
	ExactID bool `json:"-"`

	// A message matches if Since <= its time of acceptance < Before. If Since is zero, a search
	// for a message_id covers all days, and other searches cover DefaultPeriod.
	Since  time.Time `json:"since,omitzero"`
	Before time.Time `json:"before,omitzero"` // the zero time means no limit
}

// The default and maximum number of messages in a page.
const (
	DefaultLimit = 100
	MaxLimit     = 10000
)

// A Query asks Journal.Find for one page of messages, newest first.
type Query struct {
	Filter
	After    string `json:"after,omitempty"`    // Page.Next from the previous page
	Limit    int    `json:"limit,omitempty"`    // page size, up to MaxLimit; 0 means DefaultLimit
	Unmasked bool   `json:"unmasked,omitempty"` // if true, full phone numbers and texts are returned, and the query is logged
	Steps    bool   `json:"steps,omitempty"`    // if true, each message includes its events (Record.Steps)
	Remote   string `json:"-"`                  // identifies the caller in the log
}

// A CountQuery asks Journal.Count for the totals of the messages that match Filter.
type CountQuery struct {
	Filter
	// By lists the columns to group by: account, template, sign, class, route, err, code, state,
	// carrier, within, reason, minute, hour, day or month. Without columns, all messages form one group.
	By []string `json:"by,omitempty"`
}
