package bridgetest

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
)

// If the policy changes after a submit, the receipt follows the new policy. The exception is
// the message_id, which keeps the format used in the submit_sm_resp.
func TestReceiptSwitches(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		sender := r.bind("hex8", smpp.Transmitter)
		sender.submit("hello")
		_, p := sender.Expect(smpp.SubmitSMRespID)
		id := p.(*smpp.SubmitSMResp).MessageID
		pass(time.Second)
		r.putPolicy(strings.ReplaceAll(promisePolicy, "message_id: hex8", "message_id: dec10, receipt: {text: false}"))
		pass(time.Second)
		r.report(1)
		_, p = r.bind("hex8", smpp.Receiver).Expect(smpp.DeliverSMID)
		m := p.(*smpp.DeliverSM)
		if m.ShortMessage != "" {
			t.Error("the receipt has a text although receipt.text is false")
		}
		if got, _ := m.TLVs.Get(smpp.TagReceiptedMessageID); len(id) != 8 || got != id+"\x00" {
			t.Errorf("message_id = %s, receipted_message_id = %q; want the same 8 characters", id, got)
		}
	})
}
