package nodetest

import (
	"testing"
	"time"
)

// WaitTimeout is the maximum time that a test waits for an event. The tests also use it for the
// node's SMPP timeouts. Test clients do not read continuously, so a shorter timeout could
// disconnect them.
const WaitTimeout = time.Minute

// Want fails the test if the two values differ.
func Want(t *testing.T, what string, got, want any) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", what, got, want)
	}
}

// MustReceive receives a value from ch, or fails the test after a timeout.
func MustReceive[T any](t *testing.T, ch <-chan T, what string) T {
	t.Helper()
	select {
	case v := <-ch:
		return v
	case <-time.After(WaitTimeout):
		t.Fatalf("timed out waiting for: %s", what)
	}
	panic("not reached")
}

// Eventually waits until ok returns true, or fails the test after a timeout.
func Eventually(t *testing.T, what string, ok func() bool) {
	t.Helper()
	for began := time.Now(); !ok(); {
		waited := time.Since(began)
		if waited > WaitTimeout {
			t.Fatalf("timed out after %v waiting for: %s", WaitTimeout, what)
		}
		// A long wait polls less often, because ok can be as dear as a request to three nodes.
		Wait(t, t.Context(), min(5*time.Millisecond+waited/20, 100*time.Millisecond))
	}
}
