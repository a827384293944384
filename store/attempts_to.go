package store

import (
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// AttemptsTo returns the ids of the most recent API calls for a phone number, newest first. The
// argument limit is the maximum number of results. Unlike SentTo, AttemptsTo includes the calls
// of failed messages.
func (s *Store) AttemptsTo(phone string, limit int) (ids []AttemptID, err error) {
	hash := phoneHash(phone)
	s.mu.RLock()
	full := s.view.phones[:max(len(s.view.phones)-1, 0)] // Only the last block of the phone index changes. The others can be read after the unlock.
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
