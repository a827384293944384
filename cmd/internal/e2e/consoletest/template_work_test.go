package consoletest

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/internal/e2e/daemontest"
)

func TestReplacingATemplate(t *testing.T) {
	const (
		old, wider, rejected = "SMS_500000001", "SMS_500000002", "SMS_500000003"
		wording              = "%s提交的工单已受理，请留意处理进度。"
	)
	inBothLanguages(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		send := func(phone int, value string) {
			h.submitTo("otp", 1, func(int) string { return mobile(phone) }, fmt.Sprintf(wording, value))
		}
		checkNow := func() { b.follow("#heading button", b.say("Check now", "刷新状态")) }
		h.fileTemplate(wording, "name", "name")
		h.audit(old, "AUDIT_STATE_PASS")
		h.ctl("template", "add", old, "--account", "otp")

		// The provider rejects a foreign name.
		send(1, "Tom")
		b.reloadUntil(h.console()+"/messages?err=037", "tbody a", "")
		b.follow("tbody a", "")
		b.see("#verdict", b.say("wider variable", "变量属性更宽"))
		b.inspect()

		// The wording is reviewed again, with a wider variable.
		h.fileTemplate(wording, "sender", "others")
		h.fileTemplate("%s，您有一条新的消息，请及时查看。", "name", "name")
		h.audit(rejected, "AUDIT_STATE_NOT_PASS")
		b.open(h.console() + "/templates")
		checkNow()
		b.see("#reviews", wider)
		b.see("#reviews", "场景不明确")
		b.inspect()
		h.audit(wider, "AUDIT_STATE_PASS")
		checkNow()
		b.follow("#unused a", "")
		b.tick("[name=account][value=otp]")
		b.follow("main button", b.say("Add the template", "添加模板"))
		b.inspect()
		b.follow(".note a", old)
		b.inspect()
		b.fill(`[name="value.sender"]`, "name")
		b.follow("main button", b.say("Preview", "预览"))
		b.follow("main button", b.say("Replace the template", "确认更换"))
		send(2, "Tom")

		// No variable takes an IP address, so the value is shortened.
		send(3, "主机10.0.0.7")
		b.reloadUntil(h.console()+"/accounts/otp", ".checks", b.say("value does not fit", "取值不合规"))
		b.inspect()
		b.follow(verdictButton, b.say("Check the variables", "检查模板变量"))
		b.tick("[name=shorten]")
		b.inspect()
		b.follow("main button", b.say("Save", "保存"))
		b.inspect()
		send(3, "主机10.0.0.7")

		b.reloadUntil(h.console()+"/messages?state=delivered&template="+wider, "tbody tr:nth-child(2)", "")
		b.savePictures()
		for phone, value := range map[string]string{mobile(2): "Tom", mobile(3): "主机…"} {
			if got, want := h.onPhones()[phone], fmt.Sprintf(wording, value); got != want {
				t.Errorf("%s has %q, want %q", phone, got, want)
			}
		}
	})
}

// fileTemplate submits a wording with one variable for the simulator's review.
func (n *node) fileTemplate(wording, variable, attribute string) {
	const drafts = "drafts: [{text: %q, class: notice, signature: 速通银行, agreed: true, variables: [{name: %s, kind: any, attribute: %s, example: 张三}]}]"
	dir := n.t.TempDir()
	writeFile(n.t, dir, "key.csv", "AccessKey ID,AccessKey Secret\nsim-key,"+daemontest.SimSecret+"\n")
	writeFile(n.t, dir, "drafts.yaml", fmt.Sprintf(drafts, fmt.Sprintf(wording, "${"+variable+"}"), variable, attribute))
	cmd := exec.CommandContext(n.t.Context(), filepath.Join(*bin, "smppctl"),
		"template", "file", "drafts.yaml", "--key-file", "key.csv", "--plain", "--endpoint", n.Addr("simulator"))
	cmd.Dir = dir
	cmd.Env = []string{"HOME=" + dir}
	cmd.Stdin = strings.NewReader("yes\n")
	if out, err := cmd.CombinedOutput(); err != nil {
		n.t.Fatalf("file a template: %v\n%s", err, out)
	}
}
