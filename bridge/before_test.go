package bridge

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// TestCallStartsSoonAfterItsBegin checks a call's start deadline after a fast commit. The
// deadline must be at most one second after the commit of the Begin command.
func TestCallStartsSoonAfterItsBegin(t *testing.T) {
	inFleet(t, 1, func(t *testing.T, f *fleet) {
		f.at(1).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		calls := f.api.called()
		if len(calls) != 1 {
			t.Fatalf("API calls = %d, want 1", len(calls))
		}
		if left := time.Until(calls[0].Before) + time.Second; left <= 0 || left > time.Second {
			t.Errorf("time from the Begin command to the call's start deadline = %v, want at most %v", left, time.Second)
		}
	})
}
