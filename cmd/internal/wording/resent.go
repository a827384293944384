package wording

import (
	"cmp"
	"slices"

	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/configs/shell"
	"smppbridge/store/errcode"
)

// ResendCommand returns the command that resends the failed messages of a period. Of the filter's other
// fields, it uses the account, the template, the err and the code.
func ResendCommand(f journal.Filter, copies bool) string {
	const layout = "2006-01-02T15:04:05"
	command := "smppctl resend"
	for _, flag := range [][2]string{
		{"account", f.Account}, {"template", f.Template}, {"state", journal.StateFailed}, {"err", f.Err}, {"code", f.Code},
		{"since", FormatTime(f.Since, layout)}, {"before", FormatTime(f.Before, layout)},
	} {
		if flag[1] != "" {
			command += " --" + flag[0] + " " + shell.Quote(flag[1])
		}
	}
	if copies {
		command += " --copies"
	}
	return command
}

// WasResent reports whether a later message stands for a failed one. A kept message has its own words.
func WasResent(m *adminapi.Message) bool {
	isKept := m.Kept != nil && (m.Kept.IsText || m.Kept.Waits())
	return !isKept && (m.Copy != nil || m.Repeat == adminapi.RepeatDone)
}

// explainResend puts the later message first, and drops all advice about the failure. A further request
// of the customer would give a duplicate.
func (s *Summary) explainResend(l *Language, m journal.Record, live adminapi.Message, accepted string) {
	s.Details = slices.Insert(s.Details, 0, l.Text("resent.original", l.failureClause(m)))
	c := live.Copy
	if c == nil || c.Err == errcode.Superseded {
		s.Heading = l.Text("resent.heading.equal")
		if c != nil {
			s.Heading = l.Text("resent.heading.replaced", c.ShortRef())
		}
		s.NextStep = l.Text("staff.label", l.Text("resent.staff.equal"))
		s.Customer = l.Text("resent.customer.open", accepted)
		return
	}
	result := cmp.Or(map[string]string{journal.StateWaiting: "open", journal.StateSent: "open"}[c.State], c.State)
	s.Heading = l.Text("resent.heading."+result, c.ShortRef(), l.failureClause(*c))
	s.NextStep = l.Text("staff.label", l.Text("resent.staff.copy", c.ShortRef()))
	s.Customer = l.Text("resent.customer."+result, accepted, ClockOnDay(c.AcceptedAt.Add(DeliveryTime(*c)), live.AcceptedAt))
}

// explainLateReport is for a failed message whose SMS has reached the phone after all, or for its copy.
func (s *Summary) explainLateReport(l *Language, m journal.Record, live adminapi.Message, accepted string) {
	s.Heading = l.Text("resent.heading.late", ClockOnDay(live.LateReportAt, live.AcceptedAt))
	if live.CopyOf == "" {
		s.Details = slices.Insert(s.Details, 0, l.Text("resent.first_report", l.failureClause(m)))
	}
	s.NextStep = l.Text("staff.label", l.Text("resent.staff.late"))
	s.Customer = l.Text("resent.customer.late", accepted)
}

// explainUnsentCopy refers to the original, which alone shows whether the phone still lacks the message.
func (s *Summary) explainUnsentCopy(l *Language, live adminapi.Message) {
	s.NextStep = l.Text("staff.label", l.Text("resent.staff.original", live.CopyOf))
	s.Customer = ""
}
