package service

import (
	"runtime"
	"testing"
	"testing/synctest"
	"time"
)

func TestMemoryIsReleasedOnceAfterEachLoad(t *testing.T) {
	var seen allocations
	var total uint64
	for _, check := range []struct {
		name                  string
		allocatedMiB, liveMiB uint64
		want                  bool
	}{
		{"load", 100, 10, false},
		{"light load", 2, 10, false},
		{"idle after the load", 0, 10, true},
		{"still idle", 0, 10, false},
		{"short load", 20, 10, false},
		{"idle after the short load", 0, 10, false},
		{"load with a large heap", 100, 500, false},
		{"idle with a large heap", 0, 500, false},
		{"more load with a large heap", 400, 500, false},
		{"idle after more load", 0, 500, true},
	} {
		total += check.allocatedMiB << 20
		if got := seen.shouldRelease(total, check.liveMiB<<20); got != check.want {
			t.Errorf("%s: shouldRelease = %v, want %v", check.name, got, check.want)
		}
	}
}

func TestGarbageIsReturnedToTheSystem(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		runtime.KeepAlive(make([]byte, 4*minBytes))
		released := make(chan struct{}, 1)
		go ReleaseIdleMemory(t.Context(), func() { released <- struct{}{} })
		select {
		case <-released:
		case <-time.After(time.Minute):
			t.Fatal("no memory was released")
		}
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		if kept := m.HeapSys - m.HeapReleased; kept > minBytes {
			t.Errorf("heap memory = %d bytes, want at most %d", kept, minBytes)
		}
	})
}
