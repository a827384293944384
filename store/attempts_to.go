package store

import (
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// AttemptsTo returns the ids of the latest send attempts (API calls) for a phone number, newest
// first. It returns at most limit ids. Unlike SentTo, AttemptsTo includes the attempts of
// failed messages.
func (s *Store) AttemptsTo(phone string, limit int) (ids []AttemptID, err error) {
	hash := phoneHash(phone)
	s.mu.RLock()
	// The phone index is a list of blocks, and only the last block changes. So the earlier
	// blocks can be read without the lock.
	full := s.view.phones[:max(len(s.view.phones)-1, 0)]
	ranges := s.view.phones[len(full):].ranges(hash)
	s.mu.RUnlock()
	ranges = append(ranges, full.ranges(hash)...)
	err = s.read(func(tx *bolt.Tx) error {
		for i := 0; i < len(ranges) && len(ids) < limit; i++ {
			if err := ranges[i].eachCallTo(tx, phone, func(c callToPhone) (bool, error) {
				if !slices.Contains(ids, c.id) {
					ids = append(ids, c.id)
				}
				return len(ids) < limit, nil
			}); err != nil {
				return fmt.Errorf("read the calls to a phone number: %w", err)
			}
		}
		return nil
	})
	return ids, err
}
