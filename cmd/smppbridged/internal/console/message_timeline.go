package console

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/wording"
	"smppbridge/store"
	"smppbridge/store/errcode"
)

const spansWidth = 1000 // the width of the SVG viewBox in message.html

// A timeSpan is the time that a message spent in one place; see wording.Span.
type timeSpan struct {
	Place, Class, Text string
	X, Width           int
}

// A timelineEntry is one step (event) in the history of a message.
type timelineEntry struct {
	journal.Event
	Title, Clock string
	Date         string // set only when the date has changed since the previous step
	Pause        string // time since the previous step (empty below one second)
	Next         string // the time of the next attempt
	Late         bool   // the pause kept the phone waiting for longer than wording.LateDelivery
	WaitsLong    bool   // the next attempt is that much later
	Attempt      int
}

// Cause returns the step's err, unless that is an upstream SMSC's own.
func (e timelineEntry) Cause() string { return errcode.Cause(e.Err, e.Code) }

// timeSpans lays out the bar that shows where a message spent its time.
func timeSpans(r *request, m journal.Record) (bar []timeSpan) {
	spans := wording.Spans(m, r.now)
	var start, total time.Duration
	for _, s := range spans {
		total += s.Length
	}
	scale := func(d time.Duration) int { return int(spansWidth * d.Seconds() / total.Seconds()) }
	class := map[string]string{"bridge": "f-b", "provider": "f-o", "carrier": "f-d", "report": "f-r"}
	if len(spans) > 0 && lateUntil(m, r.now).Sub(m.AcceptedAt) > wording.LateDelivery {
		class[slices.MaxFunc(spans, func(a, b wording.Span) int { return cmp.Compare(a.Length, b.Length) }).Place] = "f-u"
	}
	for _, s := range spans {
		bar = append(bar, timeSpan{s.Place, class[s.Place], r.words.ShortDuration(s.Length), scale(start), max(1, scale(s.Length))})
		start += s.Length
	}
	return bar
}

// lateUntil returns the end of the time in which the phone waited for a message. A late report or
// receipt does not make the message late.
func lateUntil(m journal.Record, now time.Time) time.Time {
	if m.State == journal.StateDelivered {
		return m.AcceptedAt.Add(wording.DeliveryTime(m))
	}
	if answered := wording.LastStepAt(m, store.StepAnswer); m.Segments > 0 && m.State != journal.StateWaiting && !answered.IsZero() {
		return answered // Without a delivery, nothing shows how long the carrier took.
	}
	return cmp.Or(m.EndedAt, now)
}

func messageTimeline(r *request, m journal.Record) (entries []timelineEntry) {
	previous, attempts, end := m.AcceptedAt, 0, lateUntil(m, r.now)
	for _, e := range m.Steps {
		entry := timelineEntry{Event: e, Title: r.words.Word("step."+e.Step, e.Step), Clock: wording.FormatTime(e.At, "15:04:05.000")}
		if key := "step." + e.Step + "." + cmp.Or(e.Why, e.Outcome, e.State); r.words.Word(key, "") != "" {
			entry.Title = r.t(key, m.Account)
		}
		if wording.IsDryRun(m) && !e.At.Before(wording.LastStepAt(m, store.StepCall)) {
			entry.Title = r.words.Word("step.dry_run."+e.Step, entry.Title)
		}
		if pause := e.At.Sub(previous); pause >= time.Second {
			entry.Pause, entry.Late = r.words.ShortDuration(pause), min(pause, end.Sub(previous)) > wording.LateDelivery
		}
		if journal.DayOf(e.At) != journal.DayOf(previous) {
			entry.Date = wording.FormatTime(e.At, time.DateOnly)
		}
		if e.NextAt.After(e.At) {
			entry.Next, entry.WaitsLong = wording.ClockOnDay(e.NextAt, e.At), e.NextAt.Sub(e.At) > wording.LateDelivery
		}
		if e.Step == store.StepCall.String() {
			attempts++
			entry.Attempt = attempts
		}
		entries, previous = append(entries, entry), e.At
	}
	return entries
}
