package infer

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/internal/onboard/drafts"
)

func TestNoticeLeavesOutALinkThatNoVariableCanCarry(t *testing.T) {
	const kind = "<请假申请|差旅报销|采购单据|合同会签|用章登记|加班记录>"
	ids := strings.NewReplacer("UUID", "###a##c#-##f#-##e#-a###-##b###d####e", "TOKEN", "e"+strings.Repeat("#<a|B|c|D>", 30))
	for form, want := range map[string]string{
		"您提交的" + kind + "已审批通过，查看地址：https://oa.example.cn/flow/show?id=UUID":    "您提交的${text}已审批通过",
		"您提交的" + kind + "已审批通过，详见https://oa.example.cn/f/TOKEN?from=sms，请及时处理。": "您提交的${text}已审批通过，请及时处理。",
		"您提交的" + kind + "已审批通过 http://10.8.0.5:8080/flow/UUID":                  "您提交的${text}已审批通过",
		"尊敬的客户，您的电子发票已经开具完成并可以下载保存：https://fp.example.cn/d/TOKEN":               "尊敬的客户，您的电子发票已经开具完成并可以下载保存",
	} {
		d := onlyDraft(t, ids.Replace(form))
		found := check.Draft(d)
		if d.Text != want || !slices.Contains(d.Notes, errLinkLeftOut.Error()) || found.HasError() || d.Texts != 600 {
			t.Errorf("%s: draft %q of %d texts, with %v; want %q and its note", form, d.Text, d.Texts, found, want)
		}
		if said := fmt.Sprint(found); strings.Contains(said, "address") {
			t.Errorf("%s: findings = %s, want none about the link that is not sent", form, said)
		}
		editor := NewEditor(d, nil)
		edited, err := editor.Apply(editor.Find(string([]rune(want)[:2]), nil))
		if err != nil || strings.Contains(edited.Text, "http") || len(edited.Dropped()) != len(d.Dropped()) {
			t.Errorf("%s: edited draft = %+v, %v; want it without the link", form, edited, err)
		}
	}
}

func TestLeftOutWithLinkHasTheLostClause(t *testing.T) {
	link := "https://m.example.cn/r/e" + strings.Repeat("#<a|B|c|D>", 30)
	for form, want := range map[string]string{
		"航班MU####已取消，免费改签请点击" + link + "，##小时内有效。":                "免费改签请点击https://m.example.cn/r/",
		"航班MU####已取消，免费改签请点击https://m.example.cn/r，##小时内有效。":      "",
		"您的验证码是######，5分钟内有效，也可访问https://m.example.cn/login完成登录。": "",
	} {
		got := LeftOutWithLink(onlyDraft(t, form))
		if !strings.HasPrefix(got, want) || (got == "") != (want == "") || strings.Contains(got, "小时") {
			t.Errorf("%s: lost words = %q, want %q and the rest of the link", form, got, want)
		}
	}
}

func TestLongValueThatIsNoLinkIsNotLeftOut(t *testing.T) {
	for _, form := range []string{
		"您的业务已经办理完成，流水号" + strings.Repeat("#", 40) + "，请妥善保存。",
		"监控告警，主机10.0.#.#的<数据盘|系统盘|日志盘><使用率|读写延迟|坏块数量><超过|接近><警戒值|上限>" + strings.Repeat("<甲|乙|丙|丁|戊|己|庚|辛>", 36),
	} {
		isShortened := func(d *drafts.Draft) bool { return d.ClientText != "" }
		if list := inferForms(t, form).Drafts; slices.ContainsFunc(list, isShortened) {
			t.Errorf("%s: a draft leaves out a value", form)
		}
	}
}

func TestCodeKeepsNoPartOfALink(t *testing.T) {
	const want = "您的验证码是${code}，5分钟内有效"
	for _, link := range []string{"https://m.example.cn/login?from=sms", "https://m.example.cn/?a=1&b=2", "m.example.cn/l?_t=sms", "https://m.example.cn/a;v=sms", "https://m.example.cn/a!sms"} {
		if d := onlyDraft(t, "您的验证码是######，5分钟内有效，也可访问"+link+"完成登录。"); d.Text != want {
			t.Errorf("%s: draft = %q, want %q", link, d.Text, want)
		}
	}
}

func TestCodeKeepsTheClauseAfterAHostName(t *testing.T) {
	for _, link := range []string{"www.example.cn!", "https://m.example.cn;"} {
		d := onlyDraft(t, "您的验证码是######，详情请见"+link+"5分钟内有效")
		if want := "您的验证码是${code}，5分钟内有效"; d.Text != want {
			t.Errorf("%s: draft = %q, want %q", link, d.Text, want)
		}
	}
}
