package service

import (
	"os"
	"runtime"
	"runtime/debug"
	"runtime/metrics"

	"github.com/KimMachineGun/automemlimit/memlimit"
)

const (
	// minGrowth is how far the heap may grow between two collections at least, within the
	// percentages below. With less, the collector's fixed costs show at full load.
	minGrowth = 96 << 20
	// A collection costs as much as the memory with pointers that it must read. Records of limits
	// have none, but binds and opt-outs do. The first cheapScan bytes cost little. For each
	// further byte, the heap may grow by growthPerScanned bytes.
	cheapScan        = 72 << 20
	growthPerScanned = 7

	minGCPercent = 25
	maxGCPercent = 300

	// limitPercent is Go's share of a cgroup's memory. SQLite, sockets and dirty pages need the rest.
	limitPercent = 80
)

// TuneCollector sets the garbage collector's pace and limit for the rest of the process's life. It
// leaves alone what the operator has set with GOGC or GOMEMLIMIT.
func TuneCollector() {
	if os.Getenv("GOGC") == "" {
		paceCollector(0)
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		// An error means that there is no cgroup, or that it has no limit.
		if limit, err := memlimit.FromCgroup(); err == nil {
			debug.SetMemoryLimit(int64(limit / 100 * limitPercent))
		}
	}
}

// paceCollector adapts the percentage to the heap, now and after each collection. Only then does the
// runtime's figure for memory with pointers include no garbage.
func paceCollector(was int) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/total:bytes"}}
	metrics.Read(samples)
	live := samples[0].Value.Uint64() + samples[1].Value.Uint64()
	percent := gcPercent(live, samples[2].Value.Uint64())
	if percent != was {
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceCollector, percent) // The next collection frees this object.
}

func gcPercent(live, scanned uint64) int {
	costly := max(scanned, cheapScan) - cheapScan
	growth := max(minGrowth, growthPerScanned*costly)
	percent := 100 * growth / max(live, 1)
	return int(min(max(percent, minGCPercent), maxGCPercent))
}
