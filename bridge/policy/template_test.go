package policy

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/smpp"
)

// The policy limits the number of messages per phone number. By default, there is one counter
// per SMS signature (sender name), shared by all templates.
func TestCodesOfASignatureCountTogether(t *testing.T) {
	p := compiled(t)
	a, b := *p.Templates["SMS_1"], *p.Templates["SMS_1"]
	b.Code = "SMS_9"
	if a.PhoneKey("测试", "13800138000") != b.PhoneKey("测试", "13800138000") {
		t.Error("two templates of one signature are counted separately")
	}
	if a.PhoneKey("测试", "13800138000") == a.PhoneKey("别的", "13800138000") {
		t.Error("two signatures have the same PhoneKey, want different keys")
	}
	a.ClassRules.PhoneLimitBy, b.ClassRules.PhoneLimitBy = "template", "template"
	if a.PhoneKey("测试", "13800138000") == b.PhoneKey("测试", "13800138000") {
		t.Error("two templates have the same PhoneKey, want different keys with phone_limit_by set to template")
	}
}

// A template can be restricted to numbers inside or outside mainland China. A submit_sm to any
// other number is refused. Without its plus sign, the North American number +13105551234 looks
// like a mainland number. So only a template for international numbers accepts such a number.
func TestNumbersOfTemplates(t *testing.T) {
	const ambiguous = "+13105551234"
	tests := []struct {
		text, to string
		want     string // "" for a refused number
	}{
		{"家x", "13800138000", "13800138000"}, {"家x", "+85291234567", ""}, {"家x", ambiguous, ""},
		{"to x", "13800138000", ""}, {"to x", "+85291234567", "85291234567"}, {"to x", "+447700900123", "447700900123"},
		{"to x", ambiguous, "13105551234"},
		{"哪x", "13800138000", "13800138000"}, {"哪x", "+85291234567", "85291234567"}, {"哪x", ambiguous, ""},
		{"内x", "13800138000", "13800138000"}, {"内x", "+886912345678", ""},
	}
	acct := compile1(t, numbersPolicy, "any")
	for _, tt := range tests {
		m := submitSM(tt.text)
		m.DestAddrTON, m.DestinationAddr = 0, tt.to
		got, err := acct.NewMessage(m, fieldNow)
		var se *smpp.StatusError
		switch refused := errors.As(err, &se); {
		case got.Phone != tt.want || refused != (tt.want == ""):
			t.Errorf("text %s, destination %s: Phone = %q, err = %v; want %q", tt.text, tt.to, got.Phone, err, tt.want)
		case refused && (se.Status != smpp.StatusInvDstAdr || strings.Contains(err.Error(), tt.to[1:])):
			t.Errorf("text %s, destination %s: status = %v, err = %v; want ESME_RINVDSTADR and no phone number in the error", tt.text, tt.to, se.Status, err)
		}
	}
}
