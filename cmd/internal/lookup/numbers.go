package lookup

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"smppbridge/store"
	"smppbridge/store/journal"
)

// maxNumbers is the maximum number of results of Messages.Numbers. It limits memory use and run
// time.
const maxNumbers = 2_000_000

// Numbers returns the store.Number of each matching message, oldest first. It also returns the
// journal's gaps, in which further matches may be missing. Like Find, it waits for recent steps
// to be imported into the journal.
//
// After a recovery or in a new cluster, the same number can refer to different messages in the
// store and in the journal. Numbers returns 0 for such a message, and for a purged message.
//
// The two SMS of second_way are one message with the number of the first SMS. A filter on the
// outcome must match the SMS that gave the client its result.
func (m Messages) Numbers(ctx context.Context, f journal.Filter) (numbers []store.Number, missing []journal.Gap, err error) {
	missing, f.ExactID = []journal.Gap{}, true
	var gone []store.Number
	for q := (journal.Query{Filter: f, Limit: journal.MaxLimit}); len(numbers)+len(gone) < maxNumbers; {
		page, err := m.Find(ctx, q)
		if err != nil {
			return nil, nil, err
		}
		for i := range page.Messages {
			r := &page.Messages[i]
			_, status, err := m.Store.Lookup(r.Number)
			switch {
			case err != nil && !errors.Is(err, store.ErrNotFound):
				return nil, nil, err
			case err != nil || status.AcceptedAt != r.AcceptedAt.UnixMilli():
				gone = append(gone, 0)
			case status.Partner == 0:
				numbers = append(numbers, r.Number)
			case status.Decisive || f.State+f.Err+f.Code == "":
				numbers = append(numbers, min(r.Number, status.Partner))
			}
		}
		missing = append(slices.DeleteFunc(missing, func(g journal.Gap) bool { return slices.Contains(page.Missing, g) }), page.Missing...)
		if q.After = page.Next; q.After == "" {
			slices.Sort(numbers)
			return append(gone, slices.Compact(numbers)...), missing, nil
		}
	}
	return nil, nil, fmt.Errorf("%w: more than %d messages match; select a state or a shorter period", journal.ErrBadQuery, maxNumbers)
}
