package nodetest

import (
	"bytes"
	"fmt"
	"testing"
	"time"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/smppbridged/internal/node"
	"smppbridge/smpp"
	"smppbridge/store"
)

func TestConsoleFindsMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, user := s.Bind("test", smpp.Transmitter), userAt(t, s.HTTPAddr.String())
		id, other := c.MustSubmit(Phone, "hello"), c.MustSubmit("13900005678", "hello") // Both phone numbers are masked as 139****5678.
		otp := s.Bind("otp", smpp.Transmitter)
		otp.submit(Phone, "hello")
		otp.submit("13700000001", "hello")
		s.Eventually("both receipts are in the outbox", func() bool { return s.Store.Figures().Outbox == 2 })
		s.importAll()

		number, _ := store.ParseNumber(id)
		list := fmt.Sprintf("/messages?same_phone=%s.%d", id, uint64(number))
		user.browse(303, "/messages", "q", "+86 139-1234-5678").leadsTo(list)
		user.browse(303, "/messages", "q", " "+other).leadsTo("/messages/" + other)
		user.browse(303, "/messages", "q", "１３９１２３４５６７８", "all", "true").leadsTo(list + "&since=2000-01-01T00%3A00")
		user.browse(200, "/messages", "q", "139****5678").shows("2 messages", id, other, "different customers", "!has not opted out")
		user.browse(200, "/messages", "q", "13700000001").shows("the bridge refused", "No template matches", `name="q" value="13700000001"><input type="hidden" name="all"`)
		user.browse(307, "/preferences", "lang", "zh", "q", "13700000001").leadsTo("/messages")
		otp.submit("1360013010", "您的验证码是471153，5分钟内有效，请勿泄露。")
		user.browse(200, "/messages", "q", "13600130010").shows("mistyped number", "136****3010", "10 digits")
		user.browse(200, "/messages", "q", "13600130020").shows("No message found", "!mistyped number")
		user.browse(200, "/messages", "q", `"><i>`).shows("No message found", "!<i>")
		user.browse(200, "/messages", "q", "5678").shows("2 messages", "last four digits", "No template matches", "!137****")
		user.browse(200, "/messages", "q", id[len(id)-4:]).shows("!139****5678", "last four digits")
		user.browse(200, "/messages", "q", id[len(id)-5:]).shows("1 message", "only as an id")
		user.browse(200, "/messages", "q", "order-1017").shows("only as an id", "the ref of an HTTP request", "!records are complete")
		user.browse(200, list).shows("1 message to 139****5678", "No template matches", "!137****", "!"+other, "!"+Phone)
		user.browse(200, "/messages?receipt=waiting&account=test").shows("2 messages")
		user.browse(200, "/messages?receipt=delivered").shows("0 messages")
		user.browse(200, "/messages?state=open&sign=<i>&err=<i>").shows("0 messages", "!<i>")
		user.browse(303, "/messages?since=2026-01-05").leadsTo("/messages?since=2026-01-05T00%3A00")
		user.browse(303, "/messages?before=2026-01-05").leadsTo("/messages?before=2026-01-05T00%3A00")
		for _, filter := range []string{"account", "template", "route", "class", "sign", "code"} {
			user.browse(200, "/messages?"+filter+"=other").shows("0 messages")
		}
		user.browse(400, "/messages?since=soon").shows(`value="soon"`, "Type a time")
		user.browse(200, "/messages/export.csv?same_phone="+id).shows(id, "139****5678", "!"+other)
		user.browse(200, "/messages/"+id).shows("Delivered after", "reached your phone", "BizId", "still waits", "has not collected", "!data-refresh", "!"+Phone,
			"route sim, attempt 1", "No other message was accepted")
		user.with("Accept-Language", "zh").browse(200, "/messages/"+id).shows("已送达，用时", "客服话术")
		user.with("Accept-Language", "zh").browse(400, "/messages?slower=x").shows("请输入时长")
		user.browse(404, "/messages/00000fffff").shows("No message found")

		viewer, operator := s.addStaff()
		viewer.browse(200, list).shows("disabled", "No template matches", `!class="act"`)
		viewer.browse(200, "/messages/"+id).shows(`!id="unmask"`, `!class="act"`)
		operator.browse(200, "/v1/audit").shows("!unmasked=true")
		operator.browse(200, "/messages/"+id).submit(200, "show all digits").shows(Phone, "not kept")
		operator.browse(200, "/v1/audit").shows("unmasked=true")
	})
}

