package raftlog

import (
	"errors"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/hashicorp/raft-wal/fs"
	"github.com/hashicorp/raft-wal/types"

	"smppbridge/store"
)

// segmentFiles creates the segment files for the library raft-wal. It prepares each file so
// that syncing an append writes no metadata.
//
// If a file is allocated but unwritten, each sync must also record the newly used blocks. On
// ext4 that needs a journal transaction, which doubles the time of a sync. So the next
// segment's file is filled with zeros in the background, and appends are synced with fdatasync.
// If that file is not ready in time, raft-wal allocates the segment as usual.
type segmentFiles struct {
	*fs.FS
	dir  string
	size int64
	log  *slog.Logger

	// A signal on this channel requests the next segment's file. The signal is sent when half a
	// segment has been appended.
	wanted   chan struct{}
	stopping chan struct{}
	stopped  chan struct{}

	mu    sync.Mutex
	ready bool // whether the next segment's file is prepared (guarded by mu)
}

// spareName is the name of the spare file, which is filled with zeros and will become the next
// segment. raft-wal ignores a file with this name.
const spareName = "next-segment"

// The spare file is written and synced in pieces, at no more than 16 MiB/s. Faster writing
// would delay appends to the Raft log.
const (
	zeroPiece = 256 << 10
	zeroPause = 15 * time.Millisecond
)

var errStopping = errors.New("the log is being closed")

// openSegmentFiles returns the segmentFiles for dir. No other process may be using dir. An
// existing spare file is removed, because a crash may have damaged it. If the Raft log is new,
// the file for its first segment is prepared at once.
func openSegmentFiles(dir string, size int64, log *slog.Logger) (*segmentFiles, error) {
	f := &segmentFiles{FS: fs.New(), dir: dir, size: size, log: log,
		wanted: make(chan struct{}, 1), stopping: make(chan struct{}), stopped: make(chan struct{})}
	if err := os.Remove(f.spare()); err != nil && !errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("raft log: %w", err)
	}
	segments, err := listSegments(dir)
	if err != nil {
		return nil, err
	}
	if len(segments) == 0 {
		f.prepare(0)
	}
	go f.run()
	return f, nil
}

func (f *segmentFiles) spare() string { return filepath.Join(f.dir, spareName) }

// want requests a spare file from the background goroutine.
func (f *segmentFiles) want() {
	select {
	case f.wanted <- struct{}{}:
	default:
	}
}

// run prepares spare files until f is closed.
func (f *segmentFiles) run() {
	defer close(f.stopped)
	for {
		select {
		case <-f.wanted:
			f.prepare(zeroPause)
		case <-f.stopping:
			return
		}
	}
}

func (f *segmentFiles) close() {
	close(f.stopping)
	<-f.stopped
}

// prepare creates a spare file if none exists. An error is only logged, because the Raft log
// also works without a spare file. If the disk is full or broken, the next append will report
// that.
func (f *segmentFiles) prepare(pause time.Duration) {
	f.mu.Lock()
	ready := f.ready
	f.mu.Unlock()
	if ready {
		return
	}
	if err := f.fill(pause); err != nil {
		os.Remove(f.spare())
		if !errors.Is(err, errStopping) {
			f.log.Info("cannot prepare the next raft log segment", "err", err)
		}
		return
	}
	f.mu.Lock()
	f.ready = true
	f.mu.Unlock()
}

// fill writes the spare file and pauses after each piece.
func (f *segmentFiles) fill(pause time.Duration) (err error) {
	file, err := os.OpenFile(f.spare(), os.O_CREATE|os.O_TRUNC|os.O_WRONLY, 0o600)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	for left := f.size; left > 0; left -= zeroPiece {
		if err := writeZeros(file, min(left, zeroPiece)); err != nil {
			return err
		}
		if pause == 0 {
			continue
		}
		if err := file.Sync(); err != nil {
			return err
		}
		select {
		case <-time.After(pause):
		case <-f.stopping:
			return errStopping
		}
	}
	return file.Sync()
}

// writeZeros writes one page at a time. Linux can cache a larger write as one unit (a folio). It
// then counts that whole unit as written for each small append.
func writeZeros(file *os.File, size int64) error {
	page := int64(os.Getpagesize())
	zeros := make([]byte, page)
	for ; size > 0; size -= page {
		if _, err := file.Write(zeros[:min(size, page)]); err != nil {
			return err
		}
	}
	return nil
}

// Create implements types.VFS.
func (f *segmentFiles) Create(dir, name string, size uint64) (types.WritableFile, error) {
	path := filepath.Join(dir, name)
	if file, err := f.take(path, int64(size)); file != nil || err != nil {
		return file, err
	}
	created, err := f.FS.Create(dir, name, size)
	if err != nil {
		return nil, err
	}
	if err := created.Close(); err != nil {
		return nil, err
	}
	return openSegmentFile(dir, path)
}

// take renames the spare file to path and opens it. It returns nil if there is no spare file of
// this size.
func (f *segmentFiles) take(path string, size int64) (types.WritableFile, error) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.ready || size != f.size {
		return nil, nil
	}
	if _, err := os.Lstat(path); !errors.Is(err, os.ErrNotExist) {
		return nil, errors.Join(fmt.Errorf("create %s: %w", filepath.Base(path), os.ErrExist), err)
	}
	if err := os.Rename(f.spare(), path); err != nil {
		return nil, err
	}
	f.ready = false
	return openSegmentFile(filepath.Dir(path), path)
}

// OpenWriter implements types.VFS.
func (f *segmentFiles) OpenWriter(dir, name string) (types.WritableFile, error) {
	return openSegmentFile(dir, filepath.Join(dir, name))
}

// A segmentFile is the segment that entries are appended to.
type segmentFile struct {
	*os.File
	dir   string
	named bool // whether Sync has synced the directory entry
}

func openSegmentFile(dir, path string) (types.WritableFile, error) {
	file, err := os.OpenFile(path, os.O_RDWR, 0)
	if err != nil {
		return nil, err
	}
	return &segmentFile{File: file, dir: dir}, nil
}

// Sync implements types.WritableFile. The first call also syncs the file's metadata and its
// directory entry. Neither changes later, so further calls sync only the data.
func (f *segmentFile) Sync() error {
	if f.named {
		return fdatasync(f.File)
	}
	if err := f.File.Sync(); err != nil {
		return err
	}
	if err := store.SyncDir(f.dir); err != nil {
		return err
	}
	f.named = true
	return nil
}
