package template

import (
	"regexp"
	"strings"
	"testing"
)

func maskingSet(t testing.TB) *Set {
	set, err := New(nil, []string{"青禾12306"})
	if err != nil {
		t.Fatal(err)
	}
	return set
}

func TestMaskShowsTheWordingDatesAndAmounts(t *testing.T) {
	t.Parallel()
	set, marks := maskingSet(t), regexp.MustCompile(`‹[^›]*›|«[^»]*»`)
	for _, text := range []string{ // A value in ‹› is masked, and one in «» stays. The rest is the template's wording.
		"取件码‹3-2-1008›，请于«21:00»前到«东门驿站»领取", "门禁码‹７３６２０５›", "卡密‹KQPMXWTB›", "令牌‹339 071›", "无线网密码‹bluehorse›",
		"点击 https://qh.example.cn/b/‹YqLmVcEa› 查看，详询96120", "点击qh.example.cn?t=‹YqLmVcEa›", "您的登录密码已重置为‹XkRmPwqa›",
		"密码已重置为‹202701›", "密码已重置为‹1990-03-18›，有效期至«2027-03-18»", "‹1234.56›是您的密码", "密码为‹#Welcome@Qh!›。", "密码‹4829›点击登录",
		"门禁码*‹7362›#", "开门请按‹736205›号键", "货架‹1008-3›", "口令：‹a#1›", "口令：‹山高水长›", "口令：‹пароль›",
		"支付码为‹58›日内有效", "密码‹482913›元旦前有效", "口令是‹3月18日›", "您于«2027-03-18»修改了密码", "应还«58.00»元，请勿泄露密码和验证码",
		"‹3月18日›是您的口令", "密码已重置为您的生日，即‹1990年3月18日›", "请勿泄露密码。工资«8260.50»元已于«3月18日»到账", "«3月18日»复诊，请勿泄露密码",
		"密码已重置为您的生日，即‹1990›年‹3›月‹18›日", "‹3›月‹18›日是您的口令",
		"（我行不会索要验证码）应还«58.00»元", "Due: «2027-03-18». Never share your OTP.",
		"«2027年3月18日9:00-11:30»", "«2027-03-18 14:30»", "«18/03/2027 at 2:30pm»", "«01-08 14:30»", "«2027»年«3»月«18»日",
		"应还«12,860.35»元，余额«18203.77»", "已缴«7650»元", "«HK$386.50»", "已缴¥«7650»", "Fee «7650» CNY",
		"«10:30»支出«88.50»元，我行不会索要验证码", "尊敬的‹林晓›，请勿泄露验证码。还款日为«2027-03-18»", "您的登录密码已修改成功",
		"将于«3月2日»为客户停用语音验证码", "Your password was set at ‹12:30›.", "主治医生«Anna Berg»，«203»室，«王女士»",
	} {
		sent := strings.NewReplacer("‹", "", "›", "", "«", "", "»", "").Replace(text)
		want := marks.ReplaceAllStringFunc(text, func(value string) string {
			if strings.HasPrefix(value, "‹") {
				return asterisks
			}
			return strings.Trim(value, "«»")
		})
		for _, signature := range []string{"", "【青禾12306】"} {
			got, isReadable := set.Mask(signature+sent, marks.ReplaceAllLiteralString(text, "${a}"))
			if got != signature+want || !isReadable {
				t.Errorf("Mask(%q) = %q, %t; want %q", signature+sent, got, isReadable, signature+want)
			}
		}
	}
}

func TestMaskTrustsOnlyAWordingThatFits(t *testing.T) {
	t.Parallel()
	set := maskingSet(t)
	for _, tt := range []struct{ name, wordings, text, want string }{
		{"other punctuation", "密码：${a}，请修改。", "密码: abc ,请修改", "密码: **** ,请修改"},
		{"no final stop", "密码${a}。", "密码abc!", "密码****"},
		{"a final signature", "密码${a}，请修改", "密码abc，请修改[青禾12306]", "密码****，请修改[青禾12306]"},
		{"the approved wording", "PIN ${a}|您的密码是${a}，详询96120", "您的密码是abc，详询96120", "您的密码是****，详询96120"},
		{"a name only in the other wording", "请用${a}|密码${a}", "请用1990-03-18", "请用****"},
		{"a birthday by the other wording", "请用${a}|密码${a}", "请用3月18日", "请用****"},
		{"a catch-all's amount after a warning", "${a}", "请勿泄露密码，应缴58.00元", "****58.00元"},
		{"a catch-all with approved words", "${a}|密码${a}", "密码abc", "密码****"},
		{"a literal inside the value", "Password ${a} for ${b}", "Password forest for Anna", "Password ****"},
		{"an edited wording", "密码${a}-${b}。详询96120", "密码ab-cd", ""},
		{"a catch-all", "${a}", "订单A1024已到，详见https://t.cn/Yq", "订单****已到，详见****"},
		{"a catch-all's pickup code", "${a}", "取件码KQZW，请于21:00前领取", "取件码****，请于21:00前领取"},
		{"a catch-all's bill", "${a}", "应缴58.00元,本院不会索要验证码", "****58.00元****"},
		{"a catch-all's warning about passwords", "${a}", "应缴58.00元，请勿泄露密码", "****58.00元****"},
		{"a code like an hour", "", "开门4829点击", "开门****点击"},
		{"no signature", "", "【481516】是您的密码", ""},
		{"a bare code", "", "【青禾12306】481516", ""},
	} {
		got, isReadable := set.Mask(tt.text, strings.Split(tt.wordings, "|")...)
		if !isReadable {
			got = ""
		}
		if got != tt.want {
			t.Errorf("%s: Mask(%q) = %q, want %q", tt.name, tt.text, got, tt.want)
		}
	}
}

func BenchmarkMask(b *testing.B) {
	const bill = "您于2027-03-18 14:30支出88.50元，订单A1024，我行不会索要验证码。"
	set := maskingSet(b)
	for name, text := range map[string]string{"usual": bill, "ten times as long": strings.Repeat(bill, 10)} {
		b.Run(name, func(b *testing.B) {
			for b.Loop() {
				set.Mask(text, "${content}")
			}
		})
	}
}
