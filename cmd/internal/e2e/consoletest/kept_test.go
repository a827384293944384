package consoletest

import (
	"fmt"
	"testing"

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
	b.follow("#wordings a", "补齐模板")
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
