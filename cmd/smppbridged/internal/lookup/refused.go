package lookup

import (
	"context"
	"fmt"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/journal/refused"
)

// Refused searches the log of refused submits. Unlike log.Find, it supports q.SamePhone. That
// field holds the message_id of an accepted message, and selects the refusals for that
// message's phone number.
func (m Messages) Refused(ctx context.Context, log *refused.Log, q refused.Query) (refused.Page, error) {
	switch {
	case q.SamePhone == "":
		return log.Find(ctx, q)
	case q.Phone != "":
		return refused.Page{}, fmt.Errorf("%w: give either phone or same_phone", journal.ErrBadQuery)
	case m.Journal == nil:
		return refused.Page{}, ErrNoJournal
	}
	phone, err := m.Journal.PhoneOf(ctx, q.SamePhone, q.Account)
	if err != nil {
		return refused.Page{}, err
	}
	q.Phone, q.SamePhone = "+"+phone, ""
	return log.Find(ctx, q)
}
