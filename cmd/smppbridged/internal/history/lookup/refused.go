package lookup

import (
	"context"
	"fmt"

	"smppbridge/bridge/journal"
	"smppbridge/bridge/journal/refusallog"
)

// Refused searches the log of refused submits. Unlike log.Find, it supports q.SamePhone. That
// field holds the message_id of an accepted message, and selects the refusals for that
// message's phone number. The caller must pass the records to log.Mask.
func (m Messages) Refused(ctx context.Context, log *refusallog.Log, q refusallog.Query) (refusallog.Page, error) {
	q, err := m.withPhone(ctx, q)
	if err != nil {
		return refusallog.Page{}, err
	}
	return log.FindUnmasked(ctx, q)
}

// withPhone replaces q.SamePhone with the phone number of that message.
func (m Messages) withPhone(ctx context.Context, q refusallog.Query) (refusallog.Query, error) {
	switch {
	case q.SamePhone == "":
		return q, nil
	case q.Phone != "":
		return q, fmt.Errorf("%w: give either phone or same_phone", journal.ErrBadQuery)
	case m.Journal == nil:
		return q, ErrNoJournal
	}
	phone, err := m.Journal.PhoneOf(ctx, q.SamePhone, q.Account)
	q.Phone, q.SamePhone = "+"+phone, ""
	return q, err
}
