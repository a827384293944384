package filelock

import (
	"errors"
	"os"
	"os/exec"
	"sync"
	"sync/atomic"
	"testing"
)

func lock(t *testing.T, dir string) (File, error) {
	t.Helper()
	f, err := os.Open(dir)
	if err != nil {
		t.Fatal(err)
	}
	return Lock(f)
}

func TestRefusedLockLeavesTheHolderItsLock(t *testing.T) {
	dir := t.TempDir()
	holder, err := lock(t, dir)
	if err != nil {
		t.Fatal(err)
	}
	defer holder.Close()
	for try := range 2 {
		other, err := lock(t, dir)
		other.Close()
		if !errors.Is(err, ErrLocked) {
			t.Fatalf("try %d: error = %v, want ErrLocked", try, err)
		}
	}
}

func TestLockIsFreeAfterCloseBesideForks(t *testing.T) {
	const forkers, forksEach = 2, 20
	dir := t.TempDir()
	var running atomic.Int32
	running.Store(forkers)
	var group sync.WaitGroup
	defer group.Wait()
	for range forkers {
		group.Go(func() {
			defer running.Add(-1)
			for range forksEach {
				if err := exec.Command("true").Run(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	for running.Load() > 0 {
		f, err := lock(t, dir)
		f.Close()
		if err != nil {
			t.Fatalf("lock after Close: %v", err)
		}
	}
}
