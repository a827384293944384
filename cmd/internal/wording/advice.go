package wording

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/bridge/refusal"
	"smppbridge/cmd/internal/accounterror"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
	"smppbridge/store/journal"
	"smppbridge/store/journal/refused"
)

// An advice selects the sentences in words/advice.yaml for a group of causes.
type advice struct {
	staff    string // suffix of the key "staff."
	customer string // suffix of the key "customer.advice."
	causes   string // separated by spaces
}

// failureAdvice covers the error codes of receipts and the reasons for refusals. Its last row
// also applies to unknown causes. The manual lists the error codes in the order of these rows.
var failureAdvice = []advice{
	// The cause is the phone or its number.
	{"number", "number", "033 102 bad_number"},
	{"country", "country", "026 090 number_not_allowed"},
	{"dead_number", "dead_number", "dead_number"},
	{"reach", "reach", "101 104"},
	{"expired", "expired", "117"},
	{"carrier", "carrier", "103 106 115"},
	{"minute_limit", "minute_limit", "038"},
	{"hour_limit", "hour_limit", "039"},
	{"day_limit", "day_limit", "040 105"},
	{"opted_out", "opted_out", "107 opted_out"},
	{"blocked", "blocked", "043"},

	// The application must act.
	{"content", "content", "042 050 051 108 109 bad_length"},
	{"hours", "hours", "095"},
	{"client", "our_side", "ref_reused bad_coding bad_schedule bad_validity wrong_bind bad_field"},
	{"list_too_large", "our_side", "list_too_large"},
	{"pace", "again", "rate"},
	{"window", "again", "window"},
	{"repeat", "again", "draining overloaded unavailable"},

	// An operator must act.
	{"no_template", "content", "no_template"},
	{"approval", "our_side", "031 032 template_withdrawn"},
	{"attribute", "content", "037 044"},
	{"variables", "our_side", "035"},
	{"test_signature", "our_side", "058"},
	{"registration", "our_side", "110 111"},
	{"sender", "our_side", "053"},
	{"route.balance", "our_side", "027 045"},
	{"route.limit", "our_side", "048 049"},
	{"route.account", "our_side", "029 030 057"},
	{"route.key", "our_side", "055 060"},
	{"route.address", "our_side", "059"},
	{"route.clock", "our_side", "061"},
	{"route.filter", "our_side", "094"},
	{"route.call", "investigate", "036"},
	{"batch", "our_side", "034"},
	{"quota", "quota", "daily_quota budget"},
	{"cap", "quota", "cap"},
	{"paused", "paused", "account_paused template_paused prefix_paused"},
	{"account_removed", "our_side", "account_removed"},
	{"dry_run", "dry_run", "dry_run"},

	// Nobody must act, or the cause must be found first.
	{"temporary", "again", "021 022 024 096 097 098 112"},
	{"superseded", "superseded", "093"},
	{"cancelled", "cancelled", "cancelled"},
	{"repeated_number", "tell_us", "repeated_number"},
	{"send_failed", "investigate", "send_failed"},
	{"unknown", "tell_us", "062 099 118 unknown"},
	{"other", "investigate", "113 116 119 120 199"},
}

// waitAdvice covers the reasons why a message waits. A message can have several reasons, so the
// rows that need an operator come first. The last row also applies to unknown reasons.
var waitAdvice = []advice{
	{"paused", "stopped", "account_paused template_paused prefix_paused route_paused"},
	{"quota", "stopped", "budget"},
	{"approval", "stopped", "template_missing signature_missing"},
	{"problems", "stopped", "sending_paused circuit_open policy leader_unknown state_check"},
	{"parts", "automatic", "parts"},
	{"wait", "hours", "hours"},
	{"wait", "schedule", "schedule"},
	{"wait_limit", "phone_limit", "phone_limit"},
	{"temporary", "automatic", "retry queue"},
}

// testAdvice replaces the next steps that involve a customer, because a test message has none. Its
// causes are values of advice.staff.
var testAdvice = []advice{
	{staff: "test.delivered", causes: "delivered"},
	{staff: "test.unreported", causes: "sent sent_late unconfirmed unknown"},
	{staff: "test.number", causes: "number dead_number"},
	{staff: "test.phone", causes: "reach carrier opted_out opted_out_remotely blocked expired"},
	{staff: "test.again", causes: "fixed superseded expired_paused"},
}

