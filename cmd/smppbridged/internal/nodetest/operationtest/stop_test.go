package operationtest

import (
	"errors"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The timeouts of the shutdown steps must add up to at most node.StopBudget. The sum excludes the
// timeout of the step "SMPP drain", which waits for sessions to end.
func TestStopIsBounded(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		var sum time.Duration
		var names []string
		for _, step := range s.Teardown.Steps {
			names = append(names, step.Name)
			if sum += step.Grace; step.Name != "SMPP drain" {
				sum += step.Timeout
			}
		}
		if sum > node.StopBudget {
			t.Errorf("the shutdown steps %q have a total timeout of %v, want at most %v", names, sum, node.StopBudget)
		}
	})
}

// verySlow makes a stopping node wait up to ten minutes for its SMPP sessions to end.
func verySlow(o *node.Options) {
	o.DrainTime, o.SMPP.ResponseTimeout = configs.Duration(10*time.Minute), configs.Duration(10*time.Minute)
}

// After a second SIGTERM, the node stops waiting for its SMPP sessions.
func TestSecondSignalShortensShutdown(t *testing.T) {
	NeedsRealTime(t)
	s := StartSystem(t, verySlow)
	c, _ := s.HoldDrain()
	var stopped atomic.Bool
	done := make(chan struct{})
	go func() { defer close(done); s.Stop(); stopped.Store(true) }()
	c.Expect(smpp.UnbindID)
	if stopped.Load() {
		t.Fatal("the node stopped without waiting for the session")
	}
	if err := syscall.Kill(syscall.Getpid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	select {
	case <-done:
	case <-time.After(WaitTimeout):
		t.Fatal("the second signal did not stop the node")
	}
}

// After a fatal error, the node exits without waiting the full drain_time for its SMPP
// sessions.
func TestFatalErrorShortensTheDrain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, verySlow)
		c, _ := s.HoldDrain()
		s.Fail("cluster", store.ErrDiverged)
		c.Expect(smpp.UnbindID)
		MustReceive(t, s.Done, "shutdown after a fatal error")
		Want(t, "the node ends with the fatal error", errors.Is(s.Err, store.ErrDiverged), true)
		// The node's exit error is expected. Disable the cleanup function, which would report it as
		// a test failure.
		s.End = func() {}
	})
}
