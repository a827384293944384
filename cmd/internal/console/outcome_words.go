package console

import (
	"cmp"
	"strings"

	"smppbridge/configs"
	"smppbridge/store/journal"
)

const (
	errOptedOut = "107"
	errExpired  = "117"
)

// errText explains the error code in a receipt's "err" field. If the code is unknown, errText
// returns the code itself.
func (l *language) errText(code string) string { return l.word("err."+cmp.Or(code, "000"), code) }

// errClause is like errText, but for use after a colon. In English, it lowercases the first
// letter.
func (l *language) errClause(code string) string {
	text := l.errText(code)
	if l.code != "en" || text == code {
		return text
	}
	return strings.ToLower(text[:1]) + text[1:]
}

// failureOf returns the code that explains why a message was not delivered. errText translates
// this code.
func failureOf(m journal.Record) string {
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
func (l *language) failureClause(m journal.Record) string {
	code := failureOf(m)
	if m.Reason == "expired" && code != errExpired {
		return l.t("messages.after_error", l.errClause(errExpired), l.errClause(code))
	}
	return l.errClause(code)
}

// isDryRun reports whether the delivery of m was only simulated.
func isDryRun(m journal.Record) bool {
	return m.State == journal.StateDelivered && m.Route == configs.RouteDryRun
}

// stateText translates the state of a message. It does not call a dry run "delivered".
func (l *language) stateText(m journal.Record) string {
	if isDryRun(m) {
		return l.t("state.dry_run")
	}
	return l.word("state."+m.State, m.State)
}

// outcome describes the state of a message. For the states "failed" and "unknown", it adds the
// reason.
func (l *language) outcome(m journal.Record) string {
	if m.State == journal.StateSent { // The journal does not say whether the provider has confirmed the call.
		return l.t("state.sent_or_unconfirmed")
	}
	state := l.stateText(m)
	if m.State != journal.StateFailed && m.State != journal.StateUnknown {
		return state
	}
	return l.t("messages.because", state, l.failureClause(m))
}