func (a advice) forTest() advice {
	if i := slices.IndexFunc(testAdvice, func(row advice) bool { return row.covers(a.staff) }); i >= 0 {
		return testAdvice[i]
	}
	return a
}

// TestCure says what to do after a test message has failed with the error code of a receipt.
func (l *Language) TestCure(err string) string {
	if err == errUnregistered {
		return l.Text("next.SignatureUnregistered")
	}
	return l.Text("staff." + findAdvice(failureAdvice, err).forTest().staff)
}

func (a advice) covers(cause string) bool { return slices.Contains(strings.Fields(a.causes), cause) }

// blamesRoute reports whether the cause may lie between the node and the provider's account. A wait
// for a retry looks temporary, whatever its cause.
func (a advice) blamesRoute() bool {
	return strings.HasPrefix(a.staff, "route.") || a.staff == "temporary"
}

// findAdvice returns the first row that covers one of the causes. The default is the last row.
func findAdvice(table []advice, causes ...string) advice {
	for _, a := range table {
		if slices.ContainsFunc(causes, a.covers) {
			return a
		}
	}
	return table[len(table)-1]
}

// reportIsLate is how long staff and customers should wait for a sent message. The sentences in
// words/advice.yaml name this time.
const reportIsLate = 2 * time.Minute

func adviceForMessage(m journal.Record, live adminapi.Message, now time.Time) advice {
	a := adviceForState(m, live, now)
	// This advice asks the customer to wait for an operator. It is wrong once the cause is gone.
	if live.CauseEnded && slices.Contains([]string{"paused", "dry_run", "our_side", "expired_unsent"}, a.customer) {
		return advice{staff: "fixed", customer: "fixed"}
	}
	return a
}

func adviceForState(m journal.Record, live adminapi.Message, now time.Time) advice {
	switch {
	case IsDryRun(m):
		return findAdvice(failureAdvice, "dry_run")
	case m.State == journal.StateUnknown:
		return findAdvice(failureAdvice, "unknown")
	case m.State == journal.StateFailed && FailureOf(m) == errExpired:
		return adviceForExpiry(m, live)
	case m.State == journal.StateFailed && m.Err == errOptedOut && m.Code != "": // The bridge's own list sets no code.
		return advice{staff: "opted_out_remotely", customer: "opted_out"}
	case m.State == journal.StateFailed:
		return findAdvice(failureAdvice, FailureOf(m))
	case m.State == journal.StateDelivered:
		return advice{staff: "delivered"}
	case m.State == journal.StateSent && isUnconfirmed(live.Where):
		return advice{staff: "unconfirmed"}
	case m.State == journal.StateSent && now.Sub(sentAt(m, live)) > reportIsLate:
		return advice{staff: "sent_late", customer: "sent_late"}
	case m.State == journal.StateSent:
		return advice{staff: "sent", customer: "sent"}
	case m.State == journal.StateWaiting && live.Waits != nil:
		return adviceForWaits(live.Where)
	}
	return advice{}
}

func sentAt(m journal.Record, live adminapi.Message) time.Time {
	return cmp.Or(LastStepAt(m, store.StepCall), live.ChangedAt, m.AcceptedAt)
}

// adviceForExpiry handles a message that expired without another error.
func adviceForExpiry(m journal.Record, live adminapi.Message) advice {
	switch {
	case slices.ContainsFunc(live.WaitedFor, func(reason string) bool { return strings.HasSuffix(reason, "_paused") }):
		return advice{staff: "expired_paused", customer: "paused"}
	case slices.Contains(live.WaitedFor, "hours"):
		return advice{staff: "hours", customer: "hours"}
	case m.Route == "":
		return advice{staff: "expired_unsent", customer: "expired_unsent"}
	}
	return findAdvice(failureAdvice, errExpired)
}

func adviceForWaits(live bridge.Where) advice {
	var reasons []string
	for _, w := range *live.Waits {
		reasons = append(reasons, w.Reason)
	}
	a := findAdvice(waitAdvice, reasons...)
	// The bridge retries after an error such as an empty balance, but only an operator can fix it.
	if cause := findAdvice(failureAdvice, live.Err); (a.staff == "temporary" || a.staff == "problems") && cause.customer == "our_side" {
		return advice{staff: cause.staff, customer: "stopped"}
	}
	return a
}

