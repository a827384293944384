package losses

import (
	"context"
	"errors"
	"slices"

	"smppbridge/bridge/feature/again"
	"smppbridge/bridge/feature/ref"
	"smppbridge/bridge/journal"
	"smppbridge/store"
)

// A loss is the part of an outage that no operator has dealt with.
type loss struct {
	messages   outage // empty if nothing remains
	cause      string
	resendable int
	hasCopies  bool // some of the messages are copies that failed too
}

// remaining returns the messages of o that are within retention and have no copy. A dry run of their
// resend tells what an operator can still do. If that is nothing, a resend has settled the messages that
// it had to skip, such as one-time codes.
func (f *Finder) remaining(ctx context.Context, o outage) (l loss, err error) {
	l.cause = mainCause(o)
	var numbers []store.Number
	var lastResent journal.Record
	oldest := f.Now().Add(-f.Retention)
	for _, r := range o {
		if !journal.ScopeOf(ctx).Has(r.Account) || r.EndedAt.Before(oldest) {
			continue
		}
		m, status, err := store.LookupResult(f.Messages.Store, r.Number)
		switch {
		case errors.Is(err, store.ErrNotFound):
		case err != nil:
			return loss{}, err
		case !isLost(r, &m, &status):
		case status.Resent:
			lastResent = journal.Record{Number: r.Number, AcceptedAt: r.AcceptedAt, EndedAt: r.EndedAt}
		default:
			l.messages = append(l.messages, r)
			l.hasCopies = l.hasCopies || m.Resends != 0
			numbers = append(numbers, r.Number)
		}
	}
	if len(numbers) == 0 {
		return loss{}, nil
	}
	dryRun, err := f.Messages.Bridge.Again.Resend(ctx, numbers, again.Options{DryRun: true, Copies: true})
	if err != nil || dryRun.Skipped["resent"] == len(numbers) {
		return loss{}, err
	}
	l.resendable = dryRun.Count
	for _, left := range dryRun.Left {
		l.resendable += left
	}
	if l.resendable > 0 || lastResent.Number == 0 {
		return l, nil
	}
	copies, err := f.Messages.CopiesOf(ctx, lastResent)
	resentAt := copies[lastResent.Number].AcceptedAt
	l.messages = slices.DeleteFunc(l.messages, func(r journal.Result) bool { return resentAt.IsZero() || !r.EndedAt.After(resentAt) })
	return l, err
}

// isLost reports whether the state confirms that a client's accepted message has failed.
func isLost(r journal.Result, m *store.Message, s *store.Status) bool {
	isSameMessage := s.AcceptedAt == r.AcceptedAt.UnixMilli() // A recovery can reuse numbers.
	hasFailed := s.Ending == store.EndExpired || s.Ending == store.EndUndeliverable || s.Ending == store.EndRejected
	isSecondSMS := s.Partner != 0 && s.Partner < r.Number
	wasIncomplete := m.Segment.Total > 0
	return isSameMessage && hasFailed && !isSecondSMS && !wasIncomplete && !s.Refused && !ref.IsTest(ref.FromEcho(m.Echo))
}
