package consoletest

import (
	"fmt"
	"testing"
	"time"

	"github.com/chromedp/chromedp"

	"smppbridge/smpp"
)

// The weeks of the month follow each other at once.
func TestMonthAfterAMove(t *testing.T) {
	const emergency = "急诊楼供氧管道压力异常，请设备科立即到场。"
	b := chinesePhone(t)
	h := newHospital(startNode(t, t.TempDir()))
	keptPage := h.console() + "/accounts/otp/kept"
	b.open(h.console() + "/accounts/otp/texts")
	b.see("#keep", "长假")
	b.follow("#keep button", "")

	// In the first week, the old system sends a new notice, and one urgent text.
	h.connect()
	written := map[string]string{mobile(99): emergency}
	for i := range 12 {
		written[mobile(i)] = fmt.Sprintf("血库通知：申请单%d配血完成，请派人领取。", 7001+i)
	}
	for phone, text := range written {
		if status := h.send(phone, text); status != smpp.StatusOK {
			t.Fatalf("a text without a template gets %v, want it kept", status)
		}
	}
	b.reloadUntil(h.console(), ".verdict h1", "13 条暂存短信")
	b.fits()
	b.follow(verdictButton, "处理暂存短信")
	b.follow("#wordings button", "查看内容")
	b.see(`[data-count="1"] li`, mobile(99))
	b.see(`[data-count="1"] li`, emergency)
	b.inspect()
	b.press(`[data-count="1"] summary`, "丢弃")
	b.fits()
	b.follow(confirmButton, "丢弃 1 条")

	// In the second, the template is approved, but a carrier has not registered the signature.
	b.follow("#advice a", "补齐模板")
	h.fileDownload(b)
	h.audit("*", "AUDIT_STATE_PASS")
	b.checkStates()
	b.follow("#add-all button", "")
	h.setFaults(`[{"kind":"report_fail","code":"PORT_NOT_REGISTERED"}]`)
	b.follow(".kept button", "补发 12 条")
	b.reloadUntil(keptPage, `[data-count="12"]`, "报备")
	b.inspect()
	b.search(mobile(0))
	b.follow("tbody tr:last-child a", "")
	b.see("main", "请勿让业务系统重新提交")
	b.fits()

	// At the end of the month, it has.
	h.setFaults(`[]`)
	b.open(keptPage)
	b.confirm("发送这一类")
	b.reloadUntil(keptPage, ".kept", "已办结 12 条 · 已丢弃 1 条")
	b.fits()
	written[mobile(99)] = ""
	for phone, text := range written {
		if got := h.onPhones()[phone]; got != text {
			t.Errorf("%s has %q, want %q", phone, got, text)
		}
	}
}

// While the provider refuses the account, two notices and two single texts are kept.
func TestOutageWithKeptTexts(t *testing.T) {
	const (
		stale  = "七年级3班家长：因教室装修，原定本周五下午的家长会取消，请不要到校。李老师"
		urgent = "八年级1班家长：班上发现两例水痘，请今晚检查孩子是否发热出疹。周老师"
	)
	inBothLanguages(t, func(t *testing.T, b *browser) {
		n := startNode(t, t.TempDir())
		h := newHospital(n)
		n.ctl("account", "set", "otp", "keep_unmatched=true", "--yes")
		n.setFaults(`[{"kind":"business","code":"isv.AMOUNT_NOT_ENOUGH"}]`)
		n.submitTo("test", 300, func(i int) string { return mobile(100 + i) }, "hello") // Most are never tried.
		waitsSince := time.Now()
		n.submitTo("otp", 5, mobile, stale)
		n.submitTo("otp", 4, mobile, urgent)
		for i := range 3 {
			n.submitTo("otp", 1, func(int) string { return mobile(10 + i) }, fmt.Sprintf("血库通知：申请单%d配血完成，请派人领取。", 7001+i))
		}

		// The admin discards the stale notice, and one text of another entry.
		b.open(n.console() + "/accounts/otp/kept")
		b.see(`#wordings [data-count="4"] h3`, urgent)
		b.inspect()
		b.press(`[data-count="5"] summary`, b.say("Discard", "丢弃"))
		b.follow(confirmButton, b.say("Discard 5", "丢弃 5 条"))
		b.follow("#wordings button", b.say("Show texts", "查看内容"))
		b.focus(`[data-count="3"] li:nth-child(2) input`, "")
		run(b, chromedp.KeyEvent(" "))
		b.inspect()
		b.follow("#wordings button", b.say("Only the selected", "只处理勾选"))
		b.see("#wordings li", "7002")
		b.press("#wordings summary", b.say("Discard", "丢弃"))
		b.inspect()
		b.follow(confirmButton, b.say("Discard 1 message", "丢弃 1 条"))
		b.see(`.kept[data-unsent="6"]`, "")

		// Messages must wait for a minute before that is a problem.
		time.Sleep(time.Until(waitsSince.Add(time.Minute)))
		waiting := b.say("Messages wait", "短信等待发送")
		b.reloadUntil(n.console(), "#verdict .effects summary", waiting)
		b.see(".verdict.bad h1", b.say("balance is too low", "余额不足"))
		b.see("#problems", b.say("kept", "暂存"))
		if b.find("#problems", waiting) == nil {
			t.Error("the effect also has a banner of its own")
		}
		b.inspect()
		b.press(".effects summary", waiting)
		b.see(".effects p", b.say("Open a waiting message", "请打开一条等待中的短信"))
		b.inspect()

		// After the outage, a template is added. Its page shows what the button sends.
		n.setFaults("[]")
		shipped := "尊敬的王伟，您的订单A17已发货，请注意查收。"
		n.submitTo("otp", 3, func(i int) string { return mobile(20 + i) }, shipped)
		b.open(n.console() + "/accounts/otp/texts")
		b.follow("#add-all button", "")
		b.see(".kept .entries h3", shipped)
		b.inspect()
		b.follow(".kept button", b.say("Send 3", "补发 3 条"))
		b.see(`.kept[data-unsent="6"]`, "")
		await(t, func() error {
			if got := h.onPhones()[mobile(22)]; got != shipped {
				return fmt.Errorf("the phone has %q, want %q", got, shipped)
			}
			return nil
		})
	})
}
