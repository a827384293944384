package store

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"os"
)

// A Snapshot is a consistent view of the state at one log index. It does not block Apply, but the
// state file grows until Close or UseCopy. Package spill limits that growth.
type Snapshot struct {
	Index, Term        uint64 // position of the last applied Raft log entry
	ConfigurationIndex uint64
	Configuration      []byte
	Size               int64 // exact number of bytes that WriteTo writes

	path  string // of the state file
	file  *file  // nil after Close
	head  []byte // bbolt's two meta pages
	pages *snapshotPages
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
	head := headWriter{make([]byte, 0, 2*f.pageSize)}
	err = guard(func() (err error) {
		// Only WriteTo yields the meta pages of a transaction. Later commits overwrite those of the file.
		if _, err := tx.WriteTo(&head); !head.full() {
			return err
		}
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
		Size: tx.Size(), path: s.path, file: f, head: head.bytes, pages: &snapshotPages{tx: tx, source: f.pages},
	}, nil
}

// A headWriter keeps the first bytes that are written to it, and fails as soon as it is full.
type headWriter struct{ bytes []byte }

func (w *headWriter) Write(p []byte) (int, error) {
	n := min(len(p), cap(w.bytes)-len(w.bytes))
	w.bytes = append(w.bytes, p[:n]...)
	if w.full() {
		return n, io.ErrShortWrite
	}
	return n, nil
}

func (w *headWriter) full() bool { return len(w.bytes) == cap(w.bytes) }

// WriteTo writes the state file as it was at the start of the snapshot.
func (n *Snapshot) WriteTo(w io.Writer) (int64, error) {
	if n.file == nil {
		return 0, fmt.Errorf("write snapshot: %w", ErrClosed)
	}
	return io.CopyN(w, n.Reader(), n.Size)
}

// Reader returns the bytes that WriteTo writes. Several readers may run at once, until Close.
func (n *Snapshot) Reader() io.Reader {
	headSize := int64(len(n.head))
	return io.MultiReader(bytes.NewReader(n.head), io.NewSectionReader(n.pages, headSize, n.Size-headSize))
}

// Close ends the snapshot.
func (n *Snapshot) Close() error {
	if n.file == nil {
		return nil
	}
	err := n.pages.replace(nil)
	n.file.readers.Done()
	n.file = nil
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
