package policy

import (
	"testing"

	"smppbridge/configs"
)

func TestSentParams(t *testing.T) {
	const all = `{"name":"王\"伟<\n","code":"4711","code2":"a,b"}`
	for _, tt := range []struct{ kind, approved, params, want string }{
		{configs.KindDysmsapi, "验证码${code}", all, `{"code":"4711"}`},
		{configs.KindDysmsapi, "${code2}：${name}", all, `{"name":"王\"伟<\n","code2":"a,b"}`},
		{configs.KindDysmsapi, "${name}的${code}和${code2}", all, all},
		{configs.KindDysmsapi, "请登录查看", all, `{}`},
		{configs.KindDysmsapi, "请登录查看", "", ""},
		{configs.KindDysmsapi, "", all, all},
		{configs.KindTencent, "验证码${code}", all, all},
		{configs.KindAliyunIntl, "验证码${code}", all, all},
		{configs.KindSMPP, "验证码${code}", all, all},
	} {
		// The text lacks the names, like a template that was edited after the message was accepted.
		template := &configs.Template{Text: "${other}", ApprovedText: tt.approved}
		if got := SentParams(tt.kind, template, tt.params); got != tt.want {
			t.Errorf("SentParams(%s, %q, %s) = %s, want %s", tt.kind, tt.approved, tt.params, got, tt.want)
		}
	}
}

func TestSentValueDropsOnlyTheCommasOfPlainAmounts(t *testing.T) {
	for _, tt := range [][3]string{
		{"", "1,234.50", "1234.50"}, {"any", "-12,345,678.00", "-12345678.00"}, {"money", "1,234.50", "1234.50"},
		{"others", "1,234.50", "1,234.50"}, {"number", "1,234.50", "1,234.50"},
		{"any", "101,102", "101,102"}, {"any", "120,130.5", "120,130.5"}, {"any", "1,23.50", "1,23.50"}, {"any", "共1,234.50", "共1,234.50"},
	} {
		if got := SentValue(tt[0], `"`+tt[1]+`"`); got != `"`+tt[2]+`"` {
			t.Errorf("SentValue(%q, %s) = %s, want %s", tt[0], tt[1], got, tt[2])
		}
	}
}
