package consoletest

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestLimitedOperatorResendsAndSeesTheOutcome(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		const rejection = `[{"kind":"business","code":"isv.MOBILE_NUMBER_ILLEGAL"}]`
		n.setFaults(rejection)
		for _, text := range []string{"first", "second"} {
			n.ctl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", text)
		}
		await(t, func() error {
			b.open(n.console() + "/messages?state=failed")
			return b.find("h1", "2")
		})
		n.addAdmin("boss")
		added := n.ctl("user", "add", "desk", "--role", "operate", "--account", "test", "--http", filepath.Join(n.data, "admin.sock"))
		b.open(n.console())
		b.logIn("desk", regexp.MustCompile(`\w{16}`).FindString(added))
		b.resize(phoneWidth)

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
		b.follow(confirmButton, send)
		b.see("h1", b.say("was sent again", "已重新发出"))
		if title := eval[string](b, "document.title"); !strings.Contains(title, b.say("was sent again", "已重新发出")) {
			t.Errorf("title = %q, want the outcome", title)
		}
	})
}
