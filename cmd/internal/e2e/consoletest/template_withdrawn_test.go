package consoletest

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/cmd/internal/adminapi"
)

func TestAlarmLeadsToATemplateReplacement(t *testing.T) {
	const (
		deleted, successor = "SMS_100000000", "SMS_100000002"
		waiting            = 8
		earlier            = 120 // end the list of first steps, which hides the all-clear
	)
	b := chinesePhone(t)
	h := newHospital(startNode(t, t.TempDir()))
	h.submitTo("test", earlier, mobile, "hello")

	// The provider has the policy's wording only under another code.
	policy := strings.ReplaceAll(h.ctl("policy", "show"), successor, deleted)
	h.ctl("policy", "apply", "--yes", writeFile(t, t.TempDir(), "policy.yaml", policy))
	h.ctl("account", "set", "otp", "templates="+deleted, "--yes")
	b.reloadUntil(h.console(), "#verdict", "未通过审核")
	h.connect()
	for i := range waiting {
		h.send(mobile(i), fmt.Sprintf("尊敬的王伟，您的订单A10%d已发货，请注意查收。", i))
	}

	b.follow(verdictButton, "")
	b.fits()
	b.follow(verdictButton, "更换模板")
	b.fits()
	b.see(".head", "由 "+successor+" 接替")
	b.inspect()
	b.follow("main button", "确认更换")
	b.see("h1", successor)

	if got := h.delivered(waiting); got != waiting {
		t.Fatalf("receipts %q, want %d delivered messages", h.receipts, waiting)
	}
	b.reloadUntil(h.console(), ".verdict.ok h1", "一切正常")
	h.wantSent(earlier + waiting)
}

// The provider rejects a template that it lists as approved.
func TestAlarmOfAnUnavailableTemplateLeadsToItsSuccessor(t *testing.T) {
	const (
		old     = "SMS_100000002"
		wording = "尊敬的%s，您的订单%s已发货，请注意查收。"
		waiting = 8
	)
	b := chinesePhone(t)
	h := newHospital(startNode(t, t.TempDir()))
	h.shortenVariable(old, "name")
	h.ctl("account", "set", "otp", "templates="+old, "--yes")
	h.putAudit(fmt.Sprintf(`{"account":"dev","template":%q,"status":"AUDIT_STATE_PASS","reject_with":"isv.SMS_TEMPLATE_ILLEGAL"}`, old))
	h.submitTo("otp", 1, func(int) string { return mobile(99) }, fmt.Sprintf(wording, "王伟", "A99"))

	b.reloadUntil(h.console(), "#verdict", "拒绝了模板 "+old)
	b.see("#verdict", "暂停")
	b.follow(verdictButton, "")
	b.openPanel("暂停…")
	b.follow(confirmButton, "暂停")
	h.connect()
	for i := range waiting {
		h.send(mobile(i), fmt.Sprintf(wording, "王伟", fmt.Sprint("A10", i)))
	}

	// The page names the text, and the operator gets it approved.
	b.follow(verdictButton, "更换模板")
	b.see("main", "已发货，请注意查收。")
	b.inspect()
	successor, _, err := h.cloudConsole().FileTemplate(t.Context(), "console", aliyun.TemplateApplication{
		Class: "notice", Signature: "阿里云测试", Name: "发货通知二", Remark: "订单发货后通知买家",
		Text: fmt.Sprintf(wording, "${name}", "${order}"), Attributes: map[string]string{"name": "others", "order": "others"},
	})
	must(t, err)
	h.audit(successor, "AUDIT_STATE_PASS")
	b.follow("main a", "返回")
	b.follow(verdictButton, "更换模板")
	b.see(".head", "由 "+successor+" 接替")
	b.see(".cautions", "设置全部保留")
	b.inspect()
	b.follow("main button", "确认更换")
	b.openPanel("恢复…")
	b.inspect()
	h.wantSent(0)
	b.follow(confirmButton, "恢复")
	b.see("#facts", successor)

	h.submitTo("otp", 1, func(int) string { return mobile(waiting) }, fmt.Sprintf(wording, "主机10.0.0.7", "A20"))
	b.reloadUntil(h.console()+"/messages?state=delivered&account=otp", fmt.Sprintf("tbody tr:nth-child(%d)", waiting+1), "")
	h.wantSent(waiting + 1)
	got := h.onPhones()
	for i := range waiting {
		if want := fmt.Sprintf(wording, "王伟", fmt.Sprint("A10", i)); got[mobile(i)] != want {
			t.Errorf("%s has %q, want %q", mobile(i), got[mobile(i)], want)
		}
	}
	if want := fmt.Sprintf(wording, "主机…", "A20"); got[mobile(waiting)] != want {
		t.Errorf("the shortened message is %q, want %q", got[mobile(waiting)], want)
	}
}

// shortenVariable sets shorten on a variable of a template.
func (h *hospital) shortenVariable(code, name string) {
	change := adminapi.ShortenChange{Variables: map[string]bool{name: true}}
	_, err := adminapi.SetShorten.Call(h.t.Context(), adminapi.Client{Addr: h.console()}, change, nil, code)
	must(h.t, err)
}
