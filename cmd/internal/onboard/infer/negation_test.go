package infer

import (
	"strings"
	"testing"
)

func TestNegationsAreFixedText(t *testing.T) {
	const place = "<礼堂|球场|车位|泳池|琴房>"
	for words := range strings.FieldsSeq("没有获得 没通过 非本人 不可 未通过 无需 勿再 别再 莫要 否则 免收 禁止 拒收 沒有 無需 尚未 暂无 并非 并不 恕不 难以") {
		list := inferForms(t, "您登记的"+place+words+"使用，编号####。").Drafts
		if len(list) != 1 || !strings.Contains(list[0].Text, "}"+words) {
			t.Errorf("%s is not the fixed text of one draft", words)
		}
	}
	if d := inferForms(t, "您登记的场地为非"+place+"，编号####。").Drafts[0]; !strings.Contains(d.Text, "非${") {
		t.Errorf("draft = %s, want 非 before the variable", d.Text)
	}
}

func TestOnlyNegationsGetTheirOwnDraft(t *testing.T) {
	const place = "<礼堂|球场|车位|泳池|琴房>"
	for form, want := range map[string]int{
		"您借用的<礼堂|球场><未|已>获得批准，编号####。":                                     2,
		"您借用的" + place + "<无法|>通过检查，编号####。":                               2,
		"您借用的" + place + "<并非|>由本人登记，编号####。":                              2,
		"您登记借用的" + place + "<未通过|已批准>，编号####。":                             2,
		"Your booking of <hall|court|pool> <isn't|is> approved, ref ####.": 2,
		"您借用的礼堂<未|已>获得批准，编号####。":                                          1,
		"您预订的<南非|北非|泰国|日本|欧洲>行程已确认，编号####。":                                1,
		"您预订的#月#日<无锡|苏州|南京|莫斯科|上海>行程已确认，编号####。":                           1,
		"您于#月#日<莫|张|王|李><伟|芳|明|强>医生的门诊已预约成功。":                              1,
		"您购买的<青禾|远山|白鹭><不粘锅|电饭煲|无线鼠标|豆浆机>已发货，单号####。":                      1,
		"尊敬的<张|王|李|赵><非|伟|芳|明|强>，您的订单####已发货。":                             1,
	} {
		if got := len(inferForms(t, form).Drafts); got != want {
			t.Errorf("%s has %d drafts, want %d", form, got, want)
		}
	}
}

func TestNegationsInFewTexts(t *testing.T) {
	places := strings.Fields("礼堂 球场 车位 泳池 琴房")
	for _, tt := range []struct {
		word                  string
		with, without, drafts int
	}{
		{"未", 4, 5, 2},
		{"未", 2, 5, 1},
		{"未", 4, 600, 2},
		{"非", 4, 600, 1},
		{"别墅", 3, 3, 1},
	} {
		c := newCorpus(t)
		for i := range tt.with {
			c.Add("您借用的" + places[i%len(places)] + tt.word + "通过检查，请知悉。")
		}
		for i := range tt.without {
			c.Add("您借用的" + places[i%len(places)] + "通过检查，请知悉。")
		}
		if r := mustInfer(t, c); len(r.Drafts) != tt.drafts || r.Matched != r.Texts {
			t.Errorf("%+v: %d drafts match %d of %d texts", tt, len(r.Drafts), r.Matched, r.Texts)
		}
	}
}
