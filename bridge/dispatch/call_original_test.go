package dispatch

import (
	"strings"
	"testing"
	"time"

	"smppbridge/smpp"
	"smppbridge/store"
)

func TestEachSMSCGetsASCIIAsWritten(t *testing.T) {
	pol := newRig(t, `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "${text}", vars: {text: {kind: free}}}
  - {code: SMS_2, class: otp, text: "口令${code}", vars: {code: {kind: free}}}
routes:
  - {name: gsm, kind: smpp, endpoint: "127.0.0.1:1", credentials: centre}
  - {name: ascii, kind: smpp, endpoint: "127.0.0.1:2", credentials: centre, smpp: {alphabet: ascii}}
  - {name: signed, kind: smpp, endpoint: "127.0.0.1:3", credentials: centre, smpp: {signature: front}}
accounts: [{system_id: any, password_hash: "HASH", sign_name: 测试, default_msg_ids: {1: SMS_2}}]
`).current.Load()
	ucs2 := func(text string) string {
		octets, _ := smpp.EncodeText(smpp.DataCodingUCS2, smpp.AlphabetGSM7, text)
		return octets
	}
	for _, tt := range []struct {
		route, octets string
		template      uint8
		want          string
	}{
		{"gsm", "his_db [DOWN]", 0, "his_db [DOWN]"},
		{"ascii", "his_db [DOWN]", 0, "his_db [DOWN]"},
		{"signed", "his_db [DOWN]", 0, ucs2("【测试】his_db [DOWN]")},
		{"gsm", "A7_K2", 1, ucs2("【测试】口令A7_K2")},
	} {
		m, err := pol.Accounts["any"].NewMessage(&smpp.SubmitSM{DestinationAddr: "13800138000", ShortMessage: tt.octets, SMDefaultMsgID: tt.template}, time.Now())
		if err != nil {
			t.Fatal(err)
		}
		template, routes, err := pol.TemplateAndRoutes(&m)
		if err != nil {
			t.Fatal(err)
		}
		planned := plannedMessage{DueItem: store.DueItem{Message: m}, template: template, routes: routes}
		sent, err := planned.encodeFor(pol.Routes[tt.route])
		if got := strings.Join(sent.Parts, ""); got != tt.want {
			t.Errorf("route %s gets %q, error %v; want %q", tt.route, got, err, tt.want)
		}
	}
}
