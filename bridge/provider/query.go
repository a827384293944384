package provider

import (
	"context"
	"time"
)

// A Query identifies an earlier API call that sent a message to one recipient.
type Query struct {
	Route         string
	BizID         string // the provider's id of the call; empty if the call's answer was lost
	OutID         string
	International string    // the phone number with its country code, without "+"
	Begun         time.Time // start of the call; zero = unknown
}

// A Querier looks up earlier calls at a provider whose query results can be incomplete. For
// such a provider, the bridge uses Query instead of the methods Find and Sent of [Sender]. The
// provider may have executed a call that Query does not find, so the bridge does not resend
// that call's message.
type Querier interface {
	// Query returns the state of a call. It returns a zero Found if the provider shows no such
	// call, and ErrCannotAsk if q lacks the id that the provider needs.
	Query(ctx context.Context, q Query) (Found, error)
}
