package provider

import (
	"context"
	"time"
)

// A Query identifies an earlier API call that sent a message to one recipient.
type Query struct {
	Route string
	// BizID is the provider's id for the API call. It is empty if the response was lost.
	BizID         string
	OutID         string
	International string    // the phone number with its country code, without "+"
	Begun         time.Time // start of the API call, or zero for unknown
	// Others lists the bridge's other recent calls to the same phone. It is set only if BizID is
	// empty, so that a provider's records can be told apart without an id.
	Others []OtherCall
}

// An OtherCall is an API call that a Query does not ask about.
type OtherCall struct {
	BizID string // empty if the call was refused, or its response was lost
	Begun time.Time
}

// A Querier looks up earlier API calls at a provider whose query results can be incomplete. For
// such a provider, the bridge uses Query instead of Sender.Find and Sender.Sent. An empty
// result does not prove that the SMS was never sent, so the bridge does not resend it.
type Querier interface {
	// Query returns the state of an API call. If the provider lists no such call, the result is
	// the zero value. If q lacks the id that the provider needs, the error is ErrCannotAsk.
	Query(ctx context.Context, q Query) (Found, error)
}
