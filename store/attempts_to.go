package store

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// AttemptsTo returns the last calls that had a phone, newest first, at most limit. Unlike SentTo, it includes the calls
// of messages that have failed.
func (s *Store) AttemptsTo(phone string, limit int) (ids []AttemptID, err error) {
	hash, digits := phoneHash(phone), []byte(phone)
	s.mu.RLock()
	full := s.view.phones[:max(len(s.view.phones)-1, 0)] // these blocks do not change, so they need no lock
	ranges := s.view.phones[len(full):].ranges(hash)
	s.mu.RUnlock()
	ranges = append(ranges, full.ranges(hash)...)
	err = s.read(func(tx *bolt.Tx) error {
		c := bktAttempts.find(tx).Cursor()
		for _, r := range ranges {
			k, raw := c.Seek(key8(uint64(r.last)))
			if k == nil {
				k, raw = c.Last()
			}
			for ; k != nil && len(ids) < limit; k, raw = c.Prev() {
				id := AttemptID(binary.BigEndian.Uint64(k))
				if id < r.first {
					break
				}
				if id > r.last || !bytes.Contains(raw, digits) {
					continue
				}
				a, err := decodeAttempt(raw)
				if err != nil {
					return fmt.Errorf("calls to a phone: %w", err)
				}
				if !slices.Contains(ids, id) && slices.ContainsFunc(a.members, func(m memberRecord) bool { return m.phone == phone }) {
					ids = append(ids, id)
				}
			}
		}
		return nil
	})
	return ids, err
}
