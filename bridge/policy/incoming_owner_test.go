package policy

import (
	"strings"
	"testing"

	"smppbridge/bridge/provider"
	"smppbridge/configs"
	"smppbridge/store"
)

// An incoming SMS goes to the ESME account that lists the exact destination number. Without an
// exact match, the longest listed prefix wins. The last resort is the SMS signature (sender
// name), which must belong to exactly one account.
func TestIncomingOwner(t *testing.T) {
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(incomingPolicy, "HASH", testHash)))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(1, doc)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ dest, sign, want string }{
		{"10690001", "", "bank"},
		// The account "bank" lists 10690001 as an exact number, not as a prefix.
		{"106900011", "", "deep"},
		{"10690002", "", "bank"},
		{"1069000276", "", "bank"},
		{"1069000277", "", "deep"},
		{"10690002771", "", "deep"},
		{"1069", "", "deep"},
		{"106", "", ""},
		{"30690000", "商店", "shop"},
		{"10690001", "商店", "bank"}, // the number takes precedence over the signature
		{"30690000", "测试", ""},     // three accounts share this signature
		{"30690000", "别人", ""},
	} {
		got := ""
		if a := p.IncomingOwners.Find(tt.dest, tt.sign); a != nil {
			got = a.SystemID
		}
		if got != tt.want {
			t.Errorf("Find(%s, %q) = %q, want %q", tt.dest, tt.sign, got, tt.want)
		}
		// All dest_codes here begin with 1069.
		if got, want := p.IncomingOwners.isServiceNumber(tt.dest), strings.HasPrefix(tt.dest, "1069"); got != want {
			t.Errorf("isServiceNumber(%s) = %v, want %v", tt.dest, got, want)
		}
	}
}

func TestRepliesToSource(t *testing.T) {
	const cmpp = configs.ProtocolCMPP
	for _, tt := range []struct {
		name     string
		account  configs.Account
		destCode string
		want     bool
	}{
		{"SMPP", configs.Account{}, "42", false},
		{"SMPP without a number", configs.Account{}, "", true},
		{"CMPP", configs.Account{Protocol: cmpp}, "42", true},
		{"CMPP with a webhook", configs.Account{Protocol: cmpp, Webhook: "http://127.0.0.1:1"}, "42", false},
		{"CMPP with ignore_replies", configs.Account{Protocol: cmpp, Incoming: configs.Incoming{IgnoreReplies: true}}, "42", false},
	} {
		a := Account{Account: tt.account}
		if got := a.repliesToSource(&provider.IncomingMessage{DestCode: tt.destCode}); got != tt.want {
			t.Errorf("%s: repliesToSource = %t, want %t", tt.name, got, tt.want)
		}
	}
}

func TestReplyPrefersTheSMSThatHadItsSignature(t *testing.T) {
	const policy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: notice, text: "hello ${name}", tencent: {id: 71}}
  - {code: SMS_2, class: notice, text: "bye ${name}", tencent: {id: 72, signature: 腾讯}}
routes:
  - {name: qq, kind: tencent, tencent: {app_id: 14}}
`
	doc, err := configs.ParsePolicy("test", []byte(policy+`accounts: [{system_id: a, sign_name: 测试, password_hash: "`+testHash+`"}]`))
	if err != nil {
		t.Fatal(err)
	}
	p, err := compile(1, doc)
	if err != nil {
		t.Fatal(err)
	}
	for _, tt := range []struct{ sign, route, sent, want string }{
		{"测试", "qq", "SMS_2 SMS_1", "SMS_1"},
		{"测试", "qq", "SMS_2", "SMS_2"},
		{"", "qq", "SMS_2 SMS_1", "SMS_2"},
		{"腾讯", "qq", "SMS_1 SMS_2", "SMS_2"},
		{"腾讯", "qq", "SMS_REMOVED", ""},
		{"腾讯", "removed", "SMS_2", ""},
	} {
		var sent []store.SentMessage
		for code := range strings.FieldsSeq(tt.sent) {
			m := store.Message{Account: "a", SignName: "测试", Source: store.Address{Addr: code}}
			sent = append(sent, store.SentMessage{Message: m, Route: tt.route, Template: code})
		}
		sent = p.answerable(sent, tt.sign, fieldNow)
		got := p.answeredSource(p.Accounts["a"], sent, &provider.IncomingMessage{SignName: tt.sign}).Addr
		if got != tt.want {
			t.Errorf("reply to %s after %s on route %s: got %v, want %s", tt.sign, tt.sent, tt.route, got, tt.want)
		}
	}
}
