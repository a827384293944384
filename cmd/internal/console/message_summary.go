package console

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
	"smppbridge/store/journal"
)

// A messageSummary holds the sentences at the top of a message's page.
type messageSummary struct {
	Heading  string
	Details  []string
	NextStep string // advice for support staff
	// Customer is a text that support staff can pass on to the customer. It omits internal
	// details such as templates and error codes.
	Customer string
}

func summarizeMessage(r *request, m journal.Record, live adminapi.Message) messageSummary {
	accepted := formatTime(m.AcceptedAt, "01-02 15:04")
	advice := adviceForMessage(m, live, r.now)
	s := messageSummary{Heading: r.t("message."+m.State, r.failureClause(m)), NextStep: r.nextStep(advice, m.Account)}
	s.Customer = strings.TrimSpace(r.t("customer."+m.State, accepted, r.customerAdvice(advice)))
	// This message repeats a one-time code. The first SMS may have arrived, so a failure text
	// would mislead the customer.
	if live.SecondOf != "" && m.State != journal.StateDelivered {
		s.Details, s.NextStep, s.Customer = []string{r.t("message.second_of", live.SecondOf)}, "", ""
	}
	switch {
	case m.Code == store.CodeNotNeeded:
		s.Heading, s.NextStep, s.Customer = r.t("message.not_needed"), "", ""
	case live.Operator != "":
		s.Heading = r.t("message.cancelled.named", live.Operator)
	case live.CancelledBy != "":
		s.Heading = r.word("message.cancelled."+live.CancelledBy, s.Heading)
	case isDryRun(m):
		s.Heading, s.Customer = r.t("message.dry_run"), r.t("customer.failed", accepted, r.customerAdvice(advice))
	case m.State == journal.StateDelivered:
		s.Heading = deliveredHeading(r, m)
		s.Customer = r.t("customer.delivered", accepted, clockOnDay(m.AcceptedAt.Add(deliveryTime(m)), m.AcceptedAt))
		s.explainDelay(r, m, len(live.WaitedFor) > 0)
	case m.State == journal.StateSent && isUnconfirmed(live.Where):
		s.Heading, s.Customer = r.t("message.unconfirmed"), r.t("customer.unknown", accepted)
	case m.State == journal.StateSent:
		s.Heading = r.t("message.sent", r.duration(r.now.Sub(sentAt(m, live))))
	case m.State == journal.StateWaiting && live.Waits != nil:
		s.explainWaits(r, live)
	}
	for _, reason := range live.WaitedFor {
		s.Details = append(s.Details, r.word("message.waited."+reason, reason))
	}
	for _, reason := range live.PauseReasons {
		s.Details = append(s.Details, r.t("message.pause_reason", reason))
	}
	if m.State == journal.StateWaiting && live.Err > "000" {
		s.Details = append(s.Details, r.t("message.last_error", r.errClause(live.Err)))
	}
	if len(live.SameID) > 0 {
		s.Details = append(s.Details, r.t("message.same_id", len(live.SameID), m.MessageID))
	}
	if live.ReceiptWaits {
		s.Details = append(s.Details, r.t("message.receipt_waits", m.Account))
	}
	return s
}

func deliveredHeading(r *request, m journal.Record) string {
	if deliveryTime(m) < time.Second { // Delivery reports have only whole seconds.
		return r.t("message.delivered_at_once")
	}
	return r.t("message.delivered", r.duration(deliveryTime(m)))
}

// explainWaits adds the reasons why a message is waiting, and its expiry. If every reason has a
// known end time, the heading shows the latest of these times. Earlier messages to the same phone
// can extend the wait.
func (s *messageSummary) explainWaits(r *request, live adminapi.Message) {
	var ends []time.Time
	for _, w := range *live.Waits {
		detail := r.word("wait."+w.Reason, w.Detail)
		if w.Per != "" {
			detail = r.t("wait.phone_limit."+w.Per, w.Limit)
		}
		if w.Route != "" {
			detail = r.t("messages.because", w.Route, detail)
		}
		s.Details, ends = append(s.Details, detail), append(ends, w.Until)
		if w.PauseReason != "" {
			s.Details = append(s.Details, r.t("message.pause_reason", w.PauseReason))
		}
	}
	if !live.ExpiresAt.IsZero() {
		s.Details = append(s.Details, r.t("message.expires", clockOnDay(live.ExpiresAt, r.now)))
	}
	if len(ends) > 0 && !slices.ContainsFunc(ends, time.Time.IsZero) {
		s.Heading = r.t("message.not_before", clockOnDay(slices.MaxFunc(ends, time.Time.Compare), r.now))
	}
}

// explainDelay adds a sentence about the main cause of a message's delay.
func (s *messageSummary) explainDelay(r *request, m journal.Record, causeKnown bool) {
	spans := timeSpans(r, m)
	limited := slices.ContainsFunc(m.Steps, func(e journal.Event) bool { return e.Why == store.ReasonLimit.String() })
	if len(spans) == 0 || !limited && !causeKnown && deliveryTime(m) <= lateDelivery {
		return
	}
	longest := slices.MaxFunc(spans, func(a, b timeSpan) int { return cmp.Compare(a.length, b.length) })
	cause := longest.Place
	if cause != placeBridge && deliveryTime(m) <= lateDelivery {
		return
	}
	switch {
	case cause != placeBridge:
	case causeKnown && !limited:
		cause = "known" // summarizeMessage appends the causes from live.WaitedFor
	case limited:
		cause = "limit"
	case slices.ContainsFunc(m.Steps, func(e journal.Event) bool { return e.Outcome == "retry" || e.Why == store.ReasonRetry.String() }):
		cause = "retry"
	}
	s.Details = []string{r.t("message.delay."+cause, r.duration(longest.length))}
	s.Customer += r.word("customer.delay."+cause, r.t("customer.delay.other"))
}

// clockOnDay formats t as a time of day. It adds the date unless t is on the given day.
func clockOnDay(t, day time.Time) string {
	if journal.DayOf(t) != journal.DayOf(day) {
		return formatDateTime(t)
	}
	return formatClock(t)
}
