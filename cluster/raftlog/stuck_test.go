package raftlog

import (
	"log/slog"
	"testing"
	"testing/synctest"
	"time"
)

func TestHangingWriteOfAFollowerIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, err := Open(Options{
			Dir: t.TempDir(), SegmentBytes: 64 << 10, MaxBytes: 256 << 10, Fault: NewFault(nil), Log: slog.New(slog.DiscardHandler),
			Step: func(string) { time.Sleep(time.Hour) },
		})
		if err != nil {
			t.Fatal(err)
		}
		defer l.Close()
		done := make(chan error)
		go func() { done <- l.StoreLogs(commandsAt(1, 1)) }()
		time.Sleep(time.Minute)
		during := l.Stuck()
		if err := <-done; err != nil || during != time.Minute || l.Stuck() != 0 {
			t.Errorf("StoreLogs = %v, want nil; Stuck = %v during the write, want 1m; Stuck = %v afterwards, want 0", err, during, l.Stuck())
		}
	})
}
