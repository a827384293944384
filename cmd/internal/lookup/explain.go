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

// Explain adds two fields to a result of [Messages.Where]. WaitedFor says why the message was
// delayed. ReceiptWaits says whether the receipt is still queued. Explain omits any information
// that it cannot read.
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

// hoursAt returns the daily sending hours of a traffic class. It uses the policy that was in
// force at the given time. If that policy is not available, the result is the whole day.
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

// waitedFor returns the reasons why a message was delayed. A reason is either an operator's
// pause or the daily sending hours. The delay lasts from the message's acceptance to its last
// API call. Without an API call, the delay lasts until the message becomes final.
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
		// If the audit log shows no end for a pause, the pause is assumed to be still active. A
		// global pause (empty Kind) is an exception, because a restart can end it without an
		// audit entry.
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
