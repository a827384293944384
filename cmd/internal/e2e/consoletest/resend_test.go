package consoletest

import (
	"path/filepath"
	"regexp"
	"testing"
)

// logInAtDesk logs in on a phone, as an operator who is limited to the account "test".
func (b *browser) logInAtDesk(n *node) {
	n.addAdmin("boss")
	added := n.ctl("user", "add", "desk", "--role", "operate", "--account", "test", "--http", filepath.Join(n.data, "admin.sock"))
	b.open(n.console())
	b.logIn("desk", regexp.MustCompile(`\w{16}`).FindString(added))
	b.resize(phoneWidth)
}

func TestLimitedOperatorResendsAndSeesTheOutcome(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		const rejection = `[{"kind":"business","code":"isv.MOBILE_NUMBER_ILLEGAL"}]`
		n.setFaults(rejection)
		for _, text := range []string{"first", "second"} {
			_, _ = n.tryCtl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", text) // It fails.
		}
		await(t, func() error {
			b.open(n.console() + "/messages?state=failed")
			return b.find("h1", "2")
		})
		b.logInAtDesk(n)

		b.open(n.console() + "/templates/SMS_100000003/resend")
		b.follow("main a", b.say("Skip messages", "跳过"))
		b.follow("main a", b.say("Change the selection", "修改范围"))
		b.retype("[name=since]", "half past")
		b.follow("#selection button", "")
		b.see("#fault", "30m")
		b.inspect()
		b.retype("[name=since]", "30m")
		b.follow("#selection button", "")
		b.see("main a", "☑")
		b.inspect()
		send := b.say("Send 1 message", "重发 1 条短信")
		b.openPanel(b.say("Resend failed", "重发失败"))
		b.fill("[name=confirm]", "1")
		b.follow(confirmButton, send)
		b.see("h1", b.say("has failed again", "再次失败"))
		b.inspect()

		n.setFaults("[]")
		b.follow("#verdict a", b.say("List the resent", "查看重发的短信"))
		b.inspect()
		b.follow("#messages a", "")
		b.openPanel(b.say("Resend the SMS", "重发这条短信"))
		b.inspect()
		socket := filepath.Join(n.data, "admin.sock")
		n.ctl("pause", "account", "test", "--http", socket)
		b.follow(confirmButton, send)
		b.see("h1", b.say("in progress", "正在重发"))
		b.inspect()
		b.openPanel(b.say("Stop the resend", "停止重发"))
		b.fill("[name=confirm]", "1")
		b.follow(confirmButton, b.say("Stop the resend", "停止重发"))
		b.see("main", b.say("1 message was cancelled", "已撤销 1 条"))

		n.ctl("resume", "account", "test", "--http", socket)
		b.open(n.console() + "/messages?state=failed")
		b.openPanel(b.say("Resend failed", "重发失败"))
		b.follow(confirmButton, b.say("Count", "统计"))
		b.follow("main button", b.say("Try once more", "再试一次"))
		b.inspect()
		b.openPanel(b.say("Resend failed", "重发失败"))
		b.fill("[name=confirm]", "2")
		b.follow(confirmButton, "2")
		b.see("h1", b.say("were sent again", "已重新发出"))
		b.inspect()
	})
}

func TestLimitedOperatorCorrectsATestAndMeetsAnOutdatedForm(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.logInAtDesk(n)
		b.open(n.console() + "/test?account=test&template=SMS_100000003")
		b.fill("[name=phone]", "13800138009")
		b.fill(`[name="var.content"]`, "hello")
		b.follow("#values button", "")
		b.see("h2", b.say("nothing is sent yet", "尚未发送"))
		b.inspect()
		b.follow("#preview button", b.say("Change", "修改"))
		b.retype("[name=phone]", customerPhone)
		b.follow("#values button", "")
		b.follow("#preview button", customerPhone)

		optOut := []string{"optout", "add", customerPhone, "--account", "test", "--http", filepath.Join(n.data, "admin.sock")}
		n.ctl(optOut...)
		b.search(customerPhone)
		end := b.say("Remove the opt-out", "解除退订")
		b.openPanel(end)
		n.ctl(optOut...)
		b.failing.Store(true)
		b.follow(confirmButton, end)
		b.see("#verdict", b.say("A further opt-out", "又有一次退订"))
		b.inspect()
	})
}
