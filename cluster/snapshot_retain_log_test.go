package cluster

import (
	"testing"
	"time"
)

// A member that receives a snapshot also needs the Raft log entries that follow the snapshot.
// TestLogIsRetainedForASnapshotReceiver checks how long the leader keeps those entries.
func TestLogIsRetainedForASnapshotReceiver(t *testing.T) {
	begin := time.Now()
	long := begin.Add(10 * snapshotGrace)
	src := &fileSource{}
	streaming := func(h *logRetention) { h.begin(src, 50) }
	ended := func(h *logRetention) { h.begin(src, 50); h.end(src, true) }
	sent := func(h *logRetention) {
		h.begin(src, 50)
		h.neededFrom([]memberProgress{{"a", 3}}, 20, 10, begin)
		h.end(src, true)
	}
	tests := []struct {
		name    string
		before  func(*logRetention)
		members []memberProgress
		at      time.Time
		want    uint64 // lowest retained index (0 for none)
	}{
		{"no members", func(*logRetention) {}, nil, begin, 0},
		{"the transfer has just begun", streaming, nil, begin, 50},
		{"the receiver answers during the transfer", streaming, []memberProgress{{"a", 3}}, long, 50},
		{"only an up-to-date member answers during the transfer", streaming, []memberProgress{{"a", 70}}, long, 0},
		{"the receiver is silent during the transfer", streaming, nil, long, 0},
		{"the transfer has just ended", ended, []memberProgress{{"a", 3}}, begin, 50},
		{"the transfer ended long ago", ended, []memberProgress{{"a", 3}}, long, 0},
		{"the transfer never began", func(h *logRetention) { h.begin(src, 50); h.end(src, false) }, nil, begin, 0},
		{"a member catches up after its snapshot", sent, []memberProgress{{"a", 51}, {"b", 55}}, long, 51},
		{"a member has caught up", sent, []memberProgress{{"a", 91}}, long, 0},
		{"a member needs another snapshot", sent, []memberProgress{{"a", 19}}, long, 0},
		{"a member has stalled", func(h *logRetention) {
			sent(h)
			h.neededFrom([]memberProgress{{"a", 60}}, 20, 90, long.Add(-stalledAfter))
		},
			[]memberProgress{{"a", 60}}, long, 0},
		{"a member got no snapshot", func(*logRetention) {}, []memberProgress{{"b", 40}}, begin, 0},
	}
	for _, test := range tests {
		h := newLogRetention()
		test.before(h)
		got, ok := h.neededFrom(test.members, 20, 90, test.at)
		if got != test.want || ok != (test.want > 0) {
			t.Errorf("%s: neededFrom = %d, %v; want %d", test.name, got, ok, test.want)
		}
	}
}
