package consoletest

import (
	"path/filepath"
	"regexp"
	"testing"
)

func TestOperatorBlocksAndUnblocksANumber(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		must(t, n.client("test", "secret", customerPhone).Run())
		back := b.say("Back to the phone", "返回号码查询")
		b.open(n.console())
		for _, phone := range []string{customerPhone, "+85251234567"} { // Only the first has a message.
			b.search(phone)
			b.openPanel(b.say("Block this number", "屏蔽此号码"))
			b.see("#blocks", b.say("One-time codes stop too", "验证码也会停发"))
			b.checkForm()
			b.follow(confirmButton, b.say("Block", "屏蔽"))
			b.see("h1", b.say("is blocked", "已屏蔽"))
			b.checkForm()

			b.follow("main :is(a, button)", back)
			b.see("#blocks", b.say("has been blocked since", "起已被屏蔽"))
			unblock := b.say("Unblock", "解除屏蔽")
			b.openPanel(unblock)
			b.checkForm()
			b.follow(confirmButton, unblock)
			b.follow("main :is(a, button)", back)
			b.see("#blocks", b.say("Block this number", "屏蔽此号码"))
		}
	})
}

func TestOperatorUnblocksANumberInTheList(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		n.ctl("blocklist", "add", customerPhone, "+447700900123")
		b.open(n.console() + "/messages")
		b.follow("main a", b.say("Blocked numbers", "已屏蔽的号码"))
		b.inspect()
		b.follow("main button", b.say("Show full numbers", "查看完整号码"))
		b.see("#blocked", customerPhone)
		b.inspect()
		b.follow("main a", b.say("Hide full numbers", "隐藏完整号码"))

		unblock := b.say("Unblock", "解除屏蔽")
		for range 2 {
			b.openPanel(unblock)
			b.checkForm()
			b.follow(confirmButton, unblock)
			b.follow("main a", b.say("Back to the blocked numbers", "返回已屏蔽的号码"))
		}
		b.see("#blocked", b.say("No number is blocked", "没有被屏蔽的号码"))
	})
}

func TestLimitedOperatorStopsAdvertisements(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		n.addAdmin("boss")
		added := n.ctl("user", "add", "desk", "--role", "operate", "--account", "test", "--http", filepath.Join(n.data, "admin.sock"))
		b.open(n.console())
		b.logIn("desk", regexp.MustCompile(`\w{16}`).FindString(added))
		b.search(customerPhone)
		stop := b.say("Stop advertisements", "停发推广短信")
		b.openPanel(stop)
		b.see("#blocks .act[open]", b.say("Opting out stops these classes", "退订后停发的类别"))
		b.inspect()
		b.follow(confirmButton, stop)
		b.see("h1", b.say("has opted out of test", "已退订账号 test"))
		b.follow("main :is(a, button)", b.say("Back to the phone", "返回号码查询"))
		b.see("#blocks", b.say("Remove the opt-out", "解除退订"))
	})
}
