package store

import (
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// OrphansAfter returns the unmatched delivery reports whose ids are greater than id, in
// ascending order. The argument limit is the maximum number of reports.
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

// OrphansAnswered returns the sorted BizIDs of unmatched delivery reports that can now be
// applied. A report can arrive before the API response that contains its BizID. It can be
// applied when that BizID is known and the call has messages that are not final.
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
