package cluster

import (
	"errors"

	"github.com/hashicorp/raft"

	"smppbridge/store"
)

// A strandedLog lets a follower continue if its uncommitted entries reached beyond the snapshot that
// has erased them. Raft 1.7.3 still remembers the last of them, looks for each in the log, and rejects
// the leader's entries. If the leader needed this node for its majority, nothing would be committed.
//
// So an empty log answers for the entry after the state file with a blank of term 0. No leader has such
// an entry. Raft therefore sees a conflict, forgets the erased entries, and appends the leader's.
// The blank is never stored, applied or sent; see README.md.
type strandedLog struct {
	*raft.LogCache
	store *store.Store
}

// GetLog implements raft.LogStore.
func (l strandedLog) GetLog(index uint64, e *raft.Log) error {
	err := l.LogCache.GetLog(index, e)
	if !errors.Is(err, raft.ErrLogNotFound) {
		return err
	}
	applied, _ := l.store.Applied()
	last, lastErr := l.LastIndex()
	isEmpty := lastErr == nil && last == 0
	if !isEmpty || index != applied+1 {
		return err
	}
	*e = raft.Log{Index: index, Type: blankEntry}
	return nil
}

// blankEntry is no type of Raft's. If Raft tried to apply it, it would panic, as it does for a missing entry.
const blankEntry raft.LogType = 255
