package policychange

import (
	"testing"

	"smppbridge/configs"
)

func TestReorderedVariablesNeedTencentVars(t *testing.T) {
	const first, swapped = "${name} in ${room}", "${room} for ${name}"
	for _, c := range []struct {
		name string
		edit func(was, is *configs.Template)
		want bool
	}{
		{"swapped", func(_, _ *configs.Template) {}, true},
		{"a new variable first", func(_, is *configs.Template) { is.Text = "${day} " + first }, true},
		{"reworded", func(_, is *configs.Template) { is.Text = "${name} at ${room}" }, false},
		{"renamed", func(_, is *configs.Template) { is.Text = "${who} in ${room}" }, false},
		{"new template", func(_, is *configs.Template) { is.Code = "SMS_2" }, false},
		{"no counterpart", func(was, is *configs.Template) { was.Tencent.ID, is.Tencent.ID = "", "" }, false},
		{"another counterpart", func(_, is *configs.Template) { is.Tencent.ID = "2" }, false},
		{"listed variables", func(was, is *configs.Template) {
			was.Tencent.Vars = []string{"name", "room"}
			is.Tencent.Vars = was.Tencent.Vars
		}, false},
		{"the approved order stays", func(_, is *configs.Template) { is.ApprovedText = first }, false},
	} {
		was := configs.Template{Code: "SMS_1", Text: first}
		was.Tencent.ID = "1"
		is := was
		is.Text = swapped
		c.edit(&was, &is)
		got := checkTencentOrder(&configs.Policy{Templates: []configs.Template{was}}, &configs.Policy{Templates: []configs.Template{is}})
		if (got != nil) != c.want {
			t.Errorf("%s: refusal = %v, want one: %t", c.name, got, c.want)
		}
	}
}

func TestOnlyPunctuationOfSentencesMayDiffer(t *testing.T) {
	for _, c := range []struct {
		a, b string
		want bool
	}{
		{"您好，请于${time}就诊。", "您好, 请于${time}就诊!", true},
		{"您好\r\n回复Y确认 ", "您好 回复ｙ确认。", true},
		{"验证码：${code}，5分钟内有效", "验证码${code},5分钟内有效。", true},
		{"1.5小时", "１．５小时", true},
		{"1.5小时", "15小时", false},
		{"8:30", "830", false},
		{"1-5日", "15日", false},
		{"气温-5度", "气温5度", false},
		{"优惠5%", "优惠5", false},
		{"共$5", "共¥5", false},
		{"${a}.${b}元", "${a}${b}元", false},
		{"${a}bc", "${ab}c", false},
		{"${Code}", "${code}", false},
	} {
		if got := saysTheSame(c.a, c.b); got != c.want {
			t.Errorf("saysTheSame(%q, %q) = %t, want %t", c.a, c.b, got, c.want)
		}
	}
}
