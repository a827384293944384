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

// Explain ignores delays that are shorter than minDelay.
const minDelay = time.Second

// Explain adds details to a result of [Messages.Where]: why the message was delayed, who cancelled
// it, and whether its receipt is still queued. Explain omits any information that it cannot read.
func (m Messages) Explain(ctx context.Context, a *adminapi.Message) {
	if a.IsCancelled() {
		a.CancelledBy, a.Operator = m.Cache.audit.Canceller(m.Store, a)
	}
	if a.Progress == journal.StateWaiting || len(a.Steps) == 0 {
		return
	}
	pauses := func() []audit.Pause {
		list, _ := m.Cache.audit.Pauses(m.Store)
		return list
	}
	a.WaitedFor, a.PauseReasons = waitedFor(a, pauses, func() configs.Hours { return m.Cache.hoursAt(m.Store, a.Class, a.AcceptedAt) })
	if a.Progress != journal.StateSent {
		page, err := m.Journal.Find(ctx, journal.Query{Limit: 1,
			Filter: journal.Filter{ID: a.MessageID, Account: a.SystemID, Receipt: "waiting"}})
		a.ReceiptWaits = err == nil && len(page.Messages) > 0
	}
}

// waitedFor returns the reasons why a message was delayed. A reason is either an operator's
// pause or the daily sending hours. The delay lasts from the message's acceptance to its last
// API call. Without an API call, the delay lasts until the message becomes final. The second
// result holds the reasons that operators gave for their pauses.
func waitedFor(a *adminapi.Message, pauses func() []audit.Pause, hours func() configs.Hours) (reasons, pauseReasons []string) {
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
	waited := until.Sub(a.AcceptedAt)
	if waited < minDelay {
		return nil, nil
	}
	names := map[string]string{"": "", "account": a.SystemID, "template": a.Template, "route": a.Route}
	for _, p := range pauses() {
		if name, known := names[p.Kind]; !known || name != p.Name || !p.From.Before(until) {
			continue
		}
		resumed := p.Until.After(a.AcceptedAt) && p.Until.Before(until.Add(time.Second)) // The extra second allows for clock differences.
		// If the audit log shows no end for a pause, the pause is assumed to be still active. A
		// global pause (empty Kind) is an exception, because a restart can end it without an
		// audit entry.
		endedInPause := called.IsZero() && (p.Until.After(until) || p.Until.IsZero() && p.Kind != "")
		if !resumed && !endedInPause {
			continue
		}
		if p.Reason != "" && !slices.Contains(pauseReasons, p.Reason) {
			pauseReasons = append(pauseReasons, p.Reason)
		}
		if reason := cmp.Or(p.Kind, "sending") + "_paused"; !slices.Contains(reasons, reason) {
			reasons = append(reasons, reason)
		}
	}
	if hours().FirstPause(a.AcceptedAt, waited) > 0 {
		reasons = append(reasons, "hours")
	}
	return reasons, pauseReasons
}
