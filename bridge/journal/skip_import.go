package journal

import (
	"context"
	"errors"
	"slices"

	"github.com/ncruces/go-sqlite3"

	"smppbridge/store"
)

// canSkipImport reports whether the node is busy, and the waiting steps cannot change the result of
// the search. Reading these steps is much faster than importing them.
func (s *search) canSkipImport(ctx context.Context) bool {
	j := s.journal
	if size := j.Backlog(); s.onlyPhone == "" || size < busyBytes || size > maxAwaited {
		return false
	}
	// The steps are read before the rows. So a step that is imported meanwhile is in one of them.
	changing, ok := j.changingBeside(s.onlyPhone)
	if !ok {
		return false
	}
	// Most steps have no phone, only the number of their message.
	for d, numbers := range changing {
		if changes, err := j.isAnyTo(ctx, s.onlyPhone, d, numbers); changes || err != nil {
			return false
		}
	}
	return true
}

// changingBeside returns the messages that have waiting steps, by day. It gives up, with ok false,
// if a step has the phone or is unreadable, or if the import will find a gap.
func (j *Journal) changingBeside(phone string) (changing map[Day][]store.Number, ok bool) {
	changing = map[Day][]store.Number{}
	progress := j.progress.get()
	for _, f := range j.steps.all() {
		batches, _, err := f.read()
		if err != nil {
			return nil, false
		}
		for _, b := range batches {
			if gaps := progress.advance(&b); len(gaps) > 0 {
				return nil, false
			}
			for step, err := range b.All() {
				if err != nil || step.Phone == phone {
					return nil, false
				}
				d := dayAt(step.AcceptedAt)
				changing[d] = append(changing[d], step.Number)
			}
		}
	}
	return changing, true
}

// isAnyTo reports whether day d has a message to the phone with one of the numbers.
func (j *Journal) isAnyTo(ctx context.Context, phone string, d Day, numbers []store.Number) (bool, error) {
	own := map[store.Number]bool{}
	err := j.Read(ctx, d, func(conn *sqlite3.Conn) error {
		return condition{}.and("phone = ?", phone).each(conn, "number FROM messages", "", func(row *sqlite3.Stmt) bool {
			own[store.Number(row.ColumnInt64(0))] = true
			return true
		})
	})
	if errors.Is(err, ErrNoDay) {
		return false, nil
	}
	return slices.ContainsFunc(numbers, func(n store.Number) bool { return own[n] }), err
}
