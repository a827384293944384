package store

import (
	"os"
	"path/filepath"
	"testing"
)

// TestCrashWhileRestoring recreates the files that a crash leaves at each step of Restore.
func TestCrashWhileRestoring(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 100)
	raw := source.snapshot()
	tests := []struct {
		name     string
		temp     []byte // content of the temporary file
		replaced bool   // whether the rename happened before the crash
	}{
		{"while receiving", raw[:len(raw)/3], false},
		{"before the rename", raw, false},
		{"after the rename", nil, true},
	}
	for _, tt := range tests {
		h := newHarness(t)
		h.applyRandom(5, 20)
		want := h.sum()
		h.Store.Close()
		if tt.temp != nil {
			if err := os.WriteFile(h.path+restoreSuffix, tt.temp, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if tt.replaced {
			want = source.sum()
			if err := os.WriteFile(h.path, raw, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		h.open()
		if h.sum() != want {
			t.Errorf("crash %s: the store reopened with the wrong state", tt.name)
		}
		if left, _ := filepath.Glob(h.path + ".*"); len(left) > 0 {
			t.Errorf("%s: temporary files = %v, want none", tt.name, left)
		}
	}
}

// TestCrashWhileMoving simulates a crash before and after the rename in RestoreFile.
func TestCrashWhileMoving(t *testing.T) {
	source := newHarness(t)
	source.applyRandom(1, 100)
	raw := source.snapshot()
	for _, moved := range []bool{false, true} {
		h := newHarness(t)
		h.applyRandom(5, 20)
		want := h.sum()
		// Simulate the crash. RestoreFile changes nothing before the rename, so the test does
		// not need to call it here.
		h.Store.Close()
		path := h.writeReceived(raw)
		if moved {
			if err := os.Rename(path, h.path); err != nil {
				t.Fatal(err)
			}
			want = source.sum()
		}
		h.open()
		if h.sum() != want {
			t.Errorf("file renamed = %t: the store reopened with the wrong state", moved)
		}
		if moved {
			continue
		}
		if err := h.RestoreFile(path); err != nil || h.sum() != source.sum() {
			t.Errorf("RestoreFile after the crash = %v, want nil and the source's state", err)
		}
	}
}
