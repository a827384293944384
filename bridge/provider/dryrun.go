package provider

import (
	"context"
	"time"

	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

// CodeDryRun is the result code of a message whose sending was only simulated. Sending is
// simulated for ESME accounts with the option dry_run.
const CodeDryRun = "DRYRUN"

// ErrCodeDelivered is the err field in the receipt of a delivered message.
const ErrCodeDelivered = errcode.None

// DryRun is a Sender that simulates the API calls of ESME accounts with the option dry_run. It
// passes all other calls to the embedded Sender. DryRun.Find reports every simulated message as
// delivered.
type DryRun struct{ Sender }

// Send implements Sender.
func (s DryRun) Send(ctx context.Context, c Call) Answer {
	if c.Route != configs.RouteDryRun {
		return s.Sender.Send(ctx, c)
	}
	return Answer{Kind: store.OutcomeAccepted, BizID: CodeDryRun + "^" + c.OutID, Code: CodeDryRun, Whole: true}
}

// Find implements Sender.
func (s DryRun) Find(ctx context.Context, route, outID, phone string, begun time.Time) (Found, error) {
	if route != configs.RouteDryRun {
		return s.Sender.Find(ctx, route, outID, phone, begun)
	}
	return Found{Known: true, Final: true, Ending: store.EndDelivered, Err: ErrCodeDelivered, Code: CodeDryRun, DoneAt: begun}, nil
}

// Sent implements Sender.
func (s DryRun) Sent(ctx context.Context, route, phone string, from, to time.Time) ([]SentSMS, error) {
	if route != configs.RouteDryRun {
		return s.Sender.Sent(ctx, route, phone, from, to)
	}
	return nil, nil
}
