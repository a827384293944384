package unmatched

import (
	"container/heap"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"
)

const (
	maxTexts = 20_000 // limit per account, and for the result of Recorder.Collect
	// Texts longer than maxTextBytes are not sampled, because a template has at most 500
	// characters.
	maxTextBytes   = 2048
	maxSampleBytes = 8 << 20  // limit per account, and for the result of Recorder.Collect
	maxNodeBytes   = 64 << 20 // limit per node, divided equally among the accounts
	entryOverhead  = 64       // approximate size in bytes of an entry without its text
)

// An entry is a sampled text.
type entry struct {
	Rank uint64 `json:"rank"` // random number that also identifies the message
	At   int64  `json:"at"`   // Unix seconds
	Text string `json:"text"`
}

// Key implements gather.Item.
func (e entry) Key() string { return strconv.FormatUint(e.Rank, 16) }

func (e entry) size() int { return len(e.Text) + entryOverhead }

// A sample holds a random selection of one account's texts. When it is full, it keeps the
// entries with the lowest ranks.
type sample struct {
	mu        sync.Mutex // guards all fields
	retention time.Duration
	maxBytes  int
	entries   rankHeap
	ranks     map[uint64]bool // set of the entries' ranks, used to detect duplicates
	bytes     int
	changes   uint64 // number of entries that were added or removed
}

func (s *sample) setLimits(retention time.Duration, maxBytes int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.retention, s.maxBytes = retention, maxBytes
	s.trim()
}

func (s *sample) add(e entry) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.ranks[e.Rank] || len(s.entries) == maxTexts && e.Rank > s.entries[0].Rank {
		return
	}
	e.Text = strings.Clone(e.Text) // Without a copy, the text would keep the whole PDU in memory.
	heap.Push(&s.entries, e)
	s.ranks[e.Rank] = true
	s.bytes += e.size()
	s.changes++
	s.trim()
}

// trim removes the entries with the highest ranks until the sample is within its limits. The
// caller must hold s.mu.
func (s *sample) trim() {
	for len(s.entries) > maxTexts || s.bytes > s.maxBytes {
		s.countRemoval(heap.Pop(&s.entries).(entry))
	}
}

func (s *sample) countRemoval(e entry) {
	delete(s.ranks, e.Rank)
	s.bytes -= e.size()
	s.changes++
}

// unexpired removes the expired entries and returns a copy of the others. A timestamp far in
// the future comes from a wrong clock. An entry with such a timestamp also counts as expired.
func (s *sample) unexpired(now time.Time) (_ []entry, changes uint64) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.entries = slices.DeleteFunc(s.entries, func(e entry) bool {
		expired := now.Sub(time.Unix(e.At, 0)).Abs() >= s.retention
		if expired {
			s.countRemoval(e)
		}
		return expired
	})
	heap.Init(&s.entries)
	return slices.Clone(s.entries), s.changes
}

// A rankHeap implements heap.Interface. Its first entry has the highest rank.
type rankHeap []entry

func (h rankHeap) Len() int           { return len(h) }
func (h rankHeap) Less(i, j int) bool { return h[i].Rank > h[j].Rank }
func (h rankHeap) Swap(i, j int)      { h[i], h[j] = h[j], h[i] }
func (h *rankHeap) Push(e any)        { *h = append(*h, e.(entry)) }

func (h *rankHeap) Pop() any {
	last := len(*h) - 1
	e := (*h)[last]
	*h = slices.Delete(*h, last, last+1)
	return e
}
