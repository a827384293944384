package store

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
)

// openContent opens a state file with this content.
func openContent(t *testing.T, path string, content []byte) error {
	t.Helper()
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := Open(path, Options{NoSync: true, MmapSize: testMmap})
	if err != nil {
		return err
	}
	return s.Close()
}

func isDamage(err error) bool { return errors.As(err, new(interface{ Damaged() bool })) }

// Without the check, bbolt panics in a goroutine of its own, which ends the test binary.
func TestOpenSurvivesEachZeroedBlock(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 60)
	for range 30 {
		source.accept(message("shop"), message("bank"), message("shop"))
	}
	raw, path := source.snapshot(), filepath.Join(t.TempDir(), "state.db")
	page := os.Getpagesize()
	used, err := walkPages(source.file.pages, int64(len(raw)), int64(page), binary.NativeEndian.Uint64(raw[metaRootOffset:]), noFreelist)
	if err != nil {
		t.Fatal(err)
	}
	for _, size := range []int{page, page / 4} {
		for at := 0; at < len(raw); at += size {
			damaged := bytes.Clone(raw)
			clear(damaged[at : at+size])
			err := openContent(t, path, damaged)
			id := at / page
			// One intact meta page is enough.
			harmless := id < 2 || !used[id]
			hasHeader := at%page == 0 && binary.NativeEndian.Uint64(raw[at:]) == uint64(id)
			switch {
			case harmless && err != nil:
				t.Errorf("zeros at %d are harmless, but Open = %v", at, err)
			case !harmless && hasHeader && err == nil:
				t.Errorf("Open accepts zeros in the header of page %d", id)
			case err != nil && (!isDamage(err) || !strings.Contains(err.Error(), path)):
				t.Errorf("zeros at %d: Open = %v, want damage with the file's name", at, err)
			}
		}
	}
}

func TestOpenTellsDamageFromOtherErrors(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 60)
	raw, dir, page := source.snapshot(), t.TempDir(), os.Getpagesize()
	for _, size := range []int{0, 1, page - 1, page, 2 * page, len(raw) / 2, len(raw) - 1} {
		if err := openContent(t, filepath.Join(dir, fmt.Sprint(size)), raw[:size]); !isDamage(err) {
			t.Errorf("the first %d bytes: Open = %v, want damage", size, err)
		}
	}
	if err := openContent(t, filepath.Join(dir, "zeros"), make([]byte, len(raw))); !isDamage(err) {
		t.Errorf("only zeros: Open = %v, want damage", err)
	}
	// A directory causes an error of the operating system, for root too.
	if _, err := Open(t.TempDir(), Options{}); err == nil || isDamage(err) {
		t.Errorf("a directory: Open = %v, want another error than damage", err)
	}
}

// Reading a mapped page beyond the end of the file fails like reading a bad sector.
func TestUnreadablePageIsNoDamage(t *testing.T) {
	empty, err := os.Create(filepath.Join(t.TempDir(), "empty"))
	if err != nil {
		t.Fatal(err)
	}
	defer empty.Close()
	page := int64(os.Getpagesize())
	if _, err := walkPages(empty, 4*page, page, 3, noFreelist); !errors.Is(err, syscall.EIO) || isDamage(markDamage(err)) {
		t.Errorf("error = %v, want EIO", err)
	}
}
