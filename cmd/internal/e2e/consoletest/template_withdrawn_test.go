package consoletest

import (
	"fmt"
	"strings"
	"testing"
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
	b.follow("main a.go", successor)
	b.follow("main button", "添加模板")
	b.follow("main a", "更换模板")
	b.see(".head", "由 "+successor+" 接替")
	b.inspect()
	b.follow("main button", "确认更换")

	if got := h.delivered(waiting); got != waiting {
		t.Fatalf("receipts %q, want %d delivered messages", h.receipts, waiting)
	}
	b.reloadUntil(h.console(), ".verdict.ok h1", "一切正常")
	h.wantSent(earlier + waiting)
}
