package store

import (
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// OrphansAfter returns up to limit unmatched delivery reports in ascending order of their ids.
// It starts after the given id.
func (s *Store) OrphansAfter(id uint64, limit int) ([]DeliveryReport, error) {
	var reports []DeliveryReport
	if id == 1<<64-1 {
		return nil, nil
	}
	err := s.read(func(tx *bolt.Tx) error {
		c := bktOrphans.find(tx).Cursor()
		for k, raw := c.Seek(key8(id + 1)); len(k) == 8 && len(reports) < limit; k, raw = c.Next() {
			r, _, err := decodeOrphan(raw)
			if err != nil {
				return err
			}
			r.Orphan = binary.BigEndian.Uint64(k)
			reports = append(reports, r)
		}
		return nil
	})
	if err != nil {
		return nil, fmt.Errorf("orphans after %d: %w", id, err)
	}
	return reports, nil
}

// OrphansAnswered finds unmatched delivery reports that can now be applied, and returns their
// sorted BizIDs. Each BizID belongs to a call with open messages. The reports were missed when
// the outcome of that call was committed.
func (s *Store) OrphansAnswered() (bizIDs []string) {
	s.mu.RLock()
	defer s.mu.RUnlock()
	for bizID := range s.view.orphans {
		if s.view.biz.Newest(bizID) != nil {
			bizIDs = append(bizIDs, bizID)
		}
	}
	slices.Sort(bizIDs)
	return bizIDs
}
