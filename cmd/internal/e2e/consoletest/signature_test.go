package consoletest

import (
	"strings"
	"testing"

	"smppbridge/smpp"
)

func TestOperatorReplacesASignature(t *testing.T) {
	const code = "【速通钱包】您的验证码是471153，5分钟内有效，请勿泄露。"
	inBothLanguages(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		h.ctl("account", "set", "otp", "learn=1h", "signatures=阿里云测试", "--yes")
		h.ctl("account", "set", "test", "signatures=阿里云测试", "--yes")
		h.connect()
		if h.send(mobile(0), code) == smpp.StatusOK {
			t.Fatal("the retired signature is accepted before its replacement")
		}

		b.reloadUntil(h.console()+"/accounts/otp/texts", "main", "速通钱包")
		b.open(eval[string](b, `document.querySelector('main a[href^="/signatures/replace"]').href`))
		b.fill("[name=use]", "速通银行")
		b.inspect()
		b.follow("main button", b.say("Preview", "预览"))
		b.see(".note", b.say("are refused: test.", "会被拒绝：test。"))
		b.press("main summary", "")
		b.inspect()
		b.follow("main button", b.say("Replace the signature", "确认更换"))
		b.see("h1", "【速通银行】")
		b.inspect()
		b.follow(verdictButton, "")
		b.see("main a", b.say("Replace a signature…", "更换签名…"))
		b.inspect()

		h.connect()
		if status := h.send(mobile(1), code); status != smpp.StatusOK || h.delivered(1) != 1 {
			t.Fatalf("status %v, receipts %q; want a delivered message", status, h.receipts)
		}
		if got := h.ctl("template", "explain", "--account", "otp", code); !strings.Contains(got, "signature 速通银行") {
			t.Errorf("explain = %s, want the new signature", got)
		}
	})
}
