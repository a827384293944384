package cluster

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"

	"github.com/hashicorp/raft"

	"smppbridge/cluster/raftlog"
	"smppbridge/store/filelock"
)

// currentTermKey is where Raft keeps its term in the stable store.
const currentTermKey = "CurrentTerm"

// A state describes the Raft log and the state file of a starting node. The state file holds
// the result of the applied log entries.
type state struct {
	first, last          uint64 // index range of the log (0 for an empty log)
	term                 uint64 // current term in the stable store
	applied, appliedTerm uint64 // index and term of the last entry applied to the state file
}

// fresh reports whether the node has never been in a cluster.
func (s state) fresh() bool { return s.last == 0 && s.term == 0 && s.applied == 0 }

// checkState checks that the log matches the state file. It runs before Raft starts. After a
// crash the log may be older than the state file, and checkState then empties the log.
func checkState(l *raftlog.Log, applied func() (index, term uint64), log *slog.Logger) (state, error) {
	s, err := readState(l, applied)
	if err != nil {
		return s, err
	}
	switch {
	case s.applied > 0 && s.term < s.appliedTerm:
		return s, fmt.Errorf("%w: the state file holds index %d of term %d, but the log knows only term %d",
			ErrLogLost, s.applied, s.appliedTerm, s.term)
	case s.last > 0 && s.first > s.applied+1:
		return s, fmt.Errorf("%w: the state file ends at index %d and the log begins at %d", ErrLogLost, s.applied, s.first)
	}
	stale, err := staleLog(l, s)
	if err != nil || !stale {
		return s, err
	}
	// The node crashed after installing a snapshot but before emptying the log. Appending the
	// next entry would leave a gap in the log, which the raft-wal library does not allow.
	// Emptying the log is safe, because the snapshot covers every committed entry of the log.
	log.Warn("raft log emptied: the store's file is newer", "index", s.applied, "term", s.appliedTerm,
		"log_first", s.first, "log_last", s.last)
	if err := l.Empty(); err != nil {
		return s, fmt.Errorf("empty raft log: %w", err)
	}
	s.first, s.last = 0, 0
	return s, nil
}

// staleLog reports whether the state file has superseded the log. This is the case if the log
// ends before the applied index, or has a different term at that index. All committed entries
// of such a log are already in the state file.
func staleLog(l *raftlog.Log, s state) (bool, error) {
	if s.last == 0 || s.applied == 0 {
		return false, nil
	}
	if s.last < s.applied {
		return true, nil
	}
	if s.first > s.applied {
		return false, nil // the log starts right after the applied index
	}
	var e raft.Log
	if err := l.GetLog(s.applied, &e); err != nil {
		return false, fmt.Errorf("raft log entry %d: %w", s.applied, err)
	}
	return e.Term != s.appliedTerm, nil
}

func readState(l *raftlog.Log, applied func() (index, term uint64)) (s state, err error) {
	s.applied, s.appliedTerm = applied()
	if s.first, err = l.FirstIndex(); err != nil {
		return s, fmt.Errorf("raft log: %w", err)
	}
	if s.last, err = l.LastIndex(); err != nil {
		return s, fmt.Errorf("raft log: %w", err)
	}
	if s.term, err = l.GetUint64([]byte(currentTermKey)); err != nil {
		return s, fmt.Errorf("raft's stable store: %w", err)
	}
	return s, nil
}

// errInUse means that another process has locked the cluster directory. Without this lock, a
// second process would block forever while opening the Raft log.
var errInUse = errors.New("another process uses this directory")

// lockDir creates dir and locks it for this process until the returned file is closed.
func lockDir(dir string) (*filelock.File, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("cluster directory: %w", err)
	}
	f, err := os.OpenFile(filepath.Join(dir, "lock"), os.O_CREATE|os.O_RDWR, 0o600)
	if err != nil {
		return nil, fmt.Errorf("cluster directory: %w", err)
	}
	lock, err := filelock.Lock(f)
	if err == nil {
		return &lock, nil
	}
	_ = lock.Close()
	if errors.Is(err, filelock.ErrLocked) {
		err = errInUse
	}
	return nil, fmt.Errorf("lock cluster directory: %w", err)
}
