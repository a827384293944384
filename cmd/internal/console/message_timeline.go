package console

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/store"
	"smppbridge/store/journal"
)

const (
	placeBridge = "bridge"
	spansWidth  = 1000 // the width of the SVG viewBox in message.html
)

// A timeSpan is the time that a message spent in the bridge, at the provider or at the carrier.
type timeSpan struct {
	Place, Class, Text string
	X, Width           int
	length             time.Duration
}

// A timelineEntry is one step (event) in the history of a message.
type timelineEntry struct {
	journal.Event
	Title, Clock string
	Date         string // set only when the date has changed since the previous step
	Pause        string // time since the previous step (empty below one second)
	Next         string // the time of the next attempt
	Late         bool   // the pause is longer than lateDelivery
	Attempt      int
}

// timeSpans splits a message's lifetime into the time in the bridge, at the provider and at the
// carrier. If the message has no final state yet, its lifetime runs until now. All time before
// the last API call counts as time in the bridge.
func timeSpans(r *request, m journal.Record) (spans []timeSpan) {
	total := cmp.Or(m.EndedAt, r.now).Sub(m.AcceptedAt)
	if m.State == journal.StateDelivered {
		// Use the delivery time that the report states, not the arrival of the report. The
		// spans then add up to the time that the list and the overview show.
		total = deliveryTime(m)
	}
	called, answered := lastStepAt(m, store.StepCall), lastStepAt(m, store.StepAnswer)
	if total <= 0 || isDryRun(m) || len(m.Steps) == 0 || called.IsZero() && m.State == journal.StateDelivered {
		return nil
	}
	ends := [3]time.Duration{total, total, total}
	// Time at the provider and the carrier is not shown for a message that waits for a retry,
	// or that expired while waiting.
	if !called.IsZero() && m.State != journal.StateWaiting && (m.Reason != "expired" || m.Segments > 0) {
		if ends[0] = called.Sub(m.AcceptedAt); !answered.Before(called) && !unconfirmed(m) {
			ends[1] = answered.Sub(m.AcceptedAt)
		}
	}
	var start time.Duration
	scale := func(d time.Duration) int { return int(spansWidth * d.Seconds() / total.Seconds()) }
	for i, s := range []timeSpan{{Place: placeBridge, Class: "f-u"}, {Place: "provider", Class: "f-o"}, {Place: "carrier", Class: "f-d"}} {
		if s.length = min(ends[i], total) - start; s.length > 0 {
			s.Text, s.X, s.Width = shortDuration(r, s.length), scale(start), max(1, scale(s.length))
			spans, start = append(spans, s), start+s.length
		}
	}
	return spans
}

// unconfirmed reports whether the outcome of the message's last API call is still uncertain.
func unconfirmed(m journal.Record) bool {
	for _, e := range slices.Backward(m.Steps) {
		if e.Step == store.StepAnswer.String() || e.Why == store.ReasonFound.String() {
			return e.Outcome == "uncertain" && (m.State == journal.StateSent || m.State == journal.StateUnknown)
		}
	}
	return false
}

func lastStepAt(m journal.Record, kind store.StepKind) time.Time {
	for _, e := range slices.Backward(m.Steps) {
		if e.Step == kind.String() {
			return e.At
		}
	}
	return time.Time{}
}

func messageTimeline(r *request, m journal.Record) (entries []timelineEntry) {
	previous, attempts := m.AcceptedAt, 0
	for _, e := range m.Steps {
		entry := timelineEntry{Event: e, Title: r.word("step."+e.Step, e.Step), Clock: formatTime(e.At, "15:04:05.000")}
		if key := "step." + e.Step + "." + cmp.Or(e.Why, e.Outcome, e.State); r.word(key, "") != "" {
			entry.Title = r.t(key, m.Account)
		}
		if e.Step == store.StepEnded.String() && failureOf(m) == "cancelled" {
			entry.Title = r.t("step.ended.cancelled")
		}
		if isDryRun(m) && !e.At.Before(lastStepAt(m, store.StepCall)) {
			entry.Title = r.word("step.dry_run."+e.Step, entry.Title)
		}
		if pause := e.At.Sub(previous); pause >= time.Second {
			entry.Pause, entry.Late = shortDuration(r, pause), pause > lateDelivery
		}
		if journal.DayOf(e.At) != journal.DayOf(previous) {
			entry.Date = formatTime(e.At, time.DateOnly)
		}
		if e.NextAt.After(e.At) {
			entry.Next = clockOnDay(e.NextAt, e.At)
		}
		if e.Step == store.StepCall.String() {
			attempts++
			entry.Attempt = attempts
		}
		entries, previous = append(entries, entry), e.At
	}
	return entries
}
