package wording

import (
	"cmp"
	"slices"
	"time"

	"smppbridge/bridge/journal"
	"smppbridge/store"
)

// LateDelivery is the delivery time above which a message counts as late.
const LateDelivery = 30 * time.Second

const (
	placeBridge = "bridge"
	placeReport = "report"
)

// A Span is the time that a message spent in one place: "bridge", "provider", "carrier" or "report".
type Span struct {
	Place  string
	Length time.Duration
}

// Spans splits a message's lifetime into the time in the bridge, at the provider and at the
// carrier. If the message has no final state yet, its lifetime runs until now. All time before
// the last API call counts as time in the bridge.
//
// The carrier's time ends when its report says so. The rest is the wait for that report, which
// includes the node's own wait before it polls.
func Spans(m journal.Record, now time.Time) (spans []Span) {
	total := cmp.Or(m.EndedAt, now).Sub(m.AcceptedAt)
	if m.State == journal.StateDelivered {
		// Use the delivery time that the report states, not the arrival of the report. The
		// spans then add up to the time that the list and the overview show.
		total = DeliveryTime(m)
	}
	called, answered := LastStepAt(m, store.StepCall), LastStepAt(m, store.StepAnswer)
	if total <= 0 || IsDryRun(m) || len(m.Steps) == 0 || called.IsZero() && m.State == journal.StateDelivered {
		return nil
	}
	ends := [...]time.Duration{total, total, total, total}
	// Time at the provider and the carrier is not shown for a message that waits for a retry,
	// or that expired while waiting.
	if !called.IsZero() && m.State != journal.StateWaiting && (m.Reason != "expired" || m.Segments > 0) {
		if ends[0] = called.Sub(m.AcceptedAt); !answered.Before(called) && !unconfirmed(m) {
			ends[1], ends[2] = answered.Sub(m.AcceptedAt), carrierEnd(m)
		}
	}
	var start time.Duration
	for i, place := range []string{placeBridge, "provider", "carrier", placeReport} {
		if length := min(ends[i], total) - start; length > 0 {
			spans, start = append(spans, Span{place, length}), start+length
		}
	}
	return spans
}

// carrierEnd returns the time from the submit to the result, as the report states it. It is 0 if
// no report states a time.
func carrierEnd(m journal.Record) time.Duration {
	ended := lastStep(m, store.StepEnded)
	switch {
	case !ended.DoneAt.IsZero() && !ended.DoneAt.Before(ended.At): // The node has filled in its own time.
		return 0
	case m.State == journal.StateDelivered:
		return DeliveryTime(m)
	case ended.DoneAt.IsZero():
		return 0
	}
	return ended.DoneAt.Sub(m.AcceptedAt)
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

// LastStepAt returns the time of the last step of a kind, or the zero time.
func LastStepAt(m journal.Record, kind store.StepKind) time.Time { return lastStep(m, kind).At }

func lastStep(m journal.Record, kind store.StepKind) journal.Event {
	for _, e := range slices.Backward(m.Steps) {
		if e.Step == kind.String() {
			return e
		}
	}
	return journal.Event{}
}

// DeliveryTime returns the time from the submit to the delivery.
func DeliveryTime(m journal.Record) time.Duration {
	return time.Duration(m.Seconds * float64(time.Second)).Round(time.Millisecond)
}
