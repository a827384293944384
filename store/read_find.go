package store

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// LastNumber returns the last allocated message number. Shape.Parse needs it to resolve a
// message_id.
func (s *Store) LastNumber() Number {
	s.mu.RLock()
	defer s.mu.RUnlock()
	return Number(s.view.meta.nextNumber)
}

// NewestNumbers returns the numbers of the newest messages, in ascending order. The argument
// "limit" is the maximum length of the list. The numbers are not always consecutive, because
// some store commands skip numbers.
func NewestNumbers(s *Store, limit int) (numbers []Number, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		c := bktStates.find(tx).Cursor()
		for k, _ := c.Last(); k != nil && len(numbers) < limit; k, _ = c.Prev() {
			numbers = append(numbers, Number(binary.BigEndian.Uint64(k)))
		}
		return nil
	})
	slices.Reverse(numbers)
	return numbers, err
}

// SetOf returns the earliest-received part of an incomplete multipart message. The argument is
// any part of that message. Passing the result to the store command Close gives all parts a
// final state. For a presumed repeat, the result is the original's joined message. The error wraps
// ErrNotFound if the given part is not in StatePart.
func (s *Store) SetOf(part Number) (first Number, err error) {
	err = s.read(func(tx *bolt.Tx) error {
		m, st, err := readMessages(tx).read(part)
		if err != nil {
			return err
		}
		if st.State == StatePart {
			first = setOf(bktParts.find(tx).Cursor(), &m, part)
		}
		if first == 0 {
			return fmt.Errorf("set of part %s: %w", part, ErrNotFound)
		}
		first = cmp.Or(decodePresumed(bktParts.find(tx).Get(presumedKey(first))).of, first)
		return nil
	})
	return first, err
}

// setOf implements SetOf for the part m, and returns 0 if it finds nothing. It searches
// backwards from m, because the part that arrived first cannot have a higher number.
func setOf(c *bolt.Cursor, m *Message, part Number) Number {
	key := partsKey(m, part)
	k, v := c.Seek(key)
	switch {
	case k == nil:
		k, v = c.Last()
	case !bytes.Equal(k, key):
		k, v = c.Prev()
	}
	for ; len(k) == len(key) && bytes.HasPrefix(k, key[:len(key)-8]); k, v = c.Prev() {
		if set := partSet(v); set.total() == int(m.Segment.Total) && set.number(m.Segment.Seq) == part {
			return setNumber(k)
		}
	}
	return 0
}

// ByMessageID returns the account's newest message that has the given message_id in the given
// format. The error wraps ErrNotFound if there is no match.
//
// For a submit_multi, the result is the number of the first accepted message. That number is
// found as long as any message of the submit_multi is still stored.
func (s *Store) ByMessageID(account string, shape Shape, id string) (n Number, err error) {
	n, err = shape.Parse(id, s.LastNumber())
	if err != nil {
		return 0, fmt.Errorf("%w: %w", err, ErrNotFound)
	}
	err = s.read(func(tx *bolt.Tx) error {
		messages, groups := bktMessages.find(tx), bktGroups.find(tx)
		oldest := oldestNumber(messages.Cursor(), groups.Cursor())
		// Short message_id formats wrap around, so several message numbers can have the same
		// id. Try them from newest to oldest, until one belongs to the account.
		for m := Number(shape.modulus()); ; n -= m {
			raw := messages.Get(key8(uint64(n)))
			if list := groups.Get(headKey(n)); raw == nil && len(list) > 0 {
				raw = messages.Get(list[:8])
			}
			d := decoder{b: raw}
			if v := d.view(); raw != nil && string(v.account) == account {
				return d.err
			}
			if m == 0 || n <= m || n-m < oldest {
				return fmt.Errorf("message_id %s: %w", id, ErrNotFound)
			}
		}
	})
	if err != nil {
		return 0, err
	}
	return n, nil
}

// oldestNumber returns the lowest number that identifies a stored message or submit_multi. It
// returns the maximum Number if there is none. The cursor "messages" may belong to bktMessages
// or bktStates, because both are keyed by message number.
func oldestNumber(messages, groups *bolt.Cursor) Number {
	oldest := ^Number(0)
	if k, _ := messages.First(); len(k) == 8 {
		oldest = Number(binary.BigEndian.Uint64(k))
	}
	if k, _ := groups.Seek(headKey(0)); len(k) == 9 {
		oldest = min(oldest, Number(binary.BigEndian.Uint64(k[1:])))
	}
	return oldest
}
