package bridge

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
