package lookup

import (
	"cmp"
	"context"
	"slices"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/audit"
	"smppbridge/configs"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// Explain adds two facts to a message that [Messages.Where] returned: why the message was
// delayed (WaitedFor), and whether its receipt is still queued (ReceiptWaits). It reads the
// audit log, an earlier policy and the account's queue of receipts. If one of these cannot be
// read, the corresponding fact is omitted.
func (m Messages) Explain(ctx context.Context, a *adminapi.Message) {
	if a.Progress == journal.StateWaiting || len(a.Steps) == 0 {
		return
	}
	pauses, _ := audit.Pauses(m.Store)
	a.WaitedFor = waitedFor(a, pauses, func() configs.Hours { return m.hoursAt(a.Class, a.AcceptedAt) })
	if a.Progress != journal.StateSent {
		page, err := m.Journal.Find(ctx, journal.Query{Limit: 1,
			Filter: journal.Filter{ID: a.MessageID, Account: a.SystemID, Receipt: "waiting"}})
		a.ReceiptWaits = err == nil && len(page.Messages) > 0
	}
}

// hoursAt returns the hours of the day in which a traffic class was allowed to send. It uses
// the policy that was in force at the given time. If that policy is not available, it returns
// the whole day.
func (m Messages) hoursAt(class string, at time.Time) (hours configs.Hours) {
	stored := m.Store.Policy()
	for stored.At > at.UnixMilli() {
		var err error
		if stored, err = m.Store.PolicyVersion(stored.Version - 1); err != nil {
			return hours
		}
	}
	if p, err := configs.ParseStoredPolicy("policy", stored.Doc); err == nil {
		hours, _ = configs.ParseHours(p.Classes[class].Hours) // ParseStoredPolicy has checked the value
	}
	return hours
}

// waitedFor returns the reasons why a message was delayed: sending was paused, or the time was
// outside the sending hours. It examines the period from the acceptance of the message to its
// last API call. If there was no call, the period lasts until the message's final state.
func waitedFor(a *adminapi.Message, pauses []audit.Pause, hours func() configs.Hours) (reasons []string) {
	var called, ended time.Time
	for _, e := range a.Steps {
		switch e.Step {
		case store.StepCall.String():
			called = e.At
		case store.StepEnded.String():
			ended = e.At
		}
	}
	until := cmp.Or(called, ended)
	names := map[string]string{"": "", "account": a.SystemID, "template": a.Template, "route": a.Route}
	for _, p := range pauses {
		if name, known := names[p.Kind]; !known || name != p.Name || !p.From.Before(until) {
			continue
		}
		resumed := p.Until.After(a.AcceptedAt) && p.Until.Before(until.Add(time.Second)) // The extra second allows for clock differences.
		// A pause without a recorded end normally counts as still active. A global pause (empty
		// Kind) does not, because a restart can end it without an audit entry.
		endedInPause := called.IsZero() && (p.Until.After(until) || p.Until.IsZero() && p.Kind != "")
		if reason := cmp.Or(p.Kind, "sending") + "_paused"; (resumed || endedInPause) && !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	if waited := until.Sub(a.AcceptedAt); waited >= time.Second && hours().FirstPause(a.AcceptedAt, waited) > 0 {
		reasons = append(reasons, "hours")
	}
	return reasons
}
