package consoletest

import (
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"smppbridge/bridge/provider/aliyun"
	"smppbridge/smpp"
)

func TestBusyTemplateIsSwitchedAndRestored(t *testing.T) {
	const (
		old        = "SMS_100000002"
		oldWording = "尊敬的王伟，您的订单A%d已发货，请注意查收。"
		newWording = "订单A%d已发出，请王伟留意物流信息。"
	)
	inBothLanguages(t, func(t *testing.T, b *browser) {
		h := newHospital(startNode(t, t.TempDir()))
		h.ctl("account", "set", "otp", "templates="+old, "rate=", "daily_quota=", "--yes")
		successor, _, err := h.cloudConsole().FileTemplate(t.Context(), "console", aliyun.TemplateApplication{
			Class: "notice", Signature: "阿里云测试", Name: "发货通知二", Remark: "订单发货后通知买家",
			Text: "订单${no}已发出，请${buyer}留意物流信息。", Attributes: map[string]string{"no": "others", "buyer": "others"},
		})
		must(t, err)
		h.audit(successor, "AUDIT_STATE_PASS")
		b.open(h.console() + "/templates")
		b.follow("#heading button", b.say("Check now", "刷新状态"))

		var submitted atomic.Int64
		var stops atomic.Bool
		var client sync.WaitGroup
		stop := func() { stops.Store(true); client.Wait() }
		defer stop()
		h.connect()
		client.Go(func() {
			for tick := time.Tick(100 * time.Millisecond); !stops.Load(); <-tick {
				i := int(submitted.Load())
				if status := h.send(mobile(i), fmt.Sprintf(oldWording, i)); status != smpp.StatusOK {
					t.Errorf("message %d is refused with %v", i, status)
				}
				submitted.Add(1)
			}
		})
		letSomePass := func() {
			goal := submitted.Load() + 20
			await(t, func() error {
				if submitted.Load() < goal {
					return fmt.Errorf("the client has not submitted %d messages", goal)
				}
				return nil
			})
		}

		b.open(h.console() + "/templates/" + old)
		b.follow("main a", b.say("Replace…", "更换模板…"))
		b.inspect()
		b.follow("#successors a", successor)
		b.fill(`[name="value.no"]`, "order")
		b.fill(`[name="value.buyer"]`, "order")
		b.follow("main button", b.say("Preview", "预览"))
		b.see("#fault", b.say("more than one place", "多个位置"))
		b.inspect()
		b.fill(`[name="value.buyer"]`, "name")
		b.follow("main button", b.say("Preview", "预览"))
		b.see(".cautions", b.say("stricter", "更严"))
		b.inspect()
		b.follow("main button", b.say("Replace the template", "确认更换"))
		letSomePass()

		// The successor turns out to be wrong, so the operator pauses it and goes back.
		b.open(h.console() + "/templates/" + successor)
		b.confirm(b.say("Pause", "暂停"))
		letSomePass()
		b.open(h.console() + "/policy")
		b.confirm(b.say("Undo version", "撤回第"))
		b.see("main", b.say("names the code "+successor, "指定模板编号 "+successor))
		b.inspect()
		b.follow("main button", b.say("Restore version", "恢复"))
		b.open(h.console() + "/templates/" + old)
		b.confirm(b.say("Resume", "恢复"))
		letSomePass()
		stop()

		count := int(submitted.Load())
		if got := h.delivered(count); got != count {
			t.Errorf("%d of %d messages are delivered", got, count)
		}
		h.wantSent(count)
		onPhones, reworded := h.onPhones(), 0
		for i := range count {
			switch got := onPhones[mobile(i)]; got {
			case fmt.Sprintf(newWording, i):
				reworded++
			case fmt.Sprintf(oldWording, i):
			default:
				t.Errorf("phone %d has %q", i, got)
			}
		}
		t.Logf("%d messages, %d of them with the successor", count, reworded)
		if reworded == 0 || onPhones[mobile(count-1)] != fmt.Sprintf(oldWording, count-1) {
			t.Error("want some messages with the successor, and the last one with the old template")
		}
	})
}
