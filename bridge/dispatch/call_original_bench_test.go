package dispatch

import (
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

// BenchmarkRequest measures how a call is converted for its provider. Only a bare code for an SMSC
// may allocate for its template.
func BenchmarkRequest(b *testing.B) {
	pol := newRig(b, `
signatures: [测试]
templates: [{code: SMS_1, class: otp, text: "您的验证码是${code}，5分钟内有效。", tencent: {id: 1}}]
routes:
  - {name: alibaba, endpoint: "127.0.0.1:1"}
  - {name: tencent, kind: tencent, credentials: qq, tencent: {app_id: 14}}
  - {name: smsc, kind: smpp, endpoint: "127.0.0.1:3", credentials: centre}
accounts: [{system_id: any, password_hash: "HASH", sign_name: 测试, default_msg_ids: {1: SMS_1}}]
`).current.Load()
	const sentence = "【测试】您的验证码是482913，5分钟内有效。"
	for _, tt := range []struct{ name, route, text string }{
		{"alibaba", "alibaba", sentence},
		{"tencent", "tencent", sentence},
		{"smsc", "smsc", sentence},
		{"bare code at alibaba", "alibaba", "482913"},
		{"bare code at smsc", "smsc", "482913"},
	} {
		octets, err := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, tt.text)
		if err != nil {
			b.Fatal(err)
		}
		submit := &smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: smpp.DataCodingUCS2, ShortMessage: octets, SMDefaultMsgID: 1}
		m, err := pol.Accounts["any"].NewMessage(submit, time.Now())
		if err != nil {
			b.Fatal(err)
		}
		template, routes, err := pol.TemplateAndRoutes(&m)
		if err != nil {
			b.Fatal(err)
		}
		planned := plannedMessage{DueItem: store.DueItem{Message: m}, template: template, routes: routes}
		c := call{route: pol.Routes[tt.route], members: []plannedMessage{planned}}
		b.Run(tt.name, func(b *testing.B) {
			b.ReportAllocs()
			for b.Loop() {
				c.request("1", time.Time{})
			}
		})
	}
}
