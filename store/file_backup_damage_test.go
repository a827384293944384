package store

import (
	"bytes"
	"encoding/binary"
	"io"
	"os"
	"testing"
)

// The small file has pages below the root, but ends within the first block of the backup.
func TestBackupReportsEachDamagedPageBeforeItWrites(t *testing.T) {
	for _, messages := range []int{15, 300} {
		h := newHarness(t)
		for range messages {
			h.accept(message("shop"))
		}
		raw, page := h.snapshot(), os.Getpagesize()
		used, err := walkPages(h.file.pages, int64(len(raw)), int64(page), binary.NativeEndian.Uint64(raw[metaRootOffset:]), noFreelist)
		if err != nil {
			t.Fatal(err)
		}
		for id := 2; id < len(used); id++ {
			intact := raw[id*page:][:page]
			hasHeader := binary.NativeEndian.Uint64(intact) == uint64(id)
			if !used[id] || !hasHeader {
				continue
			}
			overwritePage(t, h.Store.path, id, make([]byte, page))
			var backup bytes.Buffer
			if err := tryBackup(h.Store, &backup); !isDamage(err) || backup.Len() > 0 {
				t.Errorf("page %d of %d: error = %v after %d bytes, want damage and no bytes", id, len(used), err, backup.Len())
			}
			overwritePage(t, h.Store.path, id, intact)
		}
	}
}

func tryBackup(s *Store, w io.Writer) error {
	snap, err := s.Snapshot()
	if err != nil {
		return err
	}
	defer snap.Close()
	return snap.WriteBackup(w)
}

func overwritePage(t *testing.T, path string, id int, page []byte) {
	t.Helper()
	f, err := os.OpenFile(path, os.O_WRONLY, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	if _, err := f.WriteAt(page, int64(id*len(page))); err != nil {
		t.Fatal(err)
	}
}
