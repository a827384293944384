package lookup

import (
	"context"
	"slices"
	"time"

	"smppbridge/bridge/feature/resubmit"
	"smppbridge/bridge/journal"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// LinkCopies sets the fields ResentAs and CopyOf of the records. Only the state links a copy to its
// original, so a record gets them until it is purged.
func (m Messages) LinkCopies(ctx context.Context, records []journal.Record) error {
	var resent []journal.Record
	var originals []store.Number
	originalOf := map[store.Number]store.Number{}
	for _, r := range records {
		message, status, ok := m.stored(r)
		if ok && status.Resent {
			resent = append(resent, r)
		}
		if ok && message.Resends != 0 {
			originals = append(originals, message.Resends)
			originalOf[r.Number] = message.Resends
		}
	}
	if len(resent)+len(originals) == 0 {
		return nil
	}
	copies, err := m.CopiesOf(ctx, resent...)
	if err != nil {
		return err
	}
	found, err := m.Journal.WithNumbers(ctx, originals, records[0].AcceptedAt)
	refs := map[store.Number]string{}
	for _, r := range found {
		refs[r.Number] = r.ShortRef()
	}
	for i, r := range records {
		records[i].ResentAs = copies[r.Number].ShortRef()
		records[i].CopyOf = refs[originalOf[r.Number]]
	}
	return err
}

// CopiesOf returns the copies that a resend has made of the given messages, by the original's number.
func (m Messages) CopiesOf(ctx context.Context, originals ...journal.Record) (map[store.Number]journal.Record, error) {
	var phones []string
	var times []time.Time
	for _, r := range originals {
		if message, status, ok := m.stored(r); ok && status.Resent {
			phones = append(phones, message.Phone)
			times = append(times, r.AcceptedAt)
		}
	}
	if len(phones) == 0 {
		return nil, nil
	}
	later, err := m.Journal.ToPhones(ctx, phones, slices.MinFunc(times, time.Time.Compare))
	copies := map[store.Number]journal.Record{}
	for _, r := range later {
		if message, _, ok := m.stored(r); ok && message.Resends != 0 && r.Number > copies[message.Resends].Number {
			copies[message.Resends] = r
		}
	}
	return copies, err
}

// explainCopies sets the fields Copy, CopyOf and LateReportAt. A copy that failed can have a copy itself.
func (m Messages) explainCopies(ctx context.Context, a *adminapi.Message) {
	own := []journal.Record{{Number: a.Number, AcceptedAt: a.AcceptedAt}}
	if m.LinkCopies(ctx, own) != nil {
		return
	}
	a.CopyOf = own[0].CopyOf
	last := own[0]
	for {
		copies, _ := m.CopiesOf(ctx, last)
		next, ok := copies[last.Number]
		if !ok {
			break
		}
		a.Copy = &next
		last = next
	}
	if _, _, ok := m.stored(last); !ok {
		return
	}
	if at := resubmit.LateReportAt(m.Store, last.Number); at != 0 {
		a.LateReportAt = store.FromMillis(at).UTC()
	}
}
