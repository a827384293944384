package wording

import (
	"strings"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
)

// SkipReason says why a resend skips a message.
func (l *Language) SkipReason(name string) string {
	return l.Word("again.skip."+name, l.Word("refusal."+name, name))
}

// KeptCause says why a kept text is in its state. It has no final period, and may be empty.
func (l *Language) KeptCause(s adminapi.KeptState) string {
	switch {
	case s.State == adminapi.KeptNeedsTemplate && l.Word("kept.cause."+s.Reason, "") == "":
		return l.Detail(s.Reason)
	case s.State == adminapi.KeptNeedsTemplate:
		return l.Text("kept.cause."+s.Reason, s.Template, s.Variable)
	case s.State == adminapi.KeptCanBeSent && s.Err != "":
		return l.Text("kept.cause.failed", l.ErrClause(s.Cause()), s.Err)
	case s.State == adminapi.KeptCanBeSent:
		return l.Text("kept.cause.has_template", s.Template)
	}
	return strings.TrimRight(l.Word("kept.skip."+s.Reason, l.SkipReason(s.Reason)), ".。")
}

// KeptStep tells an admin what to do about kept texts that wait.
func (l *Language) KeptStep(s adminapi.KeptState) string {
	if s.State != adminapi.KeptCanBeSent || s.Err == "" {
		return l.Word("kept.next."+s.State, "")
	}
	cause := s.Cause()
	// Other advice is for support staff, and may ask for a new message.
	if a := findAdvice(failureAdvice, cause); a.customer == "our_side" || a.customer == "content" {
		return l.Text("kept.next.after", l.StepFor(cause))
	}
	return l.Text("kept.next.again")
}

// explainKept rewrites the summary of a kept text, or of its failed copy. While the text waits, no advice
// may ask for a new message: the phone would get both.
func (s *Summary) explainKept(l *Language, m journal.Record, k *adminapi.KeptMessage, accepted string) {
	if !k.IsText && !k.Waits() {
		return
	}
	outcome := strings.TrimSuffix(k.State+"."+k.Result, ".")
	if k.IsText {
		s.Heading = l.Text("kept.message."+outcome, l.KeptCause(k.KeptState))
	}
	if k.Waits() {
		outcome = "waits"
		s.Details = append(s.Details, l.Text("kept.message.until", FormatDateTime(k.LostAt)))
	}
	if k.SentAs != "" {
		s.Details = append(s.Details, l.Text("kept.message.sent_as", k.SentAs))
	}
	s.NextStep = l.Text("staff.label", l.Text("kept.staff."+outcome, m.Account, l.KeptStep(k.KeptState)))
	s.Customer = l.Text("kept.customer."+outcome, accepted)
}
