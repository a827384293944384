// Package idlememory returns unused memory to the operating system after a period of load.
//
// The Go runtime keeps the memory of a load peak for minutes, because an idle process rarely
// collects garbage.
package idlememory

import (
	"context"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

const (
	checkEvery = time.Second
	idleBytes  = 1 << 20  // the process is idle if it allocates less than this between two checks
	minBytes   = 32 << 20 // minimum allocation between two releases
)

// Run releases unused heap memory whenever the process becomes idle after a load. It then also
// calls releaseOther. Run returns when ctx ends.
func Run(ctx context.Context, releaseOther func()) {
	samples := []metrics.Sample{{Name: "/gc/heap/allocs:bytes"}, {Name: "/gc/heap/live:bytes"}}
	tick := time.NewTicker(checkEvery)
	defer tick.Stop()
	var seen allocations
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return
		}
		metrics.Read(samples)
		if seen.shouldRelease(samples[0].Value.Uint64(), samples[1].Value.Uint64()) {
			runtime.GC() // a sync.Pool keeps its contents until the second collection
			debug.FreeOSMemory()
			releaseOther()
		}
	}
}

// allocations holds the total number of bytes that the process had allocated at earlier times.
type allocations struct{ atCheck, atRelease uint64 }

// shouldRelease records a check and reports whether to release memory. The cost of a collection
// grows with the live heap, so a large heap is released less often.
func (a *allocations) shouldRelease(allocated, live uint64) bool {
	idle := allocated-a.atCheck < idleBytes
	a.atCheck = allocated
	if !idle || allocated-a.atRelease < max(minBytes, live) {
		return false
	}
	a.atRelease = allocated
	return true
}
