package wording

import (
	"cmp"
	"strings"
	"unicode"
	"unicode/utf8"

	"smppbridge/configs"
	"smppbridge/store/journal"
)

const (
	errOptedOut     = "107"
	errUnregistered = "111"
	errExpired      = "117"
)

// ErrCodes returns the built-in error codes, in any order.
func (l *Language) ErrCodes() (codes []string) {
	for key := range l.words {
		if code, ok := strings.CutPrefix(key, "err."); ok && len(code) == 3 && code != "000" {
			codes = append(codes, code)
		}
	}
	return codes
}

// ErrText explains the error code in a receipt's "err" field. If the code is unknown, ErrText
// returns the code itself.
func (l *Language) ErrText(code string) string { return l.Word("err."+cmp.Or(code, "000"), code) }

// ErrClause is like ErrText, but for use after a colon.
func (l *Language) ErrClause(code string) string {
	return cmp.Or(clause(l.Word("err."+cmp.Or(code, "000"), "")), code)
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
	if m.Reason == "cancelled" && m.Err <= "000" {
		return m.Reason
	}
	if m.Reason == "expired" && m.Err <= "000" {
		return errExpired
	}
	return m.Err
}

// failureClause explains why a message was not delivered, for use after a colon. For an expired
// message, it names both the expiry and the last error.
func (l *Language) failureClause(m journal.Record) string {
	code := FailureOf(m)
	if m.Reason == "expired" && code != errExpired {
		return l.Text("messages.after_error", l.ErrClause(errExpired), l.ErrClause(code))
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
