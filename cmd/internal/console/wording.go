package console

import (
	"cmp"
	"fmt"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
	"smppbridge/store/journal"
	"smppbridge/store/journal/refused"
)

// Wording lets smppctl describe messages with the same sentences as the web console.
type Wording struct{ language *language }

// NewWording returns the wording of the language "en" or "zh".
func NewWording(code string) (Wording, error) {
	languages, err := loadLanguages()
	if err == nil && languages[code] == nil {
		err = fmt.Errorf("unknown language %q; use en or zh", code)
	}
	return Wording{languages[code]}, err
}

// Summary returns the sentences that the console shows at the top of a message's page. The last
// element of details is a sentence that support staff can pass on to the customer.
func (w Wording) Summary(m adminapi.Message, now time.Time) (heading string, details []string) {
	var v messageView
	v.copyState(m)
	if v.Steps = m.Steps; store.Ending(m.Ending) == store.EndDeleted {
		v.Reason = "cancelled"
	}
	r := &request{language: w.language, now: now}
	s := summarizeMessage(r, v.Record, m)
	return r.t("message.title", m.MessageID) + " (" + m.Phone + ") " + s.Heading, append(s.Details, r.t("customer.label")+" "+s.Customer)
}

// Outcome returns the state of a message, in the words of the console's message list.
func (w Wording) Outcome(m journal.Record) string { return w.language.outcome(m) }

// Reason explains why a message was not delivered. Its arguments are the fields Err and Reason
// of a journal.Record.
func (w Wording) Reason(errCode, reason string) string {
	const errExpired = "117"
	l := w.language
	switch {
	case reason == store.CodeNotNeeded:
		return l.t("message.not_needed")
	case reason != "expired":
		return l.errText(failureOf(journal.Record{Err: errCode, Reason: reason}))
	case errCode <= "000" || errCode == errExpired:
		return l.errText(errExpired)
	}
	return l.t("messages.because", l.errText(errExpired), l.errClause(errCode))
}

// Refusal explains why a submit was refused.
func (w Wording) Refusal(r refused.Record) string {
	sentence := cmp.Or(r.Sentence, r.Reason)
	if w.language.code == "en" {
		return sentence
	}
	return w.language.word("refusal."+r.Reason, sentence)
}

// RefusalNote describes the latest refused submit to a phone.
func (w Wording) RefusalNote(r refused.Record) string {
	l := w.language
	customer := l.t("customer.label") + " " + l.refusalForCustomer(r)
	return l.t("messages.refused_note", r.Account, formatTime(r.At, time.DateTime), w.Refusal(r), customer)
}
