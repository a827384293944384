// Package memtest checks how much memory a parser needs. Only tests import it. The limits and
// their tests are listed in configs/LIMITS.md.
package memtest

import (
	"fmt"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"strings"
	"testing"
	"time"
)

// allowance is the memory that any parser may use, however small its input is.
const allowance = 8 << 20

// Size returns the size of a test's input: limit, but at most 64 KiB with the flag -short.
func Size(limit int) int {
	if testing.Short() {
		return min(limit, 64<<10)
	}
	return limit
}

// Fill returns head, as many copies of element as fit into size bytes, and tail.
func Fill(size int, head, element, tail string) string {
	return head + strings.Repeat(element, (size-len(head)-len(tail))/len(element)) + tail
}

// stopTheWorld is the GODEBUG that pauses the program during a collection. Without it, garbage
// made during a collection counts as live, and a busy machine adds to the peak.
const stopTheWorld = "gcstoptheworld=1"

// Check fails the test if the live heap grows by more than multiple times size while parse
// runs. It measures the whole process, so the test must not call t.Parallel. If the growth looks
// too large, Check runs the test again in a new process, where the measurement is slow but exact.
func Check(t *testing.T, name string, size, multiple int, parse func()) {
	t.Helper()
	exact, percent := os.Getenv("GODEBUG") == stopTheWorld, 50
	if exact {
		percent = 10
	}
	defer debug.SetGCPercent(debug.SetGCPercent(percent)) // Each collection updates the measurement.
	runtime.GC()
	before, done := liveHeap(), make(chan struct{})
	peak := make(chan int)
	go func() { // ends when parse does
		most := before
		for running := true; running; most = max(most, liveHeap()) {
			select {
			case <-done:
				running = false
			case <-time.After(time.Millisecond):
			}
		}
		peak <- most
	}()
	defer func() {
		close(done)
		used := <-peak - before
		t.Logf("%.40q: %d KiB of input, %d KiB of memory", name, size>>10, used>>10)
		switch {
		case used <= allowance+multiple*size:
		case exact:
			t.Errorf("%.40q: memory = %d times the input, want at most %d", name, used/size, multiple)
		case !t.Failed():
			repeatExactly(t)
		}
	}()
	parse()
}

// repeatExactly runs the test in a new process, because the runtime reads stopTheWorld only at its start.
func repeatExactly(t *testing.T) {
	cmd := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$", fmt.Sprint("-test.short=", testing.Short()))
	cmd.Env = append(os.Environ(), "GODEBUG="+stopTheWorld)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("with GODEBUG=%s: %v\n%s", stopTheWorld, err, out)
	}
}

func liveHeap() int {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	return int(sample[0].Value.Uint64())
}
