package wording

import (
	"cmp"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/bridge/journal"
	"smppbridge/configs"
	"smppbridge/store/errcode"
)

// ErrCodes returns the built-in error codes of failures, in ascending order.
func (l *Language) ErrCodes() []string {
	return slices.DeleteFunc(errcode.All(), func(err string) bool { return err == errcode.None })
}

// ErrText explains a result of errcode.Cause or FailureOf. If the code is unknown, ErrText
// returns the code itself.
func (l *Language) ErrText(code string) string {
	return l.Word("err."+cmp.Or(code, errcode.None), code)
}

// ErrClause is like ErrText, but for use after a colon. In the console, it speaks of the past.
func (l *Language) ErrClause(code string) string {
	meaning := l.Word("err."+cmp.Or(code, errcode.None), "")
	return cmp.Or(clause(l.Word("failed_for."+code, meaning)), code)
}

// An ErrCount counts the messages that have ended with one err.
type ErrCount struct {
	Err     string
	All     int64
	Foreign int64 // those whose err is an upstream SMSC's own
}

// ErrCountOf returns the ErrCount of a group of messages that were counted by err.
func ErrCountOf(g journal.Group) ErrCount {
	return ErrCount{Err: g.Key["err"], All: g.Ended, Foreign: g.ForeignErrs}
}

// Meaning is like the function [Meaning], for all the messages.
func (c ErrCount) Meaning(reason string) string {
	return c.Explain(english(), func(cause string) string { return Meaning(cause, reason) })
}

// Reason is like [Language.Reason], for all the messages.
func (c ErrCount) Reason(l *Language, reason string) string {
	return c.Explain(l, func(cause string) string { return l.Reason(cause, reason) })
}

// Explain returns the text for the messages' cause. If only some errs are foreign, it says how many.
func (c ErrCount) Explain(l *Language, textOf func(cause string) string) string {
	switch c.Foreign {
	case 0:
		return textOf(c.Err)
	case c.All:
		return textOf(errcode.Foreign)
	}
	return l.Text("messages.partly_foreign", textOf(c.Err), c.Foreign)
}

// clause lowercases the first letter of a sentence, unless the sentence begins with a name.
func clause(sentence string) string {
	first, size := utf8.DecodeRuneInString(sentence)
	if !unicode.IsUpper(first) || strings.HasPrefix(sentence, "Alibaba") {
		return sentence
	}
	return string(unicode.ToLower(first)) + sentence[size:]
}

// FailureOf returns the code that explains why a message was not delivered. ErrText translates
// this code.
func FailureOf(m journal.Record) string {
	// Report a cancellation only if there is no error code. An error code means that the
	// carrier deleted the message.
	if m.Reason == "cancelled" && m.Err <= errcode.None {
		return m.Reason
	}
	if m.Reason == "expired" && m.Err <= errcode.None {
		return errcode.Expired
	}
	return errcode.Cause(m.Err, m.Code)
}

// CauseOf is like [FailureOf], but distinguishes the two sources of err 031. The reason of a message
// that the provider has rejected is the provider's code.
func CauseOf(m journal.Record) string {
	reason := cmp.Or(m.Reason, m.Code)
	switch {
	case FailureOf(m) != errcode.Template:
		return FailureOf(m)
	case reason == errcode.Template:
		return errcode.Template + ".bridge"
	case slices.Contains([]string{"", "expired", "cancelled"}, reason):
		return errcode.Template
	}
	return errcode.Template + ".provider"
}

// failureClause explains why a message was not delivered, for use after a colon. For an expired
// message, it names both the expiry and the last error.
func (l *Language) failureClause(m journal.Record) string {
	code := CauseOf(m)
	if m.Reason == "expired" && code != errcode.Expired {
		return l.Text("messages.after_error", l.ErrClause(errcode.Expired), l.ErrClause(code))
	}
	return l.ErrClause(code)
}

// IsDryRun reports whether the delivery of m was only simulated.
func IsDryRun(m journal.Record) bool {
	return m.State == journal.StateDelivered && m.Route == configs.RouteDryRun
}

// StateText translates the state of a message. It does not call a dry run "delivered".
func (l *Language) StateText(m journal.Record) string {
	if IsDryRun(m) {
		return l.Text("state.dry_run")
	}
	return l.Word("state."+m.State, m.State)
}

// Cause returns the text that follows the badge with StateText in a list, or "".
func (l *Language) Cause(m journal.Record) string {
	switch m.State {
	case journal.StateSent:
		return l.Text("state.or_unconfirmed")
	case journal.StateFailed, journal.StateUnknown:
		return l.failureClause(m)
	}
	return ""
}

// Outcome describes the state of a message. For the states "failed" and "unknown", it adds the
// reason.
func (l *Language) Outcome(m journal.Record) string {
	if m.State == journal.StateSent { // The journal does not say whether the provider has confirmed the call.
		return l.Text("state.sent_or_unconfirmed")
	}
	state := l.StateText(m)
	if m.State != journal.StateFailed && m.State != journal.StateUnknown {
		return state
	}
	return l.Text("messages.because", state, l.failureClause(m))
}
