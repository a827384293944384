package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge"
	"smppbridge/bridge/provider"
	"smppbridge/smpp"
	"smppbridge/store"
)

// TestWaitsFor checks that Bridge.Where says why a message is waiting. After the message is
// sent, the reason must be empty.
func TestWaitsFor(t *testing.T) {
	const text = "您的验证码是4711。"
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(strings.Replace(promisePolicy, "validity: 5m,", "validity: 5m, phone_limits: [{per: minute, limit: 1}],", 1))
		pass(time.Second)
		codes, notices := r.bind("otp", smpp.Transmitter), r.bind("any", smpp.Transmitter)
		is := func(n store.Number, state, want string) {
			t.Helper()
			w, err := r.Where(t.Context(), n.String())
			if err != nil || w.State != state || w.WaitsFor != want || want != "" && !w.DueAt.After(r.node.Now()) {
				t.Errorf("State = %s, WaitsFor = %q, DueAt = %v (%v); want %s and %q", w.State, w.WaitsFor, w.DueAt, err, state, want)
			}
		}
		first := codes.accepted(text)
		second := codes.accepted(text)
		later := notices.accepted("hello", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000010000000R" }) // in an hour
		pass(100 * time.Millisecond)
		r.onCall(func(provider.Call) provider.Answer {
			return provider.Answer{Kind: store.OutcomeRetry, Err: "062", Whole: true, After: 3 * time.Hour}
		})
		pass(100 * time.Millisecond)
		failed := notices.accepted("hello")
		pass(100 * time.Millisecond)
		is(first, "sent", "")
		is(second, "accepted", "phone_limit")
		is(later, "accepted", "schedule")
		is(failed, "retry", "retry")
		r.onCall(nil)
		pass(2 * time.Minute)
		is(second, "sent", "")
		r.skim(time.Hour)
		is(later, "sent", "")
	}, func(c *bridge.Config) { c.Session.EnquireLink = 1000 * time.Hour })
}
