package store

import (
	"os"
	"syscall"

	bolt "go.etcd.io/bbolt"
)

// ReleasePages removes the pages of the state file from the resident memory of the process. The
// pages stay in the kernel's page cache, and later reads map them again.
func ReleasePages(s *Store) error {
	return s.read(func(tx *bolt.Tx) error { // the transaction keeps bbolt from moving its memory map
		_, _, errno := syscall.Syscall(syscall.SYS_MADVISE, tx.DB().Info().Data, uintptr(tx.Size()), syscall.MADV_DONTNEED)
		if errno != 0 {
			return os.NewSyscallError("madvise", errno)
		}
		return nil
	})
}
