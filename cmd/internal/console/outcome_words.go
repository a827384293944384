package console

import (
	"cmp"
	"strings"

	"smppbridge/store/journal"
)

// errText explains the err field of a receipt. It returns an unknown code unchanged.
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
	if m.Reason == "cancelled" && m.Err <= "000" { // With an error code, it was the carrier that deleted the message.
		return m.Reason
	}
	return m.Err
}

// outcome returns the state of a message, with the reason if it ended without a delivery.
func (l *language) outcome(m journal.Record) string {
	state := l.word("state."+m.State, m.State)
	if m.State != journal.StateFailed && m.State != journal.StateUnknown {
		return state
	}
	return l.t("messages.because", state, l.errClause(failureOf(m)))
}
