package again

import (
	"slices"
	"time"

	"smppbridge/bridge/deadnumbers"
	"smppbridge/bridge/internal/kept"
	"smppbridge/bridge/policy"
	"smppbridge/store"
)

// A text that keep_unmatched has kept was never tried. So its copy is the client's message, and has
// the client's times. Other copies go at once, with a full validity.

// timeSlack is how much two times may differ, if they come from the same relative time of a client.
const timeSlack = 30 * time.Second

// isKept reports whether e is a kept text of account a.
func (e *finalMessage) isKept(a *policy.Account) bool {
	m, s := &e.message, &e.status
	unmatchedLongText := len(m.Parts) > 0 && m.TemplateCode == "" && s.Attempt == 0 && s.Err == kept.Err
	return kept.IsSingle(m) || a.KeepUnmatched && unmatchedLongText
}

// keepTimes gives the copy of a kept text the client's schedule and validity. It returns the reason
// to skip the text, or "".
func (r *request) keepTimes(a *policy.Account, e *finalMessage, d *policy.Draft) string {
	start := r.Node.Now()
	if sendAt := store.FromMillis(e.message.SendAt); sendAt.After(start) {
		start, d.SendAt = sendAt, sendAt
	}
	if until := r.clientExpiry(a, &e.message); until != 0 {
		if d.TTL = store.FromMillis(until).Sub(start); d.TTL <= 0 {
			return skipTooLate
		}
	}
	return ""
}

// clientExpiry returns the end of the client's own validity_period, or 0. A long text stores the
// earlier of that and the account's validity.
func (r *request) clientExpiry(a *policy.Account, m *store.Message) int64 {
	if len(m.Parts) == 0 || a.Validity == 0 {
		return m.Expires
	}
	_, first, _ := r.Node.Store.Lookup(slices.Min(m.Parts)) // The parts are purged with their text.
	if byAccount := max(m.SendAt, first.AcceptedAt) + a.Validity.Std().Milliseconds(); m.Expires > byAccount-timeSlack.Milliseconds() {
		return 0
	}
	return m.Expires
}

// isForgotten reports whether "smppctl forget" has named the phone since e was accepted.
func (r *request) isForgotten(e *finalMessage) bool {
	request, ok := r.Node.Store.Record(deadnumbers.SpaceForgotten, e.message.Phone)
	return ok && e.status.AcceptedAt <= request.At
}

// A templateUse is what remains of a message without its text. A long text may have no template.
type templateUse struct{ account, phone, template string }

// mayHaveErased reports whether an erased message may be the client's repeat of the kept text n, whose
// copy is m. Texts are erased if the account was without the key for a while.
func (r *repeats) mayHaveErased(n store.Number, m *store.Message) bool {
	return max(r.erased[templateUse{m.Account, m.Phone, m.TemplateCode}], r.erased[templateUse{m.Account, m.Phone, ""}]) > n
}

// A submit is a message of a client, with its times in Unix ms.
type submit struct {
	number             store.Number
	acceptedAt, sendAt int64
}

func (e *finalMessage) submit() submit {
	return submit{e.number, e.status.AcceptedAt, e.message.SendAt}
}

// repeats reports whether s repeats a scheduled submit of the same text. With another schedule, it is
// another reminder.
func (s submit) repeats(earlier submit) bool {
	near := func(a, b int64) bool { return max(a-b, b-a) <= timeSlack.Milliseconds() }
	sameSchedule := near(s.sendAt, earlier.sendAt) || near(s.sendAt-s.acceptedAt, earlier.sendAt-earlier.acceptedAt)
	return s.number > earlier.number && (s.sendAt == 0 || sameSchedule)
}
