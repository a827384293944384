package raftlog

import (
	"bytes"
	"errors"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/hashicorp/raft-wal/metadb"
)

func isDamage(err error) bool { return errors.As(err, new(interface{ Damaged() bool })) }

// openChanged opens a copy of the log in source, after change has damaged the named file.
func openChanged(t *testing.T, source, name string, change func(path string) error) error {
	t.Helper()
	dir := t.TempDir()
	if err := errors.Join(os.CopyFS(dir, os.DirFS(source)), change(filepath.Join(dir, name))); err != nil {
		t.Fatal(err)
	}
	l, err := Open(Options{Dir: dir, SegmentBytes: walSegment, Fault: NewFault(nil), Log: slog.New(slog.DiscardHandler)})
	if err != nil {
		return err
	}
	_, err = l.GetUint64([]byte("term"))
	return errors.Join(err, l.SetUint64([]byte("term"), 4), l.Close())
}

func TestOpenNamesADamagedFile(t *testing.T) {
	source := t.TempDir()
	w := openWAL(t, source, &metadb.BoltMetaDB{})
	for i := range uint64(100) { // more than one segment
		if err := w.StoreLog(walEntry(i + 1)); err != nil {
			t.Fatal(err)
		}
	}
	if err := errors.Join(w.SetUint64([]byte("term"), 3), w.Close()); err != nil {
		t.Fatal(err)
	}
	intact, err := os.ReadFile(filepath.Join(source, metadb.FileName))
	if err != nil {
		t.Fatal(err)
	}
	withMeta := func(content []byte) error {
		return openChanged(t, source, metadb.FileName, func(path string) error { return os.WriteFile(path, content, 0o600) })
	}
	namesMeta := func(err error) bool { return isDamage(err) && strings.Contains(err.Error(), metadb.FileName) }

	page, refused := os.Getpagesize(), 0
	for _, size := range []int{0, 1, page, 2 * page, 3 * page} {
		if err := withMeta(intact[:size]); !namesMeta(err) {
			t.Errorf("the first %d bytes: Open = %v, want damage", size, err)
		}
	}
	for at := 0; at < len(intact); at += page {
		zeroed := bytes.Clone(intact)
		clear(zeroed[at : at+page])
		if err := withMeta(zeroed); namesMeta(err) {
			refused++
		} else if err != nil {
			t.Errorf("zeros at %d: Open = %v, want damage or success", at, err)
		}
	}
	if refused < 2 {
		t.Errorf("%d zeroed pages are refused, want at least the root and the list of free pages", refused)
	}
	if err := openChanged(t, source, metadb.FileName, os.Remove); !namesMeta(err) {
		t.Errorf("a missing file: Open = %v, want damage", err)
	}

	const sealed = "00000000000000000001-0000000000000000.wal"
	for _, change := range []func(string) error{os.Remove, func(path string) error { return os.Truncate(path, 0) }} {
		if err := openChanged(t, source, sealed, change); !isDamage(err) {
			t.Errorf("a missing or empty segment: Open = %v, want damage", err)
		}
	}
	// A directory causes an error of the operating system, for root too.
	unreadable := func(path string) error { return errors.Join(os.Remove(path), os.Mkdir(path, 0o700)) }
	if err := openChanged(t, source, metadb.FileName, unreadable); err == nil || isDamage(err) {
		t.Errorf("an unreadable file: Open = %v, want another error than damage", err)
	}
}
