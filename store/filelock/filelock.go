// Package filelock locks a file or a folder against other processes.
package filelock

import (
	"os"
	"syscall"
)

// ErrLocked means that the lock is held through another open file, usually by another process.
var ErrLocked = syscall.EWOULDBLOCK

// A File releases its lock when it is closed.
type File struct{ *os.File }

// Lock takes the exclusive lock of f without waiting. The caller must close the result, also after an error.
func Lock(f *os.File) (File, error) {
	return File{f}, syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB)
}

// Close unlocks and closes the file. Closing alone would leave the lock with any child that
// another goroutine has forked, until that child executes its program.
func (f File) Close() error {
	_ = syscall.Flock(int(f.Fd()), syscall.LOCK_UN) // Some file systems have no locks.
	return f.File.Close()
}
