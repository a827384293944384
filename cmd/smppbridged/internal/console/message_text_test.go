package console

import "testing"

func TestMaskCodes(t *testing.T) {
	for _, c := range []struct{ class, template, text, want string }{
		{"otp", "验证码${code}，5分钟内有效，详询95588", "验证码481516，5分钟内有效，详询95588", "验证码******，5分钟内有效，详询95588"},
		{"otp", "${code}", `{"code":"aBcd"}`, `{"code":"******"}`},
		{"otp", "", "请输入 481 516 或 ４８１５ 或 4-8-1-5", "请输入 ****** 或 ****** 或 ******"},
		{"notice", "${content}", "您的动态码是 G-481516", "您的动态码是 G-******"},
		{"notice", "${content}", "Your code is XKCD or a1b2", "Your code is ****** or ******"},
		{"notice", "您的验证码：${n}", `{"n":"481516"}`, `{"n":"******"}`},
		{"notice", "订单${order}已发货", "订单20260105已发货", "订单20260105已发货"},
		{"otp", "", "5678, 123", "******, 123"},
	} {
		if got := maskCodes(c.text, c.class, c.template); got != c.want {
			t.Errorf("maskCodes(%q) = %q, want %q", c.text, got, c.want)
		}
	}
	for _, name := range []string{"验证码", "驗證碼", "校验码", "动态码", "動態碼", "确认码", "確認碼", "安全码", "授权码", "激活码", "登录码",
		"密码", "密碼", "口令", "Passcode", "sms_code", "OTP", "PIN", "password"} {
		if got := maskCodes(name+"：4815", "notice", "${content}"); got != name+"：******" {
			t.Errorf("text = %q, want a masked code", got)
		}
	}
}