func TestConsoleExplainsRefusals(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c, user := s.Bind("otp", smpp.Transmitter), userAt(t, s.HTTPAddr.String())
		const text = "您的验证码是471100，5分钟内有效，请勿泄露。"
		for to, want := range map[string][]string{
			"1380013001":    {"has 10 digits", "missing or extra digits", "!country", "your correct number"},
			"138001300122":  {"has 12 digits", "missing or extra digits", "!country"},
			"+861380013003": {"has 10 digits", "your correct number"},
			"+85291234567":  {"its country", "!digits, but"},
		} {
			c.submit(to, text)
			user.browse(200, "/messages", "q", to).shows(want...)
		}
		c.submit(Phone, "您的验证码为471100，5分钟内有效，请勿泄露。")
		user.browse(200, "/messages", "q", Phone).shows("nearest permitted template SMS_", "can collect the messages", "For the customer", "!471100")
		user.browse(200, "/accounts/otp/refused").shows("nearest permitted template SMS_", "contain no text")
		chinese := user.with("Accept-Language", "zh")
		chinese.browse(200, "/messages", "q", Phone).shows("最接近的可用模板为 SMS_", "下一步", "需要我方修正", "!nearest")
		chinese.browse(200, "/accounts/otp/refused").shows("该号码有 12 位", "!digits", "!destination")
		for reason, user := range map[string]userClient{"No template matches the text": user, "没有匹配的模板": chinese} {
			p := user.browse(200, "/accounts/otp")
			p.shows(reason)
			user.browse(200, p.submatch(`href="(/accounts/otp/refused\?[^"]*reason=no_template.*?)"`)).shows(reason, "139****5678", "!"+Phone, "!471100", "!138****")
		}
	})
}

func TestConsoleSendsAgain(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t, func(o *node.Options) {
			o.Policy = bytes.Replace(o.Policy, []byte("system_id: test,"), []byte("system_id: test, keep_texts: true,"), 1)
		})
		s.fault(aliyunsim.Fault{Kind: aliyunsim.FaultBusiness, Code: "isv.MOBILE_NUMBER_ILLEGAL", Count: 1})
		c, user := s.Bind("test", smpp.Transceiver), userAt(t, s.HTTPAddr.String())
		id := c.MustSubmit(Phone, "hello")
		c.Receipt(id)
		s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Outbox == 0 })
		s.importAll()
		user.browse(200, "/messages/"+id).submit(200, "Send 1 receipt").shows("1 receipt is queued")
		c.receipts = nil
		c.Receipt(id)

		user.browse(200, "/messages?state=failed&err=033").shows("1 message failed: the provider rejected the phone number", "Send 1 message", `class="badge bad"`)
		counted := user.browse(200, "/messages/resend", "same_phone", id, "state", "failed")
		counted.submit(400, "Send 1 message", "confirm", "2")
		counted.submit(200, "Send 1 message", "confirm", "1", "ended_by", "2020-01-01T00:00:00Z").shows("0 messages are queued")
		counted.submit(200, "Send 1 message", "confirm", "1").shows("1 message is queued")
		counted.submit(200, "Send 1 message", "confirm", "1").shows("0 messages are queued", "already sent again")
		user.browse(200, "/v1/audit").shows("same_phone=")
		s.Eventually("the message is resent", func() bool { return s.SMSCount(Phone) == 1 })
	})
}

func TestConsoleNamesAPastPause(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		clock := new(settableClock)
		s := StartSystem(t, clock.option)
		c, user := s.Bind("test", smpp.Transceiver), userAt(t, s.HTTPAddr.String())
		user.browse(303, "/pause", "kind", "account", "name", "test")
		id := c.MustSubmit(Phone, "hello")
		user.browse(200, "/messages/"+id).shows("has paused the account", "It expires at", `data-refresh="5"`, "!/redeliver")
		user.browse(200, "/messages/"+id, "", "").shows(Phone, "!data-refresh")
		clock.set(time.Second) // The console does not explain a shorter delay.
		user.browse(303, "/resume", "kind", "account", "name", "test")
		c.Receipt(id)
		s.Eventually("the outbox is empty", func() bool { return s.Store.Figures().Outbox == 0 })
		s.importAll()
		user.browse(200, "/messages/"+id).shows("had paused the account", "!has not collected")
	})
}

func TestConsoleOrdersRefusalsAndMessages(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		otp, user := s.Bind("otp", smpp.Transmitter), userAt(t, s.HTTPAddr.String())
		otp.submit(Phone, "hello")
		refusedAt := time.Now()
		s.Eventually("a later millisecond", func() bool { return time.Since(refusedAt) > 2*time.Millisecond })
		id := otp.MustSubmit(Phone, "您的验证码是471153，5分钟内有效，请勿泄露。")
		s.importAll()
		user.browse(200, "/messages?same_phone="+id).shows("No template matches", "later message", "!For the customer")
		user.browse(200, "/messages", "q", Phone[7:]).shows("same masked number", "For the customer")
		user.browse(200, "/messages/"+id).shows("!refused a later")
		acceptedBy := time.Now()
		s.Eventually("a later millisecond", func() bool { return time.Since(acceptedBy) > 2*time.Millisecond })
		otp.submit(Phone, "hello")
		user.browse(200, "/messages/"+id).shows("refused a later message", "No template matches")
	})
}

func TestUnknownIDNamesTheFirstKeptDay(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		const id, notKept = "00000000ff", "keeps no messages from before 20"
		user := userAt(t, s.HTTPAddr.String())
		user.browse(404, "/messages/"+id).shows(notKept, "!records are complete")
		user.browse(200, "/messages?id="+id).shows(notKept, "!records are complete")
		user.browse(200, "/messages", "q", id).shows(notKept)
		wantTexts(t, rootOf(s).expect(404, "GET /v1/messages/"+id).body, "kept_from")
	})
}
