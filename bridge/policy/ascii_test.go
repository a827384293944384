package policy

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/store"
)

const asciiPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "Your code is ${code}.\nValid for 5 minutes.", vars: {code: {kind: digits}}}
  - {code: SMS_2, class: notice, text: "Welcome to ${place}"}
  - {code: SMS_3, class: notice, text: "${content}", vars: {content: {kind: free}}}
  - {code: SMS_4, class: notice, text: "Note: ${content}", vars: {content: {kind: free}}}
  - {code: SMS_5, class: notice, text: "Job [${id}]: ${state}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: own, password_hash: "HASH", sign_name: 测试, templates: [SMS_1, SMS_2]}
  - {system_id: ascii, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], default_alphabet: ascii}
  - {system_id: all, password_hash: "HASH", sign_name: 测试}
  - {system_id: fallback, password_hash: "HASH", sign_name: 测试, templates: [SMS_1], fallback_template: SMS_4, fallback_any_text: true}
`

func TestTemplateShowsThatAnOctetIsABreak(t *testing.T) {
	const (
		softBreak = "Your code is 4711.\vValid for 5 minutes."
		code      = `SMS_1 {"code":"4711"}`
	)
	for _, tt := range []struct {
		account      string
		coding       byte
		octets, want string
	}{
		{"own", smpp.DataCodingASCII, softBreak, code},
		{"own", smpp.DataCodingASCII, "\fYour code is 4711.\r\n\fValid for 5 minutes.\f\f", code},
		{"ascii", smpp.DataCodingDefault, softBreak, code},
		{"all", smpp.DataCodingASCII, "Job [12]: a\fb", `SMS_5 {"id":"12","state":"a\u000cb"}`},
		{"fallback", smpp.DataCodingASCII, softBreak, code},

		// Here the octets are GSM's letters.
		{"own", smpp.DataCodingASCII, "Welcome to Troms\f", `SMS_2 {"place":"Tromsø"}`},
		{"all", smpp.DataCodingASCII, "Hei S\fren", `SMS_3 {"content":"Hei Søren"}`},
		{"fallback", smpp.DataCodingASCII, "Hei S\fren", `SMS_4 {"content":"Hei Søren"}`},
		{"own", smpp.DataCodingDefault, softBreak, "refused"},
		{"own", smpp.DataCodingASCII, "\fWelcome to caf\x05", "refused"},
	} {
		a := compile1(t, asciiPolicy, tt.account)
		check := func(form string, m *store.Message, err error) {
			got := m.TemplateCode + " " + m.Params
			if err != nil {
				got = "refused"
			}
			if got != tt.want {
				t.Errorf("account %s, %s text %q: result = %s, want %s", tt.account, form, tt.octets, got, tt.want)
			}
		}
		whole, err := a.NewMessage(&smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: tt.coding, ShortMessage: tt.octets}, fieldNow)
		check("whole", &whole, err)
		joined := store.Message{Phone: "13800138000", DataCoding: tt.coding, Text: tt.octets}
		_, err = a.MatchJoined(&joined)
		check("joined", &joined, err)
	}
}
