package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

func TestDeadNumbers(t *testing.T) {
	const day = 24 * time.Hour
	inRig(t, func(t *testing.T, r *rig) {
		// daily sends one message per day to the same phone, and expects the node to accept
		// each. Each argument is the error code for that day's delivery report. "000" means
		// delivered.
		daily := func(errs ...string) {
			t.Helper()
			for _, err := range errs {
				r.skip(day)
				r.post(helloForm, 200, 0)
				pass(time.Second)
				if n := r.state.Store.LastNumber(); err == "000" {
					r.report(n)
				} else {
					r.reportFailure(n, err)
				}
				pass(2 * time.Second)
			}
		}
		daily("102", "102", "102")
		r.setAny("dead_numbers: refuse")
		daily("102", "102", "000", "102", "101", "102", "102")
		r.skip(29 * day)
		r.post(helloForm, 400, smpp.StatusInvDstAdr)
		r.request("keep", "POST send", helloForm, 200, 0)
		r.setAny(`dead_numbers: "off"`)
		r.post(helloForm, 200, 0)
		r.setAny("dead_numbers: refuse")
		daily("101")
		if n := r.state.Store.RecordCount("dead"); n != 0 {
			t.Errorf("the store has %d records of dead numbers after 30 days, want 0", n)
		}
	})
}
