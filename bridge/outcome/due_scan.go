package outcome

import "smppbridge/store"

// maxScan limits the messages that a dueScan passes in one round, while it looks for the ones it wants.
const maxScan = 64 * pollPage

// A dueScan finds one kind of message in the store's list of sent messages, which is sorted by the
// time of their next regular poll. It reads two pages in each round.
//
// The first page holds the oldest wanted messages. They can get stuck if their route has reached its
// query limit, so the second page cycles through the rest of the list. It also finds messages
// that have appeared before the first page, for example after a change of the policy.
type dueScan struct {
	head  store.DueCursor // where the first page starts
	sweep store.DueCursor // where the second page starts
}

// A dueSearch describes one round of a dueScan.
type dueSearch struct {
	store *store.Store
	from  store.DueCursor
	until int64
	page  int
	// visit is called at most once for a message, and reports whether it is wanted.
	visit func(*store.DueItem) (bool, error)
}

// read visits the messages of both pages.
func (s *dueScan) read(q *dueSearch) error {
	if precedes(s.head, q.from) || s.head.At > q.until {
		s.head = q.from
	}
	start := s.head
	end, err := s.readHead(q)
	if err != nil {
		return err
	}
	return s.readSweep(q, start, end)
}

// readHead reads the first page, and returns its end. It moves the head up to the first wanted message.
func (s *dueScan) readHead(q *dueSearch) (store.DueCursor, error) {
	end := s.head
	found := 0
	for scanned := 0; found < q.page && scanned < maxScan; scanned += pollPage {
		items, _, err := q.store.DueOf(store.ActionReport, "", end, q.until, pollPage)
		if err != nil {
			return end, err
		}
		for i := range items {
			wanted, err := q.visit(&items[i])
			if err != nil {
				return end, err
			}
			end = placeOf(&items[i])
			if wanted {
				found++
			} else if found == 0 {
				s.head = end
			}
		}
		if len(items) < pollPage {
			break
		}
	}
	return end, nil
}

// readSweep reads the second page. It leaves out the first page, which lies between start and end.
func (s *dueScan) readSweep(q *dueSearch, start, end store.DueCursor) error {
	if precedes(s.sweep, q.from) {
		s.sweep = q.from
	}
	if !precedes(s.sweep, start) && precedes(s.sweep, end) {
		s.sweep = end
	}
	items, _, err := q.store.DueOf(store.ActionReport, "", s.sweep, q.until, q.page)
	if err != nil {
		return err
	}
	for i := range items {
		previous := s.sweep
		s.sweep = placeOf(&items[i])
		inFirstPage := precedes(start, s.sweep) && !precedes(end, s.sweep)
		if inFirstPage {
			continue
		}
		wanted, err := q.visit(&items[i])
		if err != nil {
			return err
		}
		if wanted && precedes(previous, s.head) {
			s.head = previous
		}
	}
	if len(items) < q.page {
		s.sweep = store.DueCursor{}
	}
	return nil
}

func placeOf(it *store.DueItem) store.DueCursor {
	return store.DueCursor{At: it.DueAt, Number: it.Number}
}

func precedes(a, b store.DueCursor) bool { return a.At < b.At || a.At == b.At && a.Number < b.Number }
