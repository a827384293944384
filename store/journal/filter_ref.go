package journal

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"smppbridge/store"
)

// Ref returns a unique reference to the message: the message_id, a dot and the message number.
// Filter.ID and Filter.SamePhone accept this form.
//
// A message_id alone is not always unique. All destinations of a submit_multi share one id.
// Accounts with different id formats can also receive the same id.
func (r Record) Ref() string { return fmt.Sprintf("%s.%d", r.MessageID, uint64(r.Number)) }

// ShortRef returns the message_id if a search for that id prefers this message. Otherwise it
// returns Ref.
func (r Record) ShortRef() string {
	if r.Number == 0 || r.MessageID == r.Number.String() {
		return r.MessageID
	}
	return r.Ref()
}

// SplitRef splits a result of Record.Ref into the message_id and the message number. If ref
// does not have that form, SplitRef returns ref and 0.
func SplitRef(ref string) (messageID string, number store.Number) {
	messageID, digits, _ := strings.Cut(ref, ".")
	if n, err := strconv.ParseUint(digits, 10, 63); err == nil && n != 0 {
		return messageID, store.Number(n)
	}
	return ref, 0
}

// withNumber keeps the rows of message n, or all rows if n is 0.
func withNumber(rows []foundRow, n store.Number) []foundRow {
	return slices.DeleteFunc(rows, func(r foundRow) bool { return n != 0 && n != cmp.Or(r.whole, r.Number) })
}

// PhoneOf returns the unmasked phone number of a message. It accepts a message_id or a
// Record.Ref. If several messages have the same id, it prefers the account's message, and then a
// message with the default id format. For a submit_multi, the result is the first destination.
// The error wraps ErrBadQuery if the journal has no such message.
func (j *Journal) PhoneOf(ctx context.Context, ref, account string) (string, error) {
	id, number := SplitRef(cleanID(ref))
	rows, err := (&search{journal: j}).rowsWithID(ctx, exactIDs(id))
	if err != nil {
		return "", err
	}
	if rows = withNumber(rows, number); len(rows) > 0 {
		i := slices.IndexFunc(rows, func(r foundRow) bool { return r.Account == account })
		if i < 0 {
			i = slices.IndexFunc(rows, func(r foundRow) bool { return r.shape == store.ShapeHex10 })
		}
		if r := rows[max(0, i)]; r.Phone != "" && !j.Hides(r.Phone, r.AcceptedAt) {
			return r.Phone, nil
		}
	}
	return "", fmt.Errorf("%w: same_phone names no message in this node's journal", ErrBadQuery)
}

func (s *search) addSamePhone(ctx context.Context, ref, account string) error {
	if ref == "" {
		return nil
	}
	phone, err := s.journal.PhoneOf(ctx, ref, account)
	s.details = s.details.and("phone = ?", phone)
	return err
}
