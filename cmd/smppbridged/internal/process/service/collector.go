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
	minGrowth = 64 << 20
	// A collection costs as much as the memory with pointers that it must read. Records of limits
	// have none, but binds and opt-outs do. The first cheapScan bytes cost little, so they allow
	// growthPerCheap bytes of growth each, up to maxCheapGrowth. Each further byte allows
	// growthPerCostly bytes.
	cheapScan       = 72 << 20
	growthPerCheap  = 2
	maxCheapGrowth  = 96 << 20
	growthPerCostly = 7

	minGCPercent   = 25
	cheapGCPercent = 200 // the maximum while collections cost little
	maxGCPercent   = 300

	// limitPercent is Go's share of a cgroup's memory. SQLite, sockets and dirty pages need the rest.
	limitPercent = 80
)

// TuneCollector sets the garbage collector's pace and limit for the rest of the process's life. It
// leaves alone what the operator has set with GOGC or GOMEMLIMIT.
func TuneCollector() {
	if os.Getenv("GOGC") == "" {
		paceCollector(pace{})
	}
	if os.Getenv("GOMEMLIMIT") == "" {
		// An error means that there is no cgroup, or that it has no limit.
		if limit, err := memlimit.FromCgroup(); err == nil {
			debug.SetMemoryLimit(int64(limit / 100 * limitPercent))
		}
	}
}

// A pace holds the live heap after a collection, and the percentage that was chosen for it.
type pace struct {
	live    uint64
	percent int
}

// paceCollector adapts the percentage to the heap, now and after each collection. Only then does the
// runtime's figure for memory with pointers include no garbage.
func paceCollector(last pace) {
	samples := []metrics.Sample{{Name: "/gc/heap/live:bytes"}, {Name: "/gc/scan/stack:bytes"}, {Name: "/gc/scan/total:bytes"}}
	metrics.Read(samples)
	live := samples[0].Value.Uint64() + samples[1].Value.Uint64()
	percent := gcPercent(live, last.live, samples[2].Value.Uint64())
	if percent != last.percent {
		debug.SetGCPercent(percent)
	}
	runtime.AddCleanup(new(*byte), paceCollector, pace{live, percent}) // The next collection frees this object.
}

// gcPercent returns the heap's allowed growth as a percentage of the live heap. The upper bounds follow
// the smaller of the last two live sizes, so that they do not multiply a brief allocation, such as the
// 19 MiB of a password check.
func gcPercent(live, lastLive, scanned uint64) int {
	lasting := min(live, lastLive)
	if lasting == 0 { // There have not been two collections yet.
		return cheapGCPercent
	}
	cheapGrowth := min(max(growthPerCheap*scanned, minGrowth), maxCheapGrowth)
	cheapGrowth = min(cheapGrowth, lasting*cheapGCPercent/100)
	costly := max(scanned, cheapScan) - cheapScan
	costlyGrowth := min(growthPerCostly*costly, lasting*maxGCPercent/100)
	percent := 100 * max(cheapGrowth, costlyGrowth) / live
	return int(max(percent, minGCPercent))
}
