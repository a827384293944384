package store

import (
	"bytes"
	"os"
	"syscall"
	"testing"
)

// The state file contains message texts and phone numbers. So only its owner may read it,
// regardless of the umask. This also applies to a file that is restored from a snapshot.
func TestFileIsAccessibleOnlyToTheOwner(t *testing.T) {
	old := syscall.Umask(0)
	defer syscall.Umask(old)
	h, follower := newHarness(t), newHarness(t)
	h.applyRandom(1, 10)
	if err := follower.Restore(bytes.NewReader(h.snapshot())); err != nil {
		t.Fatal(err)
	}
	for name, path := range map[string]string{"new": h.path, "restored": follower.path} {
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if info.Mode().Perm() != 0o600 {
			t.Errorf("%s file: mode = %v, want 0600", name, info.Mode())
		}
	}
}
