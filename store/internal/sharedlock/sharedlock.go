// Package sharedlock lets one process open a bbolt file twice: once to read and once to write.
//
// bbolt locks its file with flock, so a writer normally excludes every reader. Duplicates of a
// file descriptor share one lock, so they do not exclude each other.
package sharedlock

import (
	"errors"
	"os"
	"time"

	bolt "go.etcd.io/bbolt"
	berrors "go.etcd.io/bbolt/errors"
	"golang.org/x/sys/unix"
)

const retryInterval = 50 * time.Millisecond

// OpenReader opens f read-only, and locks out all other processes. If the file is still in use
// after o.Timeout, the error is bbolt's ErrTimeout.
func OpenReader(f *os.File, o bolt.Options) (*bolt.DB, error) {
	o.ReadOnly, o.InitialMmapSize = true, 0
	for deadline := time.Now().Add(o.Timeout); ; time.Sleep(retryInterval) {
		db, err := openDuplicate(f, o)
		if err != nil {
			return nil, err
		}
		if err = unix.Flock(int(f.Fd()), unix.LOCK_EX|unix.LOCK_NB); err == nil {
			return db, nil
		}
		// A failed flock call also releases bbolt's read lock, so the handle is no longer safe.
		if err = errors.Join(err, db.Close()); !errors.Is(err, unix.EWOULDBLOCK) {
			return nil, err
		}
		if time.Now().After(deadline) {
			return nil, berrors.ErrTimeout
		}
	}
}

// OpenWriter opens f for writing. Call it after OpenReader, and close the reader before the
// first write. The writer keeps the lock after the reader and f are closed.
func OpenWriter(f *os.File, o bolt.Options) (*bolt.DB, error) {
	o.ReadOnly = false
	return openDuplicate(f, o)
}

func openDuplicate(f *os.File, o bolt.Options) (*bolt.DB, error) {
	o.OpenFile = func(name string, _ int, _ os.FileMode) (*os.File, error) {
		fd, err := unix.FcntlInt(f.Fd(), unix.F_DUPFD_CLOEXEC, 0)
		if err != nil {
			return nil, &os.PathError{Op: "dup", Path: name, Err: err}
		}
		return os.NewFile(uintptr(fd), name), nil
	}
	return bolt.Open(f.Name(), 0, &o)
}
