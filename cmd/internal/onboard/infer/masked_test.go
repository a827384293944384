package infer

import (
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

func TestMaskedValueIsOneVariable(t *testing.T) {
	for masked, live := range map[string]string{
		"****": "1234", "＊＊＊＊": "1234", "6222****": "62220001", "62##********####": "6222000011112222", "#*#*": "1234",
		"<***.**|**.**|*,***.**>": "1,234.50", "****-**-**": "2027-03-01", "*####": "51234", "**** **** ####": "6222 0000 1234", "AB**": "AB12",
	} {
		const before, after = "本次业务", "已经办理完毕，请核对。"
		d := onlyDraft(t, before+masked+after)
		texts := []string{before + live + after, d.Samples[0]}
		if len(d.Variables) != 1 || strings.ContainsAny(d.Text, asterisks) || len(check.Matching(d, texts)) != 2 || check.Draft(d).HasError() {
			t.Errorf("%s: draft %q, want one variable that takes %q", masked, d.Text, texts)
		}
	}
	for form, want := range map[string]string{
		"请到*号窗口办理，订单####。":     "请到${text}号窗口办理，订单${number}。",
		"张**您好，您的订单####已发货。":   "${name}您好，您的订单${number}已发货。",
		"订单####已发货，标*的商品不可退换。": "订单${number}已发货，标*的商品不可退换。",
		"订单####已发货，规格5*10的纸箱。": "订单${number}已发货，规格5*10的纸箱。",
	} {
		if d := onlyDraft(t, form); d.Text != want {
			t.Errorf("draft = %q, want %q", d.Text, want)
		}
	}
}

func TestAsterisksThatHideNothing(t *testing.T) {
	for text, masked := range map[string]bool{
		"***重要通知***您的订单已发货。": false, "【青禾】**注意**请空腹。": false, "**Important** Your order has shipped.": false,
		"*165*S*1000 RWF transferred": false, "Dial *182*1*1# to pay": false,
		"**月份**的账单已生成。": true, "**消费**元。": true, "***先生***的订单已发货。": true, "尾号****卡号****。": true,
		"**取走****。": true,
	} {
		if got := IsMasked(text); got != masked {
			t.Errorf("IsMasked(%q) = %v, want %v", text, got, masked)
		}
	}
	if d := onlyDraft(t, "**重要**您的验证码######，请勿泄露。"); d.Class != drafts.OTP || d.ClientText != "" {
		t.Errorf("draft = %s %q, want a code with the whole text", d.Class, d.Text)
	}
}

func TestMaskedCodeIsACode(t *testing.T) {
	for text, want := range map[string]string{
		"您的登录验证码是******，10分钟内有效。":          "您的登录验证码是888888，10分钟内有效。",
		"验证码：＊＊＊＊":                         "验证码：8888",
		"验证码***，请勿泄露。":                     "验证码8888，请勿泄露。",
		"用户****您好，验证码12**56，5分钟内有效。":       "用户****您好，验证码128856，5分钟内有效。",
		"****** is your verification code": "888888 is your verification code",
		"尾号****的卡，验证码123456。":              "尾号****的卡，验证码123456。",
		"您尾号****的卡支出5元。":                   "您尾号****的卡支出5元。",
	} {
		if got := UnmaskCode(text); got != want {
			t.Errorf("UnmaskCode(%q) = %q, want %q", text, got, want)
		}
	}
	if d := onlyDraft(t, "您的登录验证码是******，10分钟内有效。"); d.Class != drafts.OTP || d.Text != "您的登录验证码是${code}，10分钟内有效。" {
		t.Errorf("draft = %s %q, want a code", d.Class, d.Text)
	}
}
