package bridge

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// Before each API call, the bridge commits a Begin command to the store. The API call must then
// start by a deadline, Call.Before. With a fast commit, this deadline must be at most one
// second after the commit.
func TestCallStartsSoonAfterItsBegin(t *testing.T) {
	inFleet(t, 1, func(t *testing.T, f *fleet) {
		f.at(1).bind("any", smpp.Transmitter).accepted("hello")
		pass(time.Second)
		calls := f.api.called()
		if len(calls) != 1 {
			t.Fatalf("API calls = %d, want 1", len(calls))
		}
		if left := time.Until(calls[0].Before) + time.Second; left <= 0 || left > time.Second {
			t.Errorf("Call.Before is %v after the Begin command, want at most %v", left, time.Second)
		}
	})
}
