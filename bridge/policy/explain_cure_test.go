package policy

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/bridge/template"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestCure(t *testing.T) {
	approved, err := template.New([]template.Template{
		{Code: "SMS_1", Text: "验证码为${code}。"}, {Code: "SMS_9", Text: "订单${order}已发货。"}, {Code: "SMS_8", Text: "${all}"},
	}, []string{"测试", "新店"})
	if err != nil {
		t.Fatal(err)
	}
	c := &Current{node: &state.Node{Steady: time.Now}, hooks: Hooks{Approved: func() []*template.Set { return []*template.Set{approved} }}}
	const doc = fieldPolicy + `  - {system_id: codes, password_hash: "HASH", sign_name: 测试, templates: [SMS_1]}
former_signatures: [{name: 旧名, use: 测试}]`
	const code, none = "您的验证码是4711。", 0
	for _, tt := range []struct {
		account    string
		dataCoding uint8
		alphabet   smpp.Alphabet // what the client really uses
		text       string
		part       int // the octets of the first part of a long message
		want       string
	}{
		{"named", 0, smpp.AlphabetGBK, code, none, "the text is valid GBK and then matches SMS_1; set default_alphabet to gbk"},
		{"named", 0, smpp.AlphabetUTF8, code, none, "the text is valid UTF-8 and then matches SMS_1; set default_alphabet to utf8"},
		{"named", 0, smpp.AlphabetUCS2, code, none, "the text is valid UCS-2 and then matches SMS_1; the client must send data_coding 8"},
		{"named", 8, smpp.AlphabetGBK, code, none, "the text is valid GBK and then matches SMS_1; set default_alphabet to gbk; the client must send data_coding 0"},
		{"named", 0, smpp.AlphabetGBK, "订单7已发货。", none, "the text is valid GBK; set default_alphabet to gbk; SMS_9 is approved and matches, but is not in the policy"},
		{"named", 0, smpp.AlphabetGBK, "别的话", none, "the text is valid GBK; set default_alphabet to gbk"},
		{"named", 0, smpp.AlphabetUTF8, code, 7, "the text is valid UTF-8; set default_alphabet to utf8"},
		{"named", 8, smpp.AlphabetUCS2, "订单7已发货。", none, "SMS_9 is approved and matches, but is not in the policy"},
		{"named", 8, smpp.AlphabetUCS2, "验证码为4711。", none, "SMS_1 is approved and matches, but has another text in the policy"},
		{"named", 8, smpp.AlphabetUCS2, "【新店】" + code, none, "the signature 新店 is approved, but is not in the policy"},
		{"named", 8, smpp.AlphabetUCS2, "【旧名】订单7已发货。", none, "SMS_9 is approved and matches, but is not in the policy"},
		{"codes", 8, smpp.AlphabetUCS2, "系统维护中。", none, "SMS_3 matches, but is not among the account's templates"},
		// A template that takes any text is no evidence.
		{"named", 8, smpp.AlphabetUCS2, "别的话", none, ""},
		{"any", 0, smpp.AlphabetLatin1, "cafés", none, ""},
	} {
		a := compile1(t, doc, tt.account)
		c.inForce.Store(&Policy{Accounts: map[string]*Account{tt.account: a}})
		m := &smpp.SubmitSM{DataCoding: tt.dataCoding}
		if m.ShortMessage, err = smpp.EncodeText(0, tt.alphabet, tt.text); err != nil {
			t.Fatal(err)
		}
		if tt.part > 0 {
			m.ESMClass, m.ShortMessage = 0x40, "\x05\x00\x03\x01\x02\x01"+m.ShortMessage[:tt.part]
		}
		_, err := a.fillText(&store.Message{DataCoding: tt.dataCoding}, m, namedContent{})
		if got := cureOf(c, tt.account, err); err == nil || got != tt.want || got != cureOf(c, tt.account, err) || strings.Contains(err.Error(), "4711") {
			t.Errorf("%+v: error = %v, cure = %q", tt, err, got)
		}
	}
}

func cureOf(c *Current, account string, err error) string {
	_, facts := c.WithCure("", FactsOf(err), account, err)
	return facts.Cure
}
