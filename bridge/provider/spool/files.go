package spool

import (
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"smppbridge/store"
)

const (
	maxBytes = 64 << 20 // limit on the total size of all files
	// Each file counts as at least blockSize bytes. So maxBytes also limits the number of
	// files.
	blockSize = 4 << 10
	extension = ".json"
)

var (
	errFull   = errors.New("the spool is full")
	errClosed = errors.New("the node is stopping")
)

// files manages the directory of a Spool.
type files struct {
	dir    string
	writes sync.WaitGroup

	mu     sync.Mutex
	sizes  map[string]int64 // size of each complete file by path, guarded by mu
	used   int64            // total bytes including unfinished writes, guarded by mu
	closed bool             // guarded by mu
}

func openFiles(dir string) (*files, error) {
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return nil, err
	}
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	f := &files{dir: dir, sizes: map[string]int64{}}
	for _, e := range entries {
		if e.IsDir() || filepath.Ext(e.Name()) != extension {
			continue
		}
		info, err := e.Info()
		if err != nil {
			return nil, err
		}
		size := max(info.Size(), blockSize)
		f.sizes[filepath.Join(dir, e.Name())] = size
		f.used += size
	}
	return f, store.SyncDir(filepath.Dir(dir))
}

// add writes one file durably.
func (f *files) add(content []byte) error {
	size := max(int64(len(content)), blockSize)
	if err := f.reserve(size); err != nil {
		return err
	}
	defer f.writes.Done()
	path, err := f.write(content)
	f.mu.Lock()
	defer f.mu.Unlock()
	if err != nil {
		f.used -= size
		return err
	}
	f.sizes[path] = size
	return nil
}

// reserve reserves space for a write. It fails if the spool is full or closed.
func (f *files) reserve(size int64) error {
	f.mu.Lock()
	defer f.mu.Unlock()
	switch {
	case f.closed:
		return errClosed
	case f.used+size > maxBytes:
		return errFull
	}
	f.used += size
	f.writes.Add(1)
	return nil
}

// write creates a new file. A crash can leave the file incomplete. Spool.replay can safely
// delete such a file, because the data was never acknowledged to its sender.
func (f *files) write(content []byte) (path string, err error) {
	file, err := os.CreateTemp(f.dir, strconv.FormatInt(time.Now().UnixNano(), 10)+"-*"+extension)
	if err != nil {
		return "", err
	}
	_, err = file.Write(content)
	if err = errors.Join(err, file.Sync(), file.Close(), store.SyncDir(f.dir)); err != nil {
		return "", errors.Join(err, os.Remove(file.Name()))
	}
	return file.Name(), nil
}

// list returns the paths of the files, oldest first.
func (f *files) list() []string {
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Sorted(maps.Keys(f.sizes))
}

// remove deletes a file. The deletion is not synced, so after a crash the file may reappear and
// be replayed again. This is harmless, because the store ignores duplicates.
func (f *files) remove(path string) error {
	if err := os.Remove(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.used -= f.sizes[path]
	delete(f.sizes, path)
	return nil
}

// close refuses new writes and waits for writes in progress.
func (f *files) close() {
	f.mu.Lock()
	f.closed = true
	f.mu.Unlock()
	f.writes.Wait()
}