// isUnconfirmed reports whether it is unknown if the provider has accepted the message.
func isUnconfirmed(live bridge.Where) bool {
	return live.State == store.StateUncertain.String() || live.State == store.StateSending.String()
}

// hasWrongLength reports whether r was refused because a mainland number has too few or too many
// digits. The policy treats such a number as foreign, so the reason alone would mislead.
func hasWrongLength(r refused.Record) bool {
	return r.Reason == refusal.NumberNotAllowed.Name && strings.HasSuffix(r.Detail, "a mainland mobile number has 11")
}

// RefusalSentence explains why a submit was refused.
func (l *Language) RefusalSentence(r refused.Record) string {
	if hasWrongLength(r) {
		return l.Text("refusal.wrong_length")
	}
	return l.Word("refusal."+r.Reason, cmp.Or(r.Sentence, r.Reason))
}

// errInDetail finds the receipt's error code in the detail of a "send_failed" refusal.
var errInDetail = regexp.MustCompile(`with err (\d+)$`)

func adviceForRefusal(r refused.Record) advice {
	if cureIn(r.Detail) != "" {
		return advice{customer: "our_side"}
	}
	if hasWrongLength(r) {
		return findAdvice(failureAdvice, "bad_number")
	}
	if m := errInDetail.FindStringSubmatch(r.Detail); m != nil && r.Reason == refusal.SendFailed.Name {
		return findAdvice(failureAdvice, m[1])
	}
	return findAdvice(failureAdvice, r.Reason)
}

func (l *Language) nextStep(a advice, account string) string {
	if a.staff == "" {
		return ""
	}
	return l.Text("staff.label", l.Text("staff."+a.staff, account))
}

// messageStep is like nextStep, but names the cause and the cure of a known account error. Several
// causes share one error code of a receipt.
func (l *Language) messageStep(a advice, m journal.Record) string {
	e, known := accounterror.Of(lastCode(m))
	if !known || !a.blamesRoute() {
		return l.nextStep(a, m.Account)
	}
	cure := l.Text(e.Cause.Step)
	if m.State == journal.StateFailed {
		cure = l.Word(e.Cause.Step+".failed", cure)
	}
	return l.Text("staff.label", l.Text("staff.account_error", l.Text(e.Cause.Clause), cure))
}

// withRepeat adds to the next step of a failed message how it can still reach the phone. It does so
// only if the cause was on our side.
func (l *Language) withRepeat(step string, a advice, live adminapi.Message) string {
	asksForNew := a.staff == "expired_paused" || a.staff == "fixed"
	onlyMends := a.blamesRoute() || a.customer == "our_side" || a.staff == "expired_unsent"
	if onlyMends || asksForNew && live.Repeat == adminapi.RepeatByResend {
		return l.Text("staff.then."+cmp.Or(live.Repeat, "ended"), step, live.Ref())
	}
	return step
}

// lastCode returns the provider's code for the last call of a message, or "".
func lastCode(m journal.Record) string {
	for _, e := range slices.Backward(m.Steps) {
		if e.Step == store.StepAnswer.String() {
			return e.Code
		}
	}
	return m.Code
}

func (l *Language) customerAdvice(a advice) string { return l.Word("customer.advice."+a.customer, "") }

// IsOutdated reports whether m is a later message of the same account to the phone number of a
// refused submit. Advice about the refusal would then mislead. The comparison uses masked numbers,
// so the result is certain only after a search for one whole number.
func IsOutdated(r refused.Record, m journal.Record) bool {
	samePhone := r.Mistyped || provider.MaskNumber(m.Phone) == provider.MaskNumber(r.Phone)
	return m.Account == r.Account && samePhone && m.AcceptedAt.After(r.At)
}

// RefusalNextStep tells support staff what to do about a refused submit.
func (l *Language) RefusalNextStep(r refused.Record) string {
	if cure := cureIn(r.Detail); cure != "" {
		return l.Text("staff.label", l.Text("refusal_cure", l.Detail(cure)))
	}
	return l.nextStep(adviceForRefusal(r), r.Account)
}

// RefusalForCustomer returns a text about a refused submit that support staff can pass on. The
// text does not claim that no SMS arrived, because the client may have repeated the submit.
func (l *Language) RefusalForCustomer(r refused.Record) string {
	return l.Text("customer.refused", FormatTime(r.At, "01-02 15:04"), l.customerAdvice(adviceForRefusal(r)))
}
