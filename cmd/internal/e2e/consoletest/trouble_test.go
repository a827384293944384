package consoletest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestSupportExplainsARefusedText(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		const wrong = "您的验证码是12，5分钟内有效，请勿泄露。"
		n.tryCtl("send", "--addr", n.Addr("SMPP"), "--account", "otp", "--phone", customerPhone, "--text", wrong)
		b.open(n.console())
		await(t, func() error {
			b.search(customerPhone)
			return b.find("#refused", "otp")
		})
		b.checkForm()
		b.see("#refused a[href*=variables]", "")
		b.follow("#refused a[href$=explain]", "")
		explain := func(text string) {
			b.retype("#explain-text", text)
			b.follow("#explain button", "")
			b.checkForm()
		}
		explain(wrong)
		b.see("main table", codeTemplate)
		explain(strings.Replace(wrong, "12", "1234", 1))
		b.see(".facts", "1234")
		b.retype("#explain [name=account]", " ")
		explain(wrong)
		b.see("h1 + p", b.say("Enter the account", "请填写账号"))
		b.open(n.console() + "/accounts/otp/refused")
		b.checkForm()
	})
}

func TestErrorPagesLeadOn(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.failing.Store(true)
		for _, path := range []string{"/nowhere", "/accounts/nobody", "/messages/00000000ff", "/messages?since=never"} {
			b.open(n.console() + path)
			b.see("nav", "")
			b.checkForm()
		}

		n.ctl("user", "add", "duty1", "--role", "admin")
		added := n.ctl("user", "add", "desk", "--role", "view", "--http", filepath.Join(n.data, "admin.sock"))
		b.open(n.console() + "/audit")
		b.fill("[name=name]", "desk")
		b.fill("[name=password]", "wrong")
		b.follow("main button", "")
		b.see("[role=alert]", "")
		b.checkForm()
		b.retype("[name=name]", "desk")
		b.fill("[name=password]", regexp.MustCompile(`\w{16}`).FindString(added))
		b.follow("main button", "")
		b.see("[role=alert]", "")
		b.checkForm()
		b.follow("main a", b.say("Overview", "概览"))
		b.open(n.console() + "/accounts/otp") // Its buttons are disabled.
		b.checkForm()
	})
}

func TestNodeWithoutAMajorityExplainsItself(t *testing.T) {
	onAPhone(t, func(t *testing.T, b *browser) {
		b.failing.Store(true)
		nodes := startCluster(t)
		b.open(nodes[0].console() + "/accounts/otp")
		must(t, nodes[1].Cmd.Process.Kill())
		must(t, nodes[2].Cmd.Process.Kill())
		b.confirm(b.say("Pause", "暂停"))
		b.see("#problems", b.say("Node n2 does not answer", "节点 n2 无响应"))
		b.checkForm()
		b.follow("main a.btn", b.say("Nodes", "节点"))
		b.checkForm()
	})
}
