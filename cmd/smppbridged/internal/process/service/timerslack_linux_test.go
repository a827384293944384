package service

import (
	"errors"
	"runtime"
	"sync"
	"testing"
	"time"

	"golang.org/x/sys/unix"
)

// The runtime starts its monitor thread before main. So RaiseTimerSlack must reach existing threads too.
func TestRaiseReachesExistingThreads(t *testing.T) {
	var started, ended sync.WaitGroup
	raised := make(chan struct{})
	slacks := make([]time.Duration, 4)
	started.Add(len(slacks))
	for i := range slacks {
		ended.Go(func() {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			started.Done()
			<-raised
			ns, err := unix.PrctlRetInt(unix.PR_GET_TIMERSLACK, 0, 0, 0, 0)
			if err != nil {
				t.Error(err)
			}
			slacks[i] = time.Duration(ns)
		})
	}
	started.Wait()
	err := RaiseTimerSlack()
	close(raised)
	ended.Wait()
	if errors.Is(err, errors.ErrUnsupported) {
		t.Skip("needs CGO_ENABLED=0")
	}
	if err != nil {
		t.Fatal(err)
	}
	for i, got := range slacks {
		if got != timerSlack {
			t.Errorf("slack of thread %d = %v, want %v", i, got, timerSlack)
		}
	}
}
