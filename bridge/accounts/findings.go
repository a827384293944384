package accounts

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge/billing"
	"smppbridge/bridge/policy"
	"smppbridge/bridge/refusal"
	"smppbridge/configs"
	"smppbridge/smpp"
)

// A receipt that waits longer than slowOutbox is reported as a problem, even if a receiver is
// bound.
const slowOutbox = time.Minute

// findings returns a readable description of each problem of an ESME account. Current problems
// come first, followed by the problems of the last 24 hours.
func findings(a *Account, now time.Time) []string {
	list := []string{pauseFinding(a.Pause)}
	if a.DryRun {
		list = append(list, "The account has dry_run, so it sends no SMS. Its messages count as delivered.")
	}
	for _, l := range a.Limits {
		if l.Remaining == 0 {
			list = append(list, limitFinding(a, l))
		}
	}
	list = append(list, budgetFinding(a), bindFinding(a), passwordFinding(a), outboxFinding(a, now))
	for _, p := range a.Problems {
		if a.HTTP && p.Operation == refusal.OpSubmit {
			p.Status = withHTTPCode(p.Status)
		}
		list = append(list, problemFinding(p, now))
	}
	if m := a.Messages; m != nil && len(m.Failures) > 0 {
		list = append(list, fmt.Sprintf("%d of %s failed. The most frequent reason is %s (err %s).",
			m.Failed, counted(int(m.Accepted), "accepted message"), m.Failures[0].Reason, m.Failures[0].Err))
	}
	return slices.DeleteFunc(list, func(s string) bool { return s == "" })
}

// withHTTPCode appends the code that an HTTP client receives for a command_status.
func withHTTPCode(name string) string {
	for status := range smpp.StatusUnknownErr + 1 {
		if status.String() == name {
			return fmt.Sprintf("%s (over HTTP: code %d)", name, uint32(status))
		}
	}
	return name
}

func pauseFinding(p *policy.Pause) string {
	if p == nil {
		return ""
	}
	effect := "Messages are accepted, but not sent."
	if p.Mode == policy.PauseRefuse {
		effect = "Submits get ESME_RTHROTTLED."
	}
	return fmt.Sprintf("An operator paused the account at %s%s. %s", clock(p.At), inBrackets(p.Reason), effect)
}

// limitFinding describes a limit that is used up.
func limitFinding(a *Account, l Limit) string {
	switch l.Name {
	case refusal.Rate.Name:
		return fmt.Sprintf("The rate of %g a second is used up. Faster submits get ESME_RTHROTTLED.", a.Rate)
	case refusal.Window.Name:
		return fmt.Sprintf("The window is full, with %s without a final state. Submits get ESME_RMSGQFUL until a message ends.", counted(int(l.Used), "message"))
	case refusal.Cap.Name:
		return fmt.Sprintf("The cap %q of %d is used up. Submits under this cap get ESME_RTHROTTLED until %s.", l.Cap, l.Limit, clock(l.Resets))
	}
	return fmt.Sprintf("The daily quota of %d is used up. Submits get ESME_RTHROTTLED until %s.", l.Limit, clock(l.Resets))
}

func budgetFinding(a *Account) string {
	b := a.Budget
	if b == nil || b.State == billing.StateOK {
		return ""
	}
	spent := fmt.Sprintf("%v today, %v this month.", b.Day, b.Month)
	switch {
	case b.State == billing.StateWarning:
		return "The budget is almost spent: " + spent
	case slices.Contains(a.Blocked, refusal.Budget.Name):
		return "The budget is spent: " + spent + " Submits that the budget stops get ESME_RTHROTTLED."
	}
	return "The budget is spent: " + spent
}

func bindFinding(a *Account) string {
	switch {
	case a.Bound == 0 && !a.HTTP:
		return "No client is bound."
	case a.BindLimit > 0 && a.Bound >= a.BindLimit:
		return fmt.Sprintf("The account is at its limit of %s. A further bind is refused.", counted(a.BindLimit, "bind"))
	}
	return ""
}

// maxNamedSessions limits the sessions that a finding names.
const maxNamedSessions = 5

