package console

import (
	"slices"
	"testing"
	"time"

	"smppbridge/bridge/journal"
)

func TestOnlyLateTimesAreAmber(t *testing.T) {
	start := time.Date(2026, 1, 5, 10, 0, 0, 0, time.UTC)
	at := func(seconds time.Duration) time.Time { return start.Add(seconds * time.Second) }
	for _, c := range []struct {
		name                       string
		state                      string
		call, phone, report, fetch time.Duration
		amber                      bool
	}{
		{"quick", journal.StateDelivered, 2, 4, 5, 6, false},
		{"late report and receipt", journal.StateDelivered, 2, 4, 120, 900, false},
		{"late report of a failure", journal.StateFailed, 2, 0, 120, 121, false},
		{"long wait in the bridge", journal.StateDelivered, 49, 56, 57, 58, true},
		{"slow carrier", journal.StateDelivered, 2, 56, 57, 58, true},
	} {
		m := journal.Record{State: c.state, AcceptedAt: start, EndedAt: at(c.report), Seconds: float64(c.phone), Segments: 1, Steps: []journal.Event{
			{Step: "accepted", At: start}, {Step: "change", Why: "limit", At: start, NextAt: at(c.call)}, {Step: "call", At: at(c.call)},
			{Step: "answer", At: at(c.call)}, {Step: "ended", At: at(c.report)}, {Step: "receipt", At: at(c.fetch)},
		}}
		r := &request{words: english, now: at(1000)}
		bar := slices.ContainsFunc(timeSpans(r, m), func(s timeSpan) bool { return s.Class == "f-u" })
		steps := slices.ContainsFunc(messageTimeline(r, m), func(e timelineEntry) bool { return e.Late || e.WaitsLong })
		if bar != c.amber || steps != c.amber {
			t.Errorf("%s: amber in the bar = %t, in the steps = %t; want %t", c.name, bar, steps, c.amber)
		}
	}
}
