package bridge

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// Before each API call, the bridge commits a Begin command. The call must then start before a
// deadline, Call.Before. If the commit was fast, the deadline must be at most one second after
// it.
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
