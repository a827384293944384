package bridge

import (
	"testing"

	"smppbridge/smpp"
)

func TestResumeSendsAtOnce(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.bind("any", smpp.Transmitter).accepted("知hello")
		pass(0) // inWays has paused sending; let the dispatcher block before Resume
		r.Resume()
		pass(0)
		if got := len(r.api.called()); got != 1 {
			t.Errorf("API calls = %d, want 1", got)
		}
	})
}
