package bridgetest

import (
	"testing"
	"time"

	"smppbridge/smpp"
)

// fieldPolicy has ESME accounts that differ in how the bridge treats the fields of their
// messages.
const fieldPolicy = `
signatures: [测试, 别的, 第三]
templates:
  - {code: SMS_1, class: otp, text: "您的验证码是${code}。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_2, class: notice, text: "${content}", vars: {content: {kind: free, max: 500}}}
  - {code: SMS_3, class: notice, text: "系统维护中。"}
  - {code: SMS_4, class: notice, text: "${name}，余额${amount}元。", vars: {amount: {kind: number}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试}
  - {system_id: flat, password_hash: "HASH", sign_name: 测试, priority_flag: ignore}
  - {system_id: strict, password_hash: "HASH", sign_name: 测试, ack: submitted, ack_within: 7s}
  - {system_id: quirks, password_hash: "HASH", sign_name: 测试, message_id: dec10, receipt: {parts: last}}
  - {system_id: once, password_hash: "HASH", sign_name: 测试, dedupe: 60s}
  - system_id: named
    password_hash: "HASH"
    sign_name: 测试
    templates: [SMS_1, SMS_3, SMS_4]
    signatures: [测试, 别的]
    vendor_tlvs: true
    default_msg_ids: {1: SMS_3, 2: SMS_1, 3: SMS_4}
  - {system_id: unsigned, password_hash: "HASH", vendor_tlvs: true}
`

// TestDataSM checks that a data_sm is handled like a submit_sm. The TLV qos_time_to_live sets
// the validity period.
func TestDataSM(t *testing.T) {
	inRig(t, func(t *testing.T, r *rig) {
		e := r.bind("any", smpp.Transceiver)
		m := &smpp.DataSM{DestinationAddr: "13800138000", RegisteredDelivery: 1}
		m.TLVs = m.TLVs.With(smpp.TagMessagePayload, "hello").With(smpp.TagQOSTimeToLive, "\x00\x00\x00\x5A").
			With(smpp.TagUserMessageReference, "ab")
		e.Send(m)
		h, p := e.Expect(smpp.DataSMRespID)
		if h.Status != smpp.StatusOK {
			t.Fatalf("unexpected response status %v", h.Status)
		}
		id := p.(*smpp.DataSMResp).MessageID
		stored, st, err := r.state.Store.Lookup(1)
		if err != nil || id != "0000000001" {
			t.Fatalf("message %s: %v", id, err)
		}
		if left := stored.Expires - st.AcceptedAt; left < 89_000 || left > 90_000 {
			t.Errorf("validity = %d ms, want 90,000", left)
		}
		pass(time.Second)
		r.report(1)
		wantValue(t, "receipt's message_id", e.take(smpp.StatusOK).MessageID, id)
		e.Send(&smpp.DataSM{DestinationAddr: "13800138000"})
		if h, _ := e.Expect(smpp.DataSMRespID); h.Status != smpp.StatusInvDftMsgID {
			t.Errorf("a data_sm without text got status %v, want ESME_RINVDFTMSGID", h.Status)
		}
	})
}
