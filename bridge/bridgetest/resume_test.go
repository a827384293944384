package bridgetest

import (
	"testing"

	"smppbridge/smpp"
)

func TestResumeSendsAtOnce(t *testing.T) {
	inWays(t, func(t *testing.T, r *rig) {
		r.bind("any", smpp.Transmitter).accepted("知hello")
		// The helper inWays starts with sending paused. Wait until the dispatcher is idle, so
		// that Resume has to wake it.
		pass(0)
		r.Resume()
		pass(0)
		wantValue(t, "API calls", len(r.api.called()), 1)
	})
}
