package consoletest

import (
	"testing"

	"smppbridge/smpp"
	"smppbridge/smpp/smpptest"
)

func TestRefusalsStandBesideTheFigures(t *testing.T) {
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNodeWithPast(t)
		client := smpptest.Dial(t, n.Addr("SMPP"))
		client.MustBind(smpp.Transmitter, "otp", "secret")
		for range 21 {
			client.Send(&smpp.SubmitSM{DestinationAddr: customerPhone, ShortMessage: "no template has this text"})
			client.Next()
		}
		n.ctl("pause", "account", "test", "--refuse")
		n.tryCtl("send", "--addr", n.Addr("SMPP"), "--account", "test", "--phone", customerPhone, "--text", "hello")
		await(t, func() error {
			b.open(n.console())
			return b.find(`[data-figure="refused"] a`, "22")
		})
		b.openPanel(b.say("table", "数据表"))
		b.inspect()
		b.follow("#reasons a", "21")
		b.see("main table", customerPhone[:3]+"****")
		b.open(n.console() + "/?period=month")
		b.inspect()
	})
}
