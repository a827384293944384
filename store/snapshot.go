package store

import (
	"errors"
	"fmt"
	"io"
	"os"

	bolt "go.etcd.io/bbolt"
)

// A Snapshot is a consistent view of the state at one log index. It does not block Apply. Close
// it promptly: while it is open, bbolt cannot reuse freed pages, so the file grows.
type Snapshot struct {
	Index, Term        uint64 // position of the last applied Raft log entry
	ConfigurationIndex uint64
	Configuration      []byte
	Size               int64 // exact number of bytes that WriteTo writes

	tx   *bolt.Tx
	file *file
}

// Snapshot begins a snapshot.
func (s *Store) Snapshot() (*Snapshot, error) {
	f, err := s.acquire()
	if err != nil {
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	tx, err := f.db.Begin(false)
	if err != nil {
		f.readers.Done()
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	var h header
	err = guard(func() (err error) {
		h, err = readHeader(tx)
		return err
	})
	if err != nil {
		err = rollback(tx, markDamage(err))
		f.readers.Done()
		return nil, fmt.Errorf("snapshot: %w", err)
	}
	return &Snapshot{
		Index: h.meta.index, Term: h.meta.term,
		ConfigurationIndex: h.meta.confIndex, Configuration: h.configuration,
		Size: tx.Size(), tx: tx, file: f,
	}, nil
}

// WriteTo writes the state file as it was at the start of the snapshot.
func (n *Snapshot) WriteTo(w io.Writer) (int64, error) {
	if n.tx == nil {
		return 0, fmt.Errorf("write snapshot: %w", ErrClosed)
	}
	return n.tx.WriteTo(w)
}

// Close ends the snapshot.
func (n *Snapshot) Close() error {
	if n.tx == nil {
		return nil
	}
	err := n.tx.Rollback()
	n.tx = nil
	n.file.readers.Done()
	return err
}

// Restore replaces the state with a snapshot from another node. It waits until all readers of
// the old file are done. The applied index must never decrease, so Restore ignores a snapshot
// that is not newer than the state.
//
// The received file is renamed into place atomically. A crash before the rename leaves the old
// state, and the next Open removes the received file. A crash after the rename leaves the new
// state.
func (s *Store) Restore(r io.Reader) error {
	s.turn.Lock()
	defer s.turn.Unlock()
	if err := s.commit(); err != nil {
		return err
	}
	temp := s.path + restoreSuffix
	err := receive(r, temp)
	if err == nil {
		err = s.installSnapshot(temp)
	}
	if err != nil {
		return fmt.Errorf("restore: %w", errors.Join(err, removeLeftovers(s.path)))
	}
	return nil
}

// RestoreFile is like Restore for a complete snapshot file on the same file system. It moves
// the file instead of copying it. On success, path no longer exists. After an error or crash
// before the rename, the file is still at path.
func (s *Store) RestoreFile(path string) error {
	s.turn.Lock()
	defer s.turn.Unlock()
	if err := s.commit(); err != nil {
		return err
	}
	err := syncFile(path)
	if err == nil {
		err = s.installSnapshot(path)
	}
	if err != nil {
		return fmt.Errorf("restore: %w", err)
	}
	return nil
}

// syncFile sets a file's mode to 0600 and syncs it, in preparation for a rename.
func syncFile(path string) error {
	f, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	return errors.Join(f.Chmod(0o600), f.Sync(), f.Close())
}

// installSnapshot makes the file at path the new state. The file must be complete and synced.
// installSnapshot refuses an invalid file or a file from another cluster. It deletes a file
// that is not newer than the current state.
func (s *Store) installSnapshot(path string) error {
	h, err := s.inspect(path)
	switch {
	case err != nil:
		return err
	case s.foreign(&h):
		return fmt.Errorf("the snapshot belongs to cluster %q, but this node belongs to %q", h.cluster, s.machine.cluster)
	case s.otherLineage(&h):
		return fmt.Errorf("the snapshot has epoch %d, lineage %s, index %d, but this node has epoch %d, lineage %s, index %d: they diverged at a recovery; "+
			"choose the node whose state to discard, empty its data directory and join it again",
			h.meta.epoch, h.meta.lineage, h.meta.index, s.machine.meta.epoch, s.machine.meta.lineage, s.machine.meta.index)
	case h.meta.index <= s.machine.meta.index:
		s.log.Info("snapshot ignored because it is not ahead of the state", "index", h.meta.index)
		return os.Remove(path)
	}
	l, err := s.load(path)
	if err != nil {
		return err
	}
	if err := install(path, s.path); err != nil {
		if _, gone := os.Stat(path); gone != nil {
			// The file was renamed, but the directory sync failed. A crash could undo the
			// rename, so the node must restart.
			s.failed = fmt.Errorf("restore: %w", err)
		}
		return errors.Join(err, l.file.close())
	}
	return s.swap(l)
}

// foreign reports whether the snapshot with header h belongs to another cluster. A new node has
// no cluster id yet, so it accepts a snapshot from any cluster.
func (s *Store) foreign(h *header) bool {
	m := &s.machine.meta
	if h.cluster == s.machine.cluster || m.index == 0 {
		return false
	}
	return m.named != 0 || h.meta.named == 0
}

// receive writes r to a file and syncs it.
func receive(r io.Reader, path string) error {
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_TRUNC, 0o600)
	if err != nil {
		return err
	}
	if _, err := io.Copy(f, r); err != nil {
		return errors.Join(fmt.Errorf("receive: %w", err), f.Close())
	}
	return errors.Join(f.Sync(), f.Close())
}

// swap makes l the current state. It waits for all readers of the old file, and then closes
// that file.
func (s *Store) swap(l *loadedState) error {
	// The snapshot skips log entries, and one of them may have changed the leader. So the
	// leader is now unknown.
	s.begins.setLeader("")
	s.mu.Lock()
	old := s.file
	s.machine, s.file, s.view = l.machine, l.file, l.view
	s.registryVersion++
	s.wake(1<<WatchSend | 1<<WatchOutbox | 1<<WatchPolicy | 1<<WatchResolve | 1<<WatchOutcome | 1<<WatchRegistry)
	s.mu.Unlock()
	s.log.Info("state restored from a snapshot", "index", l.view.meta.index, "term", l.view.meta.term)
	s.recall()
	return old.close()
}
