package provider_test

import (
	"context"
	"errors"
	"fmt"
	"time"

	"smppbridge/bridge/provider"
	"smppbridge/store"
)

// These errors come from the client library of an imaginary provider.
var (
	errBadNumber = errors.New("invalid phone number")
	errRateLimit = errors.New("rate limit exceeded")
	errConnect   = errors.New("cannot connect")
)

// acmeSend simulates the provider's client library. The response depends on the first
// recipient's phone number.
func acmeSend(_ context.Context, c provider.Call) (id string, err error) {
	switch c.Recipients[0].Phone {
	case "13800000001":
		return "acme-42", nil
	case "13800000002":
		return "", errBadNumber
	case "13800000003":
		return "", errRateLimit
	case "13800000004":
		return "", errConnect
	}
	return "", context.DeadlineExceeded
}

// acmeSender implements kinds.Client. It has no queries, so the bridge never resends a message
// after a lost response.
type acmeSender struct{}

// Send makes at most one request. It never retries, because the bridge does that.
func (acmeSender) Send(ctx context.Context, c provider.Call) provider.Answer {
	if ctx.Err() != nil || !time.Now().Before(c.Before) {
		// The deadline for starting the request has passed, or ctx is done. The bridge may
		// already have begun another attempt to send these messages.
		return provider.Answer{Kind: store.OutcomeRetry, Code: "late", Whole: true}
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()

	switch id, err := acmeSend(ctx, c); {
	case err == nil:
		// Accepted: the provider has the message. BizID is the provider's id for the message.
		// Later, pass the delivery report to a provider.Reporter, together with this BizID and
		// the phone number.
		return provider.Answer{Kind: store.OutcomeAccepted, Code: "ok", BizID: id, Whole: true}
	case errors.Is(err, errBadNumber):
		// Rejected: a retry cannot help. The fields Ending and Err become "stat" and "err" in
		// the SMPP receipt. The field Whole says that an answer applies to all recipients.
		// Whole is false here, because the other phone numbers may be valid.
		return provider.Answer{Kind: store.OutcomeRejected, Code: "bad_number", Ending: store.EndRejected, Err: "033"}
	case errors.Is(err, errRateLimit):
		// Retry: the provider says that it has not sent the message.
		return provider.Answer{Kind: store.OutcomeRetry, Code: "rate_limit", Throttled: true, Whole: true}
	case errors.Is(err, errConnect):
		// Retry: the request has certainly not reached the provider.
		return provider.Answer{Kind: store.OutcomeRetry, Code: "connect", Outage: true, Whole: true}
	default:
		// Uncertain: after a timeout or an unknown error, the SMS may have been sent.
		// OutcomeRetry would be wrong here, because the phone could get the SMS twice.
		return provider.Answer{Kind: store.OutcomeUncertain, Code: "no_response", Outage: true, Whole: true}
	}
}

// A client maps each response of its provider to one of four outcomes. This example calls Send
// directly. README.md explains how to add a client to smppbridged.
func Example() {
	var sender acmeSender

	outcomes := map[store.OutcomeKind]string{
		store.OutcomeAccepted:  "accepted",
		store.OutcomeRejected:  "rejected",
		store.OutcomeRetry:     "retry",
		store.OutcomeUncertain: "uncertain",
	}
	for i := 1; i <= 5; i++ {
		phone := fmt.Sprintf("1380000000%d", i)
		answer := sender.Send(context.Background(), provider.Call{
			OutID:      fmt.Sprintf("sms-1-%d", i),
			Route:      "acme",
			Template:   "SMS_1",
			Recipients: []provider.Recipient{{Phone: phone, SignName: "Shop", Params: `{"code":"123456"}`}},
			Before:     time.Now().Add(time.Hour),
		})
		fmt.Printf("%s: %s (%s)\n", provider.MaskNumber(phone), outcomes[answer.Kind], answer.Code)
	}
	// Output:
	// 138****0001: accepted (ok)
	// 138****0002: rejected (bad_number)
	// 138****0003: retry (rate_limit)
	// 138****0004: retry (connect)
	// 138****0005: uncertain (no_response)
}
