package audit

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
	"sync"
	"time"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/store"
)

// A Pause is a period in which an operator had paused sending.
type Pause struct {
	// Kind and Name identify the paused object, for example "account" and a system_id. Both are
	// empty if all sending was paused.
	Kind, Name string
	// Until is zero if the audit log does not record the end of the pause.
	From, Until time.Time
}

// maxPauseEntries is the maximum number of audit entries in a PauseHistory.
const maxPauseEntries = 10_000

// A PauseHistory caches the newest audit entries that start or end a pause. The zero value is
// ready for use. It is safe for concurrent use.
type PauseHistory struct {
	mu      sync.Mutex // guards the other fields
	lastSeq uint64     // sequence number of the last entry that was read
	entries []adminapi.AuditEntry
}

// Pauses returns the past and current pauses. It reads only the audit entries that were added
// after the previous call.
func (h *PauseHistory) Pauses(s *store.Store) ([]Pause, error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	for {
		records, err := store.ReadAudit(s, h.lastSeq, pageSize)
		if len(records) == 0 {
			return pausesOf(h.entries), err
		}
		for _, r := range records {
			h.lastSeq = r.Seq
			var e adminapi.AuditEntry
			if mayChangePause(r.Entry) && json.Unmarshal(r.Entry, &e) == nil {
				h.entries = append(h.entries, e)
			}
		}
		h.entries = h.entries[max(0, len(h.entries)-maxPauseEntries):]
	}
}

// mayChangePause reports whether an entry might start or end a pause. It searches the raw JSON,
// so that most entries need not be decoded.
func mayChangePause(entry []byte) bool {
	return bytes.Contains(entry, []byte(" brakes")) || bytes.Contains(entry, []byte("POST pause")) || bytes.Contains(entry, []byte("POST resume"))
}

func pausesOf(entries []adminapi.AuditEntry) (pauses []Pause) {
	open := map[string]int{} // index in pauses of each target's unfinished pause
	for _, e := range withoutFailed(entries) {
		target, _, _ := strings.Cut(e.Target, " mode=")
		i, paused := open[target]
		switch {
		case !paused && (e.Action == "POST brakes" || e.Action == "POST pause"):
			kind, name, _ := strings.Cut(strings.TrimPrefix(target, "kind="), " name=")
			open[target] = len(pauses)
			pauses = append(pauses, Pause{Kind: kind, Name: name, From: e.At})
		case paused && (strings.HasPrefix(e.Action, "DELETE brakes") || e.Action == "POST resume"):
			pauses[i].Until = e.At
			delete(open, target)
		}
	}
	return pauses
}

// withoutFailed removes both audit entries of each failed action. The first entry was written
// before the action ran. The second entry has the field Failed set.
func withoutFailed(entries []adminapi.AuditEntry) (done []adminapi.AuditEntry) {
	failures := map[string]int{}
	for _, e := range slices.Backward(entries) {
		switch key := e.Action + " " + e.Target; {
		case e.Failed != "":
			failures[key]++
		case failures[key] > 0:
			failures[key]--
		default:
			done = append(done, e)
		}
	}
	slices.Reverse(done)
	return done
}
