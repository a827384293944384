package raftlog

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestSyncTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var delay time.Duration
		l, err := Open(Options{
			Dir: t.TempDir(), SegmentBytes: 64 << 10, MaxBytes: 256 << 10, Fault: NewFault(nil), Log: slog.New(slog.DiscardHandler),
			Step: func(string) { time.Sleep(delay) },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		var index uint64
		appendEntry := func() error { index++; return l.StoreLogs(commandsAt(index, index)) }
		storeTerm := func() error { return l.SetUint64([]byte("term"), 1) }
		idle := func() error { time.Sleep(syncMemory); return nil }
		for _, step := range []struct {
			name        string
			times       int
			do          func() error
			delay, want time.Duration
		}{
			{"fast appends", keptSyncs, appendEntry, time.Millisecond, time.Millisecond},
			{"one stall", 1, appendEntry, time.Second, time.Millisecond},
			{"a slow vote", 3, storeTerm, 400 * time.Millisecond, 200 * time.Millisecond},
			{"no writes", 1, idle, 0, 0},
		} {
			delay = step.delay
			for range step.times {
				if err := step.do(); err != nil {
					t.Fatal(err)
				}
			}
			if got := l.Figures().SyncTime; got != step.want {
				t.Errorf("after %s: SyncTime = %v, want %v", step.name, got, step.want)
			}
		}
	})
}
