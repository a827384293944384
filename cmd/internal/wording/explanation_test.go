package wording

import (
	"errors"
	"fmt"
	"os"
	"testing"

	"smppbridge/bridge/policy"
	"smppbridge/cluster"
	"smppbridge/configs"
)

func TestExplanation(t *testing.T) {
	doc, err := configs.ParsePolicy("policy", []byte(`
signatures: [商店]
templates:
  - {code: SMS_1, class: notice, text: "金额${sum}元", vars: {sum: {kind: decimal}}}
  - {code: SMS_2, class: notice, text: "通知：${text}"}
routes: [{name: a, kind: dysmsapi}]
accounts: [{system_id: shop, protocol: cmpp, sign_name: 商店, fallback_template: SMS_2}]`))
	if err != nil {
		t.Fatal(err)
	}
	x, err := policy.NewExplainer(doc, "shop", "")
	if err != nil {
		t.Fatal(err)
	}
	for text, want := range map[string][2]string{
		"金额1.2.3元": {`变量 sum 的取值 "1.2.3" 不符合规则：不是有效的金额，应形如 1234.50 或 1,234.50`, "兜底模板可发送整段原文"},
		"金额":       {`原文在 ${sum} 之后未以 "元" 结尾`, "兜底模板可发送整段原文"},
		"总额😀":      {`第 1 个字符处，模板为 "金额"，而原文为 "总额😀"`, "兜底模板也无法发送：变量含有网址、表情等不允许的内容"},
	} {
		got := map[string]string{}
		for _, c := range wordingFor(t, "zh").Explanation(x, text, x.Explain(text, 2)).Candidates {
			got[c.Template] = c.Difference
		}
		if got["SMS_1"] != want[0] || got["SMS_2"] != want[1] {
			t.Errorf("differences for %q = %q, want %q", text, got, want)
		}
	}
}

func TestUnknownErrorsAreTechnicalDetails(t *testing.T) {
	zh := wordingFor(t, "zh")
	for err, want := range map[error]string{
		fmt.Errorf("open a: %w", os.ErrNotExist):             "技术详情：open a: file does not exist",
		errors.Join(cluster.ErrDiskFull, os.ErrNotExist):     "磁盘剩余空间不足\n技术详情：file does not exist",
		WithHeading("nodes.certificates", errors.New("a b")): "有证书已过期或即将过期，请尽快更换。技术详情：a b",
	} {
		if got := zh.Explain(err); got != want {
			t.Errorf("Explain(%q) = %q, want %q", err, got, want)
		}
	}
	if own := errors.Join(errors.New("请选择")); zh.Translate(own) != own {
		t.Errorf("Translate(%q) = %q, want the same error", own, zh.Translate(own))
	}
	const want = "无法统计失败的短信。技术详情：a b"
	if got := zh.ReportWarning("failed messages are not shown: a b"); got != want {
		t.Errorf("warning = %q, want %q", got, want)
	}
}
