package store

import (
	"os"
	"path/filepath"
	"sync"

	bolt "go.etcd.io/bbolt"
)

// snapshotPages reads a snapshot's pages, first from the state file and later perhaps from a copy.
type snapshotPages struct {
	mu     sync.RWMutex // a read lock keeps the source valid
	source *os.File     // guarded by mu
	tx     *bolt.Tx     // protects the pages of the state file; nil if source is a copy (guarded by mu)
}

// ReadAt implements io.ReaderAt.
func (p *snapshotPages) ReadAt(b []byte, offset int64) (int, error) {
	p.mu.RLock()
	defer p.mu.RUnlock()
	return p.source.ReadAt(b, offset)
}

// replace releases the current source, and continues with the given one.
func (p *snapshotPages) replace(source *os.File) (err error) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.tx != nil {
		err = p.tx.Rollback()
	} else {
		err = p.source.Close()
	}
	p.tx = nil
	p.source = source
	return err
}

// Growth returns how many bytes the state file has grown since the snapshot began.
func (n *Snapshot) Growth() int64 { return max(n.file.size.Load()-n.Size, 0) }

// Dir returns the directory of the state file.
func (n *Snapshot) Dir() string { return filepath.Dir(n.path) }

// UseCopy ends the snapshot's read transaction, so that the state file can reuse its pages. The file f
// must hold the bytes of Reader. All readers continue with f, and Close closes it.
func (n *Snapshot) UseCopy(f *os.File) error { return n.pages.replace(f) }
