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

func TestAlarmOfAWithdrawnSignatureLeadsToItsCure(t *testing.T) {
	const code, waiting = "【阿里云测试】您的验证码是471153，5分钟内有效，请勿泄露。", 5
	withANode(t, func(t *testing.T, b *browser, n *node) {
		b.reloadUntil(n.console()+"/templates", "#signatures", "阿里云测试")
		h := newHospital(n)
		h.review("sign", "阿里云测试", "AUDIT_STATE_NOT_PASS")
		// After a rejected message, the all-clear would take minutes. The tests in nodetest cover that.
		b.follow("main button", b.say("Check now", "刷新状态"))
		b.see("#unapproved-signatures", "场景不明确")
		b.inspect()
		h.connect()
		for i := range waiting {
			h.send(mobile(i), code)
		}

		b.reloadUntil(n.console(), "#verdict", b.say("signature", "签名"))
		b.fits()
		b.follow(verdictButton, "")
		b.fits()
		b.follow(verdictButton, "【阿里云测试】")
		b.fill("[name=use]", "速通银行")
		b.follow("main button", b.say("Preview", "预览"))
		h.connect()
		b.follow("main button", b.say("Replace the signature", "确认更换"))
		if h.delivered(waiting) != waiting {
			t.Fatalf("receipts = %q, want %d deliveries", h.receipts, waiting)
		}
		b.follow(verdictButton, "")
		b.see("#replaced-signatures", "【速通银行】")
		b.inspect()
		b.reloadUntil(n.console(), "#verdict", b.say("The node is running, and reports no problems.", "节点已在运行，未发现问题。"))
		h.wantSent(waiting)
	})
}
