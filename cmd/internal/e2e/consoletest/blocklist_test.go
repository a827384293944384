package consoletest

import "testing"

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
