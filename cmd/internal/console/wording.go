package console

import (
	"fmt"
	"slices"
	"time"
	"unicode"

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

// Summary returns the sentences that the console shows at the top of a message's page. The details
// end with the next step and the sentence for the customer, if the message has them. If listWaits
// is false, the details omit the reasons in m.Waits.
func (w Wording) Summary(m adminapi.Message, now time.Time, listWaits bool) (heading string, details []string) {
	var v messageView
	v.copyState(m)
	v.Steps = m.Steps
	v.Reason = map[store.Ending]string{store.EndDeleted: "cancelled", store.EndExpired: "expired"}[store.Ending(m.Ending)]
	r := &request{language: w.language, now: now}
	s := summarizeMessage(r, v.Record, m)
	if !listWaits {
		m.Waits = nil
		s.Details = summarizeMessage(r, v.Record, m).Details
	}
	if s.NextStep != "" {
		s.Details = append(s.Details, s.NextStep)
	}
	if s.Customer != "" {
		s.Details = append(s.Details, r.t("customer.line", s.Customer))
	}
	return r.t("message.title", m.MessageID) + " (" + m.Phone + ") " + s.Heading, s.Details
}

// Text translates a key of the word files and inserts the arguments.
func (w Wording) Text(key string, args ...any) string { return w.language.t(key, args...) }

// DeliveryTime says how long the delivery of a delivered message took.
func (w Wording) DeliveryTime(m adminapi.Message) string {
	var v messageView
	v.copyState(m)
	return deliveredHeading(&request{language: w.language}, v.Record)
}

// TimeSinceSending says how long a sent message has waited for its report.
func (w Wording) TimeSinceSending(m adminapi.Message, now time.Time) string {
	return w.language.t("smppctl.sent_ago", w.language.duration(now.Sub(sentAt(journal.Record{Steps: m.Steps}, m))))
}

// Outcome returns the state of a message, in the words of the console's message list.
func (w Wording) Outcome(m journal.Record) string { return w.language.outcome(m) }

// Reason explains why a message was not delivered. Its arguments are the fields Err and Reason
// of a journal.Record.
func (w Wording) Reason(errCode, reason string) string {
	l := w.language
	switch {
	case reason == store.CodeNotNeeded:
		return l.t("message.not_needed")
	case reason != "expired":
		return l.errText(failureOf(journal.Record{Err: errCode, Reason: reason}))
	case errCode <= "000" || errCode == errExpired:
		return l.errText(errExpired)
	}
	return l.t("messages.after_error", l.errText(errExpired), l.errClause(errCode))
}

// ReasonClause is like Reason, but for use after a colon. It returns "" unless errCode is a
// built-in error code.
func (w Wording) ReasonClause(errCode, reason string) string {
	if errCode <= "000" || w.language.errText(errCode) == errCode {
		return ""
	}
	text := []rune(w.Reason(errCode, reason))
	text[0] = unicode.ToLower(text[0])
	return string(text)
}

// Refusal explains why a submit was refused.
func (w Wording) Refusal(r refused.Record) string { return w.language.refusalSentence(r) }

// RefusalDetail translates the detail of a refused submit. It returns "" if the detail only
// repeats the reason.
func (w Wording) RefusalDetail(r refused.Record) string { return w.language.refusalDetail(r) }

// RefusalNote describes the latest refused submit to a phone. The accepted messages to that phone
// show whether the refusal is outdated. The argument "phone" is the number that was searched for.
func (w Wording) RefusalNote(r refused.Record, phone string, accepted ...journal.Record) string {
	l := w.language
	advice := l.refusalNextStep(r) + "\n" + l.t("customer.line", l.refusalForCustomer(r))
	switch outdated := slices.ContainsFunc(accepted, func(m journal.Record) bool { return isOutdated(r, m) }); {
	case outdated && IsMaskedPhone(phone):
		advice = l.t("messages.refused_maybe_outdated") + "\n" + advice
	case outdated:
		advice = l.t("messages.refused_outdated")
	}
	cause := l.refusalSentence(r)
	if detail := l.refusalDetail(r); detail != "" {
		cause = l.t("messages.because", cause, detail)
	}
	note := l.t("messages.refused_note", r.Account, formatTime(r.At, time.DateTime), cause, advice, r.Phone)
	if r.Mistyped {
		note = l.t("messages.mistyped") + "\n" + note
	}
	return note
}

// LaterRefusalQuery selects the newest refused submit to a message's phone after that message.
func LaterRefusalQuery(m journal.Record) refused.Query {
	return refused.Query{SamePhone: m.Ref(), Mistyped: true, Since: m.AcceptedAt.Add(time.Millisecond), Limit: 1}
}

// LaterRefusal describes a result of LaterRefusalQuery.
func (w Wording) LaterRefusal(r refused.Record) string {
	return w.language.t("message.later_refusal", formatDateTime(r.At), w.language.refusalSentence(r))
}
