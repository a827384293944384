package audit

import (
	"bytes"
	"encoding/json"
	"slices"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// maxHistoryEntries is the maximum number of audit entries in a History.
const maxHistoryEntries = 10_000

// A History caches the newest audit entries about pauses and cancellations. The zero value is
// ready for use. It is safe for concurrent use.
type History struct {
	mu      sync.Mutex // guards the other fields
	lastSeq uint64     // sequence number of the last entry that was read
	entries []adminapi.AuditEntry
}

// read adds the new audit entries to the cache, and returns all cached entries. The caller must
// not modify them.
func (h *History) read(s *store.Store) ([]adminapi.AuditEntry, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for {
		records, err := store.ReadAudit(s, h.lastSeq, pageSize)
		if len(records) == 0 {
			return h.entries, err
		}
		for _, r := range records {
			h.lastSeq = r.Seq
			var e adminapi.AuditEntry
			if mayPauseOrCancel(r.Entry) && json.Unmarshal(r.Entry, &e) == nil && e.Failed != refusedStatus {
				h.entries = append(h.entries, e)
			}
		}
		h.entries = h.entries[max(0, len(h.entries)-maxHistoryEntries):]
	}
}

// mayPauseOrCancel reports whether an entry might concern a pause or a cancellation. It searches
// the raw JSON, so that most entries need not be decoded.
func mayPauseOrCancel(entry []byte) bool {
	return slices.ContainsFunc([]string{" brakes", "POST pause", "POST resume", actionCancel}, func(action string) bool {
		return bytes.Contains(entry, []byte(action))
	})
}

// beginsBefore reports whether both the audit log and the cached entries reach back to t.
func beginsBefore(s *store.Store, cached []adminapi.AuditEntry, t time.Time) bool {
	if len(cached) == maxHistoryEntries {
		return cached[0].At.Before(t)
	}
	records, _ := store.ReadAudit(s, 0, 1) // After an error, there are no records.
	var oldest adminapi.AuditEntry
	return len(records) > 0 && json.Unmarshal(records[0].Entry, &oldest) == nil && oldest.At.Before(t)
}
