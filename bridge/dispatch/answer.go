package dispatch

import (
	"cmp"
	"time"

	"smppbridge/bridge/outcome"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/provider/httpcall"
	"smppbridge/store"
)

// If the outcome of an API call is unknown, the bridge waits for firstQuery and then asks the
// provider.
const firstQuery = 5 * time.Second

// A decision says what becomes of the messages of a call.
type decision struct {
	// Answer is the provider's, with the Kind, Ending and After that apply to the messages.
	provider.Answer
	storedAs store.OutcomeKind // replaces Kind in the store, if that must remember the cause
	splits   bool              // whether a batch was refused that may be partly sent
	leaves   bool              // whether the retry follows a rejection, and needs another route
}

// decide is the only place that chooses whether a call's messages are sent, rejected, retried or
// uncertain. The first case that applies decides. If none does, the provider's answer stands.
func (l *leadership) decide(c *call, a *provider.Answer, now time.Time) decision {
	d := decision{Answer: *a}
	isBlocked := a.Code == httpcall.Blocked
	mayBePartlySent := len(c.members) > 1 && !a.Whole && !c.opensImmediately(a)
	untilMorning := c.untilMorning(a, now)
	switch {
	case a.Kind == store.OutcomeAccepted:

	// The SMS may have been sent.
	case isBlocked && c.wasBlockedBefore(a):
		d.Kind = store.OutcomeUncertain
	case l.mayRefuseARepeat(c, a):
		d.Kind = store.OutcomeUncertain
		d.storedAs = store.OutcomeRepeatRefused
	case mayBePartlySent: // Package outcome asks about each message, and retries the unsent ones singly.
		d.Kind = store.OutcomeUncertain
		d.splits = true

	// The provider asks for a retry.
	case isBlocked:
		d.After = blockedDelay
		d.storedAs = store.OutcomeBlocked
	case c.expiresBeforeReset(a, now):
		d.Kind = store.OutcomeRejected
		d.Ending = a.LimitEnding

	// The provider rejects the messages.
	case c.rejectionMoves(a):
		d.Kind = store.OutcomeRetry
		d.Ending = 0
		d.leaves = true
	case untilMorning > 0:
		d.Kind = store.OutcomeRetry
		d.Ending = 0
		d.After = untilMorning
	}
	return d
}

// schedule converts a decision to a store.Outcome, with the time of the next retry or status query.
func (l *leadership) schedule(c *call, id store.AttemptID, d *decision, now time.Time) store.Outcome {
	o := d.Outcome(id)
	o.Kind = cmp.Or(d.storedAs, d.Kind)
	o.Alone = d.splits
	if d.Kind == store.OutcomeRetry {
		l.routes.planRetry(&o, c, &d.Answer, d.leaves, now)
		if d.Reconnector != nil { // the route's circuit holds the messages until there is a connection
			o.DueAt = now.UnixMilli()
		}
		return o
	}
	l.routes.forgetMoves(c)
	switch d.Kind {
	case store.OutcomeAccepted:
		o.DueAt = now.Add(outcome.NextPoll(0)).UnixMilli()
	case store.OutcomeUncertain:
		o.DueAt = now.Add(firstQuery).UnixMilli()
	}
	return o
}
