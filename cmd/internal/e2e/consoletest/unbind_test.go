package consoletest

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

func TestOperatorDisconnectsAnAccount(t *testing.T) {
	withANode(t, func(t *testing.T, b *browser, n *node) {
		bind := func() *smpptest.ESME {
			client := smpptest.Dial(t, n.Addr("SMPP"))
			client.MustBind(smpp.Transmitter, "test", "secret")
			return client
		}
		disconnect := func(client *smpptest.ESME) {
			b.openPanel(b.say("Disconnect…", "断开连接…"))
			b.see("details[open] form", b.say("can bind again", "可以重新连接"))
			b.inspect()
			b.follow("main button", b.say("Disconnect test", "断开 test 的连接"))
			b.see("[role=status]", b.say("1 session of", "1 个会话"))
			for h, _ := client.Next(); h.ID != smpp.UnbindID; { // A slow test gets enquire_link first.
				h, _ = client.Next()
			}
			client.Close()
		}
		b.open(n.console() + "/accounts/test")
		b.openPanel(b.say("Manage", "管理"))
		disconnect(bind())

		client := bind()
		n.ctl("account", "password", "test")
		b.open(n.console() + "/accounts/test/password")
		b.openPanel(b.say("Revoke the old password", "停用旧密码"))
		b.follow("main button", b.say("Revoke the old password", "停用旧密码"))
		b.see("#verdict", b.say("can still send", "仍可发送"))
		disconnect(client)
	})
}
