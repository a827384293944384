package template

import (
	"strings"
	"testing"
)

func TestLintFindsEachBrokenRule(t *testing.T) {
	const notice, code = "您的订单${no}已经发货", "登录验证码${code}，5分钟内有效"
	for _, tt := range []struct {
		purpose Purpose
		// The expected finding contains the string want. An empty want means no finding.
		text, want string
		warning    bool
	}{
		{ForNotice, notice + "，已用微信支付[全额]，单号2013800138000123。", "", false},
		{ForCode, code, "", false},
		{ForPromotion, "会员优惠今日开始，拒收请回复R", "", false},
		{ForAbroad, "您的訂單★ www.example.com", "", false},
		{ForAbroad, "Your code is {code}", "written ${code}", true},
		{ForNotice, notice + "＄｛x｝", "written ${x}", true},
		{ForNotice, "“" + notice + "”", "typographic quotes “”", true},
		{ForNotice, notice + "${1}", "begin with a letter", true},
		{ForNotice, notice + "【告警】。", "【】", true},
		{ForNotice, "[告警]" + notice, "[ ]", true},
		{ForNotice, notice + "「①•★→m²😀", "「①•★→²😀", true},
		{ForNotice, notice + "，請查收", "traditional characters 請", true},
		{ForNotice, "${a}，${b}。", "nothing but variables", true},
		{ForNotice, "${a}于${b}到${c}", "little fixed text", false},
		{ForNotice, notice + "example.com/${p}", "has a link", false},
		{ForNotice, notice + "http://10.8.0.5:8080/oa", "has an IP address", false},
		{ForNotice, notice + "主机172.16.8.21", "has an IP address", false},
		{ForNotice, notice + "https://${host}/a", "host name", true},
		{ForNotice, notice + "https://${host}/a，或10.8.0.5", "host name", true},
		{ForNotice, notice + "，电话138 0013 8000", "mobile number", true},
		{ForNotice, notice + "，电话400-820-8820", "phone number", false},
		{ForNotice, notice + "95588、010-12345678、4008208820", "3 phone numbers", true},
		{ForNotice, notice + "，请加微信abc", "WeChat", true},
		{ForNotice, notice + "，可申请贷款", "贷款", false},
		{ForNotice, notice + "，生日快乐", "greetings", false},
		{ForNotice, notice + "，拒收请回复R", "only a promotion", true},
		{ForNotice, notice + "，退订TD", "only a promotion", true},
		{ForPromotion, "新游戏上线，拒收请回复R", "游戏", false},
		{ForCode, code + "，回TD退订", "only a promotion", true},
		{ForCode, code + " t.cn/a", "has a link", true},
		{ForCode, code + "，客服95588", "phone number", true},
		{ForCode, code + "，商户${shop}", "2 variables", true},
		{ForCode, "您的验证码${code}，${n}分钟内有效", "preset", false},
		{ForCode, "您的登录口令是${code}", "without any of the words", true},
		{ForCode, "您的验证码是：${code}。", "no platform", false},
	} {
		set, err := New([]Template{{Code: "A", Text: tt.text}}, nil)
		if err != nil {
			t.Fatal(err)
		}
		got := set.Lint("A", tt.purpose)
		if tt.want == "" && len(got) == 0 {
			continue
		}
		if tt.want == "" || len(got) != 1 || got[0].Warning != tt.warning || !strings.Contains(got[0].Text, tt.want) {
			t.Errorf("Lint(%s) = %v, want a finding with %q and Warning = %v", tt.text, got, tt.want, tt.warning)
		}
	}
}

func TestLintSignature(t *testing.T) {
	for name, want := range map[string]int{"速通银行": 0, "Contest24": 0, "甲": 1, "速通 银行": 1, "客服通知": 1, "速通测试": 1} {
		if got := LintSignature(name); len(got) != want {
			t.Errorf("LintSignature(%s) = %v, want %d findings", name, got, want)
		}
	}
}