func passwordFinding(a *Account) string {
	var old []string
	for _, b := range a.Binds {
		if b.OldPassword {
			old = append(old, fmt.Sprintf("%s, since %s", b.Address, clock(b.Since)))
		}
	}
	switch named := strings.Join(old[:min(len(old), maxNamedSessions)], "; "); {
	case len(old) == 1:
		return "1 session still uses the old password: " + named + "."
	case len(old) > 1:
		return fmt.Sprintf("%d sessions still use the old password: %s.", len(old), named)
	case a.OldPassword:
		return "The old password still works, but no session uses it."
	}
	return ""
}

func outboxFinding(a *Account, now time.Time) string {
	switch {
	case a.Webhook && a.Keys == 0:
		return fmt.Sprintf("The account has no key to sign its webhook, so events wait (%d). Run: smppctl key new %s", a.Outbox, a.SystemID)
	case a.Outbox == 0 || a.OutboxSince.IsZero():
	case a.Webhook:
		if now.Sub(a.OutboxSince) > slowOutbox {
			return fmt.Sprintf("Events wait for the webhook's receiver (%d, since %s).", a.Outbox, clock(a.OutboxSince))
		}
	case a.Receivers == 0:
		return fmt.Sprintf("No receiver is bound, so receipts and incoming messages wait (%d, since %s). "+
			"The client must bind as receiver or transceiver.", a.Outbox, clock(a.OutboxSince))
	case now.Sub(a.OutboxSince) > slowOutbox:
		return fmt.Sprintf("Receipts and incoming messages wait although a receiver is bound (%d, since %s).", a.Outbox, clock(a.OutboxSince))
	}
	return ""
}

func problemFinding(p Problem, now time.Time) string {
	ago := max(now.Sub(p.Last), 0).Round(time.Second)
	switch p.Operation {
	case refusal.OpSubmit:
		return fmt.Sprintf("%s %s got %s, most recently %v ago%s.", refusal.Sentences()[p.Reason], counted(p.Count, "submit"), p.Status, ago, inBrackets(p.Detail))
	case refusal.OpWebhook:
		return fmt.Sprintf("%s to the webhook failed, most recently %v ago%s. The bridge posts such events again.", counted(p.Count, "POST"), ago, inBrackets(p.Detail))
	case refusal.OpIgnored:
		return fmt.Sprintf("The bridge ignored the client's input %s, most recently %v ago%s.", counted(p.Count, "time"), ago, inBrackets(p.Detail))
	case refusal.OpFallback:
		return fmt.Sprintf("Sent by the fallback template: %s; %s", counted(p.Count, "message"), p.Detail)
	case refusal.OpBind:
		return fmt.Sprintf("The bridge refused %s: %s. The last attempt came from %s, %v ago.", counted(p.Count, "bind"), p.Detail, p.Address, ago)
	case refusal.OpHTTP:
		return fmt.Sprintf("The bridge refused %s: %s. The last attempt came from %s, %v ago.", counted(p.Count, "HTTP request"), p.Detail, p.Address, ago)
	}
	switch p.Reason {
	case refusal.DeliverUnanswered:
		return fmt.Sprintf("The client did not answer %d deliver_sm in time, most recently %v ago. It must send a deliver_sm_resp, or it gets the message again.", p.Count, ago)
	case refusal.DeliverDisconnected:
		return fmt.Sprintf("A connection ended before the client answered %d deliver_sm, most recently %v ago. The bridge sends such messages again.", p.Count, ago)
	case refusal.DeliverDeferred:
		return fmt.Sprintf("The client answered %d deliver_sm with a temporary error, most recently %s %v ago. The bridge sends such messages again.", p.Count, p.Status, ago)
	}
	return fmt.Sprintf("The client rejected %d deliver_sm, most recently with %s %v ago. The bridge drops such messages.", p.Count, p.Status, ago)
}

// counted returns a number with its noun in the singular or plural.
func counted(n int, noun string) string {
	if n == 1 {
		return "1 " + noun
	}
	return fmt.Sprintf("%d %ss", n, noun)
}

func inBrackets(s string) string {
	if s == "" {
		return ""
	}
	return " (" + s + ")"
}

func clock(t time.Time) string { return t.In(configs.ChinaTime).Format("2006-01-02 15:04") + " UTC+8" }
