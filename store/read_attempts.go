package store

import (
	"errors"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// AttemptsTo returns the ids of the latest send attempts (API calls) for a phone number, newest
// first. It returns at most limit ids. Unlike SentTo, AttemptsTo includes the attempts of
// failed messages.
func (s *Store) AttemptsTo(phone string, limit int) (ids []AttemptID, err error) {
	err = s.callsTo(phone, func(_ *bolt.Tx, c callToPhone) (bool, error) {
		if len(ids) < limit && !slices.Contains(ids, c.id) {
			ids = append(ids, c.id)
		}
		return len(ids) < limit, nil
	})
	return ids, err
}

// TriedSince returns the messages to a phone number that had an API call with the given template
// at or after a time, in Unix ms.
func (s *Store) TriedSince(phone, template string, since int64) (items []DueItem, err error) {
	err = s.callsTo(phone, func(tx *bolt.Tx, c callToPhone) (bool, error) {
		if c.attempt.begun < since || c.attempt.template != template {
			return c.attempt.begun >= since, nil
		}
		switch m, st, err := readMessages(tx).read(c.member.number); {
		case errors.Is(err, ErrNotFound): // the message was purged
		case err != nil:
			return false, err
		default:
			items = append(items, DueItem{Number: c.member.number, Message: m, Status: st})
		}
		return true, nil
	})
	return items, err
}

// callsTo visits the API calls to a phone number, newest first, until visit returns false.
func (s *Store) callsTo(phone string, visit func(*bolt.Tx, callToPhone) (more bool, err error)) error {
	hash := phoneHash(phone)
	s.mu.RLock()
	// The phone index is a list of blocks, and only the last block changes. So the earlier
	// blocks can be read without the lock.
	full := s.view.phones[:max(len(s.view.phones)-1, 0)]
	ranges := s.view.phones[len(full):].ranges(hash)
	s.mu.RUnlock()
	ranges = append(ranges, full.ranges(hash)...)
	return s.read(func(tx *bolt.Tx) error {
		for i, more := 0, true; i < len(ranges) && more; i++ {
			if err := ranges[i].eachCallTo(tx, phone, func(c callToPhone) (_ bool, err error) {
				more, err = visit(tx, c)
				return more, err
			}); err != nil {
				return fmt.Errorf("read the calls to a phone number: %w", err)
			}
		}
		return nil
	})
}
