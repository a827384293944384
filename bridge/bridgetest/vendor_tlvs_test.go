package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// A submit_sm can select a template with sm_default_msg_id. It can also select an SMS signature
// (sender name) with a vendor TLV. Both must work for the parts of a long message.
func TestNamedLongMessage(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(fieldPolicy)
		pass(time.Second)
		e := r.bind("named", smpp.Transceiver)
		name := func(m *smpp.SubmitSM) { m.SMDefaultMsgID, m.TLVs = 3, m.TLVs.With(smpp.Tag(0x1402), "别的") }
		first := e.accepted("张三，余", name, udh8(7, 2, 1))
		if m, _, err := r.state.Store.Lookup(first); err != nil || m.Params != "" || m.Class != "" {
			t.Errorf("class of the part = %q (%v), want no class and no parameters", m.Class, err)
		}
		e.accepted("额5元。", name, udh8(7, 2, 2))
		pass(time.Second)
		calls := r.api.called()
		if len(calls) != 1 {
			t.Fatalf("API calls = %d, want 1", len(calls))
		}
		to := calls[0].Recipients[0]
		if got := to.SignName + " " + calls[0].Template + " " + to.Params; got != `别的 SMS_4 {"name":"张三","amount":"5"}` {
			t.Errorf("unexpected signature, template or parameters: %s", got)
		}
	})
}

// In SMPP 3.4, a replace_sm has no TLVs to name the signature again.
func TestReplaceKeepsANamedSignature(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(fieldPolicy)
		pass(time.Second)
		e := r.bind("named", smpp.Transmitter)
		n := e.accepted("张三，余额5元。", inAnHour, func(m *smpp.SubmitSM) { m.TLVs = m.TLVs.With(smpp.Tag(0x1402), "别的") })
		e.refuses("replace_sm", &smpp.ReplaceSM{MessageID: n.String(), ShortMessage: submitSM("张三，余额6元。").ShortMessage}, smpp.StatusOK)
		m, _, err := r.state.Store.Lookup(n)
		wantValue(t, "error", err, nil)
		wantValue(t, "signature and values", m.SignName+m.Params, `别的{"name":"张三","amount":"6"}`)
	})
}
