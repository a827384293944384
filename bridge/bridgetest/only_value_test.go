package bridgetest

import (
	"cmp"
	"testing"
	"time"

	"smppbridge/smpp"
)

const bareCodePolicy = `
signatures: [测试, 药房]
former_signatures: [{name: 旧名, use: 测试}]
classes: {notice: {phone_limits: []}}
templates:
  - {code: SMS_1, class: notice, text: "取件码${code}。"}
  - {code: SMS_2, class: notice, text: "${content}。"}
  - {code: SMS_3, class: notice, text: "【告警】${code}"}
  - {code: SMS_4, class: notice, text: "E${code}"}
  - {code: SMS_5, class: notice, text: "通知：${content}"}
  - {code: SMS_6, class: otp, text: "验证码${code}。"}
  - {code: SMS_7, class: notice, text: "${code}是取药码。", vars: {code: {kind: alnum}}}
  - {code: SMS_8, class: notice, text: "应付${sum}元。", vars: {sum: {kind: decimal}}}
  - {code: SMS_9, class: notice, text: "（药房）${code}"}
routes: [{name: main, kind: smpp, endpoint: "127.0.0.1:3", credentials: centre}]
accounts:
  - {system_id: any, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_5,
     default_msg_ids: {1: SMS_1, 2: SMS_2, 5: SMS_5, 6: SMS_6, 7: SMS_7, 8: SMS_8, 9: SMS_9}}
`

func TestSMSCGetsTheTemplateOnlyAroundABareCode(t *testing.T) {
	const unchanged = ""
	tests := []struct {
		id         uint8 // sm_default_msg_id
		text, want string
	}{
		{1, "A17", "【测试】取件码A17。"},
		{1, "12-3-4567", "【测试】取件码12-3-4567。"},
		{1, "４８２９", "【测试】取件码４８２９。"},
		{1, " 4829\n", "【测试】取件码4829。"},
		{1, "【测试】4829", "【测试】取件码4829。"},
		{1, "4829【测试】", "【测试】取件码4829。"},
		{1, "[测试] 4829", "【测试】取件码4829。"},
		{1, "【旧名】4829", "【测试】取件码4829。"},
		{6, "QWERTY", "【测试】验证码QWERTY。"},
		{7, "QWERTY", "【测试】QWERTY是取药码。"},
		{8, "1,234.50", "【测试】应付1234.50元。"},

		{1, "取件码A17", unchanged},
		{1, "请凭A17取件", unchanged},
		{1, "（凭此码取件）A17", unchanged},
		{1, "Code A17", unchanged},
		{1, "PIN:4829", unchanged},
		{1, "DOWN", unchanged},
		{2, "A17", unchanged},
		{5, "A17", unchanged},
		{9, "【药房】A17", unchanged}, // The template takes this signature as its words.
		{0, "【告警】A17", unchanged},
		{0, "E17", unchanged},
	}
	inRig(t, func(t *testing.T, r *rig) {
		r.putPolicy(bareCodePolicy)
		pass(10 * time.Second)
		e := r.bind("any", smpp.Transmitter)
		for _, tt := range tests {
			status := e.answer(tt.text, func(m *smpp.SubmitSM) { m.SMDefaultMsgID = tt.id })
			if status != smpp.StatusOK {
				t.Errorf("%q is refused with %v", tt.text, status)
				continue
			}
			pass(time.Second)
			want := cmp.Or(tt.want, tt.text)
			calls := r.api.called()
			wantValue(t, "text for "+tt.text, calls[len(calls)-1].Recipients[0].Original.Text, want)
		}
	})
}
