package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// TestReplaceByDefaultMsgID checks that a replace_sm can select a template with
// sm_default_msg_id. The ESME account has a table that maps these ids to templates. The bridge
// refuses all other ids.
func TestReplaceByDefaultMsgID(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(fieldPolicy)
		pass(time.Second)
		e := r.bind("named", smpp.Transmitter)
		soon := func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000000000030000R" }
		n := e.accepted("张三，余额5元。", soon)
		e.refuses("not in the table", &smpp.ReplaceSM{MessageID: n.String(), SMDefaultMsgID: 4, ShortMessage: "4711"}, smpp.StatusInvDftMsgID)
		e.refuses("in the table", &smpp.ReplaceSM{MessageID: n.String(), SMDefaultMsgID: 1}, smpp.StatusOK)
		r.jump(1, time.Minute)
		calls := r.api.called()
		if len(calls) != 1 || calls[0].Template != "SMS_3" || calls[0].Recipients[0].Params != "{}" {
			t.Errorf("API calls = %+v, want one call with SMS_3", calls)
		}
	})
}

// The validity of a scheduled message counts from its schedule, also after a replace_sm without one.
func TestReplaceKeepsTheValidityOfAScheduledMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(fieldPolicy)
		pass(time.Second)
		e := r.bind("named", smpp.Transmitter)
		n := e.accepted("张三，余额5元。", func(m *smpp.SubmitSM) { m.ScheduleDeliveryTime = "000002000000000R" })
		e.refuses("a new text", &smpp.ReplaceSM{MessageID: n.String(), SMDefaultMsgID: 1}, smpp.StatusOK)
		r.jump(1, 48*time.Hour+time.Minute)
		if calls := r.api.called(); len(calls) != 1 {
			t.Errorf("API calls = %+v, want one at the schedule", calls)
		}
	})
}

// A replace_sm is accepted only if the message is still valid at its schedule. The message is a
// notice, which is valid for a day, and is scheduled an hour ahead.
func TestReplaceAndTheEndOfTheValidity(t *testing.T) {
	const halfAnHour, twoHours, threeHours, twoDays = "000000003000000R", "000000020000000R", "000000030000000R", "000002000000000R"
	type times struct{ schedule, validity string }
	for name, c := range map[string]struct {
		validity string  // of the submit
		replaces []times // only the last one can be refused
		want     smpp.Status
		sentAt   time.Duration
	}{
		"validity before the schedule":       {"", []times{{"", halfAnHour}}, smpp.StatusInvExpiry, time.Hour},
		"validity after the schedule":        {"", []times{{"", twoHours}}, smpp.StatusOK, time.Hour},
		"earlier schedule, short validity":   {"", []times{{"000000001000000R", halfAnHour}}, smpp.StatusOK, 10 * time.Minute},
		"later than the class's validity":    {"", []times{{twoDays, ""}}, smpp.StatusOK, 48 * time.Hour},
		"the same after a new text":          {"", []times{{}, {twoDays, ""}}, smpp.StatusOK, 48 * time.Hour},
		"later, within the client's":         {threeHours, []times{{twoHours, ""}}, smpp.StatusOK, 2 * time.Hour},
		"later than the client's validity":   {twoHours, []times{{threeHours, ""}}, smpp.StatusInvExpiry, time.Hour},
		"later, with a new validity as well": {twoHours, []times{{threeHours, twoDays}}, smpp.StatusOK, 3 * time.Hour},
	} {
		t.Run(name, func(t *testing.T) {
			inRig(t, func(t *testing.T, r *rig) {
				r.putPolicy(fieldPolicy)
				pass(1500 * time.Millisecond) // The schedule then has a fraction of a second.
				e := r.bind("named", smpp.Transmitter)
				n := e.accepted("张三，余额5元。", inAnHour, func(m *smpp.SubmitSM) { m.ValidityPeriod = c.validity })
				var status smpp.Status
				for _, to := range c.replaces {
					status, _ = e.ask(&smpp.ReplaceSM{MessageID: n.String(), SMDefaultMsgID: 1, ScheduleDeliveryTime: to.schedule, ValidityPeriod: to.validity})
				}
				r.jump(1, c.sentAt-time.Minute)
				early := len(r.api.called())
				r.jump(1, 2*time.Minute)
				if calls := len(r.api.called()); status != c.want || early != 0 || calls != 1 {
					t.Errorf("status = %v, with %d calls before and %d after %v; want %v, 0 and 1", status, early, calls, c.sentAt, c.want)
				}
			})
		})
	}
}
