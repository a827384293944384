package clienttest

import (
	"bytes"
	"fmt"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/smppbridged/internal/node"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

// In SMS pumping fraud, many messages go to one phone number prefix. The leader detects this
// and blocks (pauses) the prefix. In this test, the leader changes after 400 of 800 messages.
// Neither half alone exceeds the limit, so the new leader must continue the old leader's
// message count.
func TestPumpingAcrossLeaders(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	InFakeTime(t, func(t *testing.T) {
		f := StartThree(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, pumping: pause, dry_run: true,"), 1)
			o.Policy = bytes.Replace(o.Policy, []byte("phone_limit: false,"), []byte("phone_limit: false, numbers: international,"), 1)
		})
		_, s := f.Leader()
		s.Eventually("the pumping detector has saved its start position", func() bool { return s.Store.RecordCount("pumping_position") == 1 })
		c := s.Bind("test", smpp.Transmitter)
		for i := range 800 {
			if i == 400 {
				f.HandOver()
			}
			c.Submit(fmt.Sprintf("+234803%03d0000", i), "hello")
		}
		var pauses adminapi.Pauses
		s.Eventually("the prefix is paused", func() bool {
			return s.RequestJSON("GET", "/v1/brakes", "", &pauses) == 200 && len(pauses.Pauses) == 1
		})
		Want(t, "name of the pause", pauses.Pauses[0].Name, "test:+234")

		f.HandOver()
		s.HangUp()
		s.Restart()
		c = s.Bind("test", smpp.Transmitter)
		status, _ := c.Submit("+2348030000000", "hello")
		Want(t, "status of a submit to the paused prefix", status, smpp.StatusSubmitFail)
		c.MustSubmit("+85251234567", "hello")
		s.MustRequest("DELETE", "/v1/brakes/prefix/test:+234", "", 200, nil)
		s.Eventually("the new leader has recorded that the prefix was resumed", func() bool {
			r, _ := s.Store.Record("pumping", "test")
			return bytes.Contains(r.Value, []byte("trusted_until"))
		})
		c.MustSubmit("+2348030000000", "hello")
		s.MustRequest("DELETE", "/v1/brakes/prefix/test:+852?expect=soon", "", 400, nil)
		s.MustRequest("DELETE", "/v1/brakes/prefix/test:+852?expect=48h", "", 200, nil)
	})
}

func TestConsoleResumesAPrefix(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		s.MustRequest("POST", "/v1/brakes", `{"kind":"prefix","name":"test:+234","reason":"too many"}`, 200, nil)
		c.Browse(200, "/accounts/test").Shows("234 are paused", "too many", "Resume test:")
		c.Browse(200, "/accounts/otp").Shows("!234 are paused")
		c.Browse(200, "/accounts/test").Submit(303, "Resume test:").LeadsTo("/accounts/test")
		c.Browse(200, "/accounts/test").Shows("!234 are paused")

		// The role view sees only the start of a long prefix.
		s.MustRequest("POST", "/v1/brakes", `{"kind":"prefix","name":"test:+861701234"}`, 200, nil)
		viewer, operator := s.AddStaff()
		for _, path := range []string{"/v1/brakes", "/accounts/test"} {
			viewer.Browse(200, path).Shows("86170****", "!861701234")
			operator.Browse(200, path).Shows("861701234")
		}
		viewer.Browse(200, "/v1/problems").Shows("!861701234")
	})
}
