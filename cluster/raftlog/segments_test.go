package raftlog

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/hashicorp/raft"
)

func openTestSegments(t *testing.T, dir string, size int64) *segmentFiles {
	t.Helper()
	f, err := openSegmentFiles(dir, size, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(f.close)
	return f
}

// written reports whether all blocks of a file were written. A block that is merely allocated
// does not count.
func written(t *testing.T, path string) bool {
	t.Helper()
	file, err := os.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	info, err := file.Stat()
	if err != nil {
		t.Fatal(err)
	}
	hole, err := file.Seek(0, 4) // 4 is SEEK_HOLE, which treats unwritten blocks as holes
	if errors.Is(err, syscall.EINVAL) {
		t.Skip("the file system does not support SEEK_HOLE")
	}
	if err != nil {
		t.Fatal(err)
	}
	return hole == info.Size()
}

// The Raft log is stored in segment files. The next segment is prepared in advance, as a "spare
// file" filled with zeros. The first segment is also filled with zeros. If no spare file is
// ready, Create only allocates the new segment's disk blocks. Every segment must have the right
// size and contain no old data.
func TestSegmentsArePrepared(t *testing.T) {
	const size = 1<<20 + 7
	dir := t.TempDir()
	f := openTestSegments(t, dir, size)
	create := func(name string, prepared bool) {
		t.Helper()
		w, err := f.Create(dir, name, size)
		if err != nil {
			t.Fatal(err)
		}
		// Look for holes before reading the file. Reading fills the page cache, and SEEK_HOLE
		// treats cached pages as written.
		if prepared && !written(t, filepath.Join(dir, name)) {
			t.Errorf("%s was not filled with zeros in advance", name)
		}
		b, err := os.ReadFile(filepath.Join(dir, name))
		if err != nil || len(b) != size || len(bytes.Trim(b, "\x00")) != 0 {
			t.Errorf("%s: size = %d, error = %v; want the full size and only zeros", name, len(b), err)
		}
		if _, err := w.WriteAt([]byte("entries"), size-7); err != nil {
			t.Error(err)
		}
		if err := errors.Join(w.Sync(), w.Sync(), w.Close()); err != nil {
			t.Error(err)
		}
	}
	create("1.wal", true)
	f.want()
	f.want()
	eventually(t, "a spare file", func() bool { f.mu.Lock(); defer f.mu.Unlock(); return f.ready })
	create("2.wal", true)
	create("3.wal", false) // no spare file was requested with f.want
	if _, err := f.Create(dir, "3.wal", size); !errors.Is(err, os.ErrExist) {
		t.Errorf("Create of an existing segment = %v, want ErrExist", err)
	}
	f.want()
	eventually(t, "a spare file", func() bool { f.mu.Lock(); defer f.mu.Unlock(); return f.ready })
	if _, err := f.Create(dir, "3.wal", size); !errors.Is(err, os.ErrExist) {
		t.Errorf("with a spare file ready: Create returned %v for an existing segment, want ErrExist", err)
	}
	if w, err := f.Create(dir, "4.wal", 2*size); err != nil {
		t.Error(err)
	} else if info, err := os.Stat(filepath.Join(dir, "4.wal")); err != nil || info.Size() != 2*size {
		t.Errorf("segment size = %v, error = %v; want twice the spare file's size", info.Size(), err)
	} else {
		w.Close()
	}
}

// After a crash, the log must not use a leftover spare file. That file may be incomplete, or
// may even contain log entries. A spare file is renamed when it becomes a segment, and a crash
// can undo the rename.
func TestSpareOfACrashIsNotUsed(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{spareName, "00000000000000000001-0000000000000001.wal"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(strings.Repeat("entries", 100)), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	f := openTestSegments(t, dir, 700)
	if _, err := os.Stat(filepath.Join(dir, spareName)); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("Stat of the old spare file = %v, want ErrNotExist", err)
	}
	w, err := f.Create(dir, "2.wal", 700)
	if err != nil {
		t.Fatal(err)
	}
	defer w.Close()
	b := make([]byte, 700)
	if _, err := w.ReadAt(b, 0); err != nil || len(bytes.Trim(b, "\x00")) != 0 {
		t.Errorf("start of the new segment = %q, error = %v; want only zeros", b[:7], err)
	}
}

// If writing the spare file fails, the log removes that file. Create must still be able to make
// the next segment.
func TestLogGoesOnWithoutASpare(t *testing.T) {
	dir := t.TempDir()
	f := openTestSegments(t, dir, 64<<10)
	spare := filepath.Join(dir, spareName)
	for _, name := range []string{"1.wal", "2.wal"} {
		w, err := f.Create(dir, name, 64<<10)
		if err != nil {
			t.Fatal(err)
		}
		w.Close()
		if err := os.Mkdir(spare, 0o700); err != nil {
			t.Fatal(err)
		}
		f.want()
		eventually(t, "the unusable spare file to be removed", func() bool { _, err := os.Stat(spare); return errors.Is(err, os.ErrNotExist) })
	}
}

// When half of a segment is used, the log starts to prepare the next segment. Close does not
// wait for this work to finish. The log can be opened again afterwards.
func TestHalfFullSegmentPreparesTheNext(t *testing.T) {
	opts := Options{
		Dir: t.TempDir(), SegmentBytes: 8 << 20, MaxBytes: 64 << 20, Fault: NewFault(nil), Log: slog.New(slog.DiscardHandler),
	}
	l, err := Open(opts)
	if err != nil {
		t.Fatal(err)
	}
	const entries = 45 // more than half of a segment
	for i := uint64(1); i <= entries; i++ {
		if err := l.StoreLog(&raft.Log{Index: i, Term: 1, Data: make([]byte, 100<<10)}); err != nil {
			t.Fatal(err)
		}
	}
	eventually(t, "a spare file", func() bool { _, err := os.Stat(filepath.Join(opts.Dir, spareName)); return err == nil })
	if err := l.Close(); err != nil {
		t.Error(err)
	}
	if l, err = Open(opts); err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	if last, err := l.LastIndex(); last != entries || err != nil {
		t.Errorf("LastIndex = %d, %v; want %d", last, err, entries)
	}
}
