package store

import (
	"encoding/binary"
	"fmt"
	"slices"

	bolt "go.etcd.io/bbolt"
)

// OrphansAfter lists orphans, which are delivery reports that matched no message when they
// arrived. It returns up to limit orphans with an id above the given id, in ascending order.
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

// OrphansAnswered returns the sorted BizIDs of the orphans that can now be matched. A BizID is
// the provider's id for one API call. The store learns this id from the API's response, but a
// delivery report can arrive before that response. Only API calls with unfinished messages are
// considered.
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
