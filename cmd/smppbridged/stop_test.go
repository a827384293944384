package main

import (
	"errors"
	"fmt"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/cluster"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

// The timeouts of the shutdown steps must add up to at most stopBudget. The sum excludes the
// timeout of the step "SMPP drain", which waits for sessions to end.
func TestStopIsBounded(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t)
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

// holdDrain leaves a receipt unanswered, so that a stopping node keeps draining until release is
// called. The session idle gets its unbind when the drain begins.
func (s *system) holdDrain() (idle *client, release func()) {
	c := s.bind("test", smpp.Transceiver)
	c.mustSubmit("+8613912345678", "hold the drain")
	c.Expect(smpp.DeliverSMID)
	return s.bind("test", smpp.Transmitter), func() { c.Close() }
}

// After a second SIGTERM, the node stops waiting for its SMPP sessions.
func TestSecondSignalShortensShutdown(t *testing.T) {
	needsRealTime(t)
	s := startSystem(t, verySlow)
	c, _ := s.holdDrain()
	var stopped atomic.Bool
	done := make(chan struct{})
	go func() { defer close(done); s.stop(); stopped.Store(true) }()
	c.Expect(smpp.UnbindID)
	if stopped.Load() {
		t.Fatal("the node stopped without waiting for the session")
	}
	if err := syscall.Kill(syscall.Getpid(), syscall.SIGTERM); err != nil {
		t.Fatal(err)
	}
	select {
	case <-done:
	case <-time.After(waitTimeout):
		t.Fatal("the second signal did not stop the node")
	}
}

// After a fatal error, the node exits without waiting the full drain_time for its SMPP
// sessions.
func TestFatalErrorShortensTheDrain(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		s := startSystem(t, verySlow)
		c, _ := s.holdDrain()
		s.Fail("cluster", store.ErrDiverged)
		c.Expect(smpp.UnbindID)
		mustReceive(t, s.done, "shutdown after a fatal error")
		want(t, "exit code", exitCode(s.err), exitData)
		// The node's exit error is expected. Disable the cleanup function, which would report it as
		// a test failure.
		s.end = func() {}
	})
}

// The exit code shows whether a restart may help.
func TestExitCodes(t *testing.T) {
	for _, tt := range []struct {
		err  error
		want int
	}{
		{errors.New("disk full"), 1},
		{store.ErrLocked, 1},
		{usageError{errors.New("unknown key")}, 78},
		{bridge.ErrSucceeded, 65},
		{store.ErrDiverged, 65},
		{store.ErrVersion, 65},
		{cluster.ErrLogLost, 65},
		{cluster.ErrRemoved, 65},
	} {
		if got := exitCode(fmt.Errorf("cluster: %w", tt.err)); got != tt.want {
			t.Errorf("%v: exit code %d, want %d", tt.err, got, tt.want)
		}
	}
}
