package cluster

import (
	"bytes"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"smppbridge/cluster/testdata/faketime"
)

// The last text of a node leaves the log, although no further message arrives.
func TestIdleLogLosesItsTexts(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) {
			c.SegmentBytes, c.MaxLogAge, c.PulseInterval = 64<<10, 500*time.Millisecond, 20*time.Millisecond
		})
		s.start()
		s.accepts(1, 3)
		eventually(t, "the text to leave the log's files", func() bool {
			names, _ := filepath.Glob(filepath.Join(s.config().walDir(), "*"))
			return len(names) > 0 && !slices.ContainsFunc(names, func(name string) bool {
				raw, _ := os.ReadFile(name) // the file may have just been deleted
				return bytes.Contains(raw, []byte(text(3)))
			})
		})
		s.stop()
		s.start()
		s.check(1, 3)
	})
}

// The Raft log stays within MaxLogBytes, although the test writes about ten times as much. The
// node can restart from the shortened log.
func TestLogIsBounded(t *testing.T) {
	faketime.Test(t, func(t *testing.T) {
		s := newTestNode(t, func(c *Config) { c.SegmentBytes, c.MaxLogBytes = 64<<10, 1<<20 })
		s.start()
		const n, size = 300, 32 << 10
		filler := make([]byte, size)
		for i := range filler {
			filler[i] = 'x'
		}
		peak := int64(0)
		for seq := uint64(1); seq <= n; seq++ {
			synctest.Wait() // The node deletes old log entries in the background.
			s.accept(seq, text(seq)+string(filler))
			peak = max(peak, s.node.Figures().LogBytes)
		}
		f := s.node.Figures()
		t.Logf("appended %d bytes in %d entries; peak log size = %d, size = %d, first index = %d, truncations = %d",
			f.AppendedBytes, f.AppendedEntries, peak, f.LogBytes, f.LogFirstIndex, f.LogCuts)
		if peak > 1<<20 {
			t.Errorf("peak log size = %d bytes, want at most %d", peak, 1<<20)
		}
		if f.LogCuts == 0 || f.LogFirstIndex < n/2 {
			t.Errorf("first log index = %d after %d truncations, want at least half of the entries deleted", f.LogFirstIndex, f.LogCuts)
		}
		index, _ := s.store.Applied()
		s.stop()
		s.start()
		// The restart itself may append an entry, so a higher index is allowed.
		if got, _ := s.store.Applied(); got < index {
			t.Errorf("applied index after the restart = %d, want at least %d", got, index)
		}
		if got := count(t, s.store); len(got) != n {
			t.Errorf("%d messages after the restart, want %d", len(got), n)
		}
	})
}
