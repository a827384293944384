package raftlog

import (
	"errors"
	"math"
	"os"
	"path/filepath"
	"runtime"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// This test can fail only where the file system uses large folios.
func TestSmallAppendCountsAsSmallWrite(t *testing.T) {
	const size = 1 << 20
	dir := t.TempDir()
	w, err := openTestSegments(t, dir, size).Create(dir, "a.wal", size)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	runtime.LockOSThread()
	defer runtime.UnlockOSThread()
	least := int64(math.MaxInt64) // Another program's sync can add to a single figure.
	for offset := range int64(20) {
		var before, after unix.Rusage
		touched := os.Chtimes(filepath.Join(dir, "a.wal"), time.Now(), time.Now()) // pays for the inode
		first := unix.Getrusage(unix.RUSAGE_THREAD, &before)
		_, err := w.WriteAt([]byte{1}, offset)
		if err := errors.Join(touched, first, err, unix.Getrusage(unix.RUSAGE_THREAD, &after), w.Sync()); err != nil {
			t.Fatal(err)
		}
		least = min(least, 512*int64(after.Oublock-before.Oublock))
	}
	if limit := 4 * int64(os.Getpagesize()); least > limit {
		t.Errorf("an append of one byte counts as %d bytes, want at most %d", least, limit)
	}
}
