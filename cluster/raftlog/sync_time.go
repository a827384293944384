package raftlog

import (
	"slices"
	"sync"
	"time"
)

const (
	// keptSyncs is the number of measurements behind Figures.SyncTime. One vote replaces more than half.
	keptSyncs = 5
	// syncMemory is how long a measurement counts. An idle node makes no new ones.
	syncMemory = 2 * time.Minute
	// syncsPerStableWrite is the cost of a transaction in the stable store, which is a bbolt file.
	syncsPerStableWrite = 2
)

// syncTimes holds the durations of the latest syncs.
type syncTimes struct {
	mu     sync.Mutex
	latest [keptSyncs]measuredSync // guarded by mu
	next   int                     // guarded by mu
}

type measuredSync struct {
	ended time.Time
	took  time.Duration
}

// note records a write that began at the given time, and needed the given number of syncs.
func (s *syncTimes) note(began time.Time, syncs time.Duration) {
	now := time.Now()
	s.mu.Lock()
	defer s.mu.Unlock()
	s.latest[s.next] = measuredSync{now, now.Sub(began) / syncs}
	s.next = (s.next + 1) % keptSyncs
}

// median ignores a single stall. It returns 0 without a recent measurement.
func (s *syncTimes) median() time.Duration {
	s.mu.Lock()
	defer s.mu.Unlock()
	var recent []time.Duration
	for _, m := range s.latest {
		if time.Since(m.ended) < syncMemory {
			recent = append(recent, m.took)
		}
	}
	if len(recent) == 0 {
		return 0
	}
	slices.Sort(recent)
	return recent[(len(recent)-1)/2]
}
