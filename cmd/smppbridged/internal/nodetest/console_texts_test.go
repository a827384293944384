package nodetest

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
)

func TestConsoleAddsATemplateForRefusedTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		const page, shipped = "/accounts/otp/texts", "尊敬的%s，您的订单A%d已发货，请注意查收。"
		c.browse(404, "/accounts/nobody/texts")
		c.browse(200, "/accounts/otp").shows(page)
		c.browse(200, page).submit(200, "Collect messages").shows("168h", "now collect")
		c.browse(200, page).submit(303, "Check now")
		esme := s.Bind("otp", smpp.Transmitter)
		for range 4 { // A problem needs some traffic.
			esme.submit(Phone, "您的验证码是一二三四，5分钟内有效，请勿泄露。")
		}
		for i, name := range []string{"王伟", "李芳", "张敏", "刘洋"} {
			esme.submit(Phone, fmt.Sprintf(shipped, name, 1000+i))
			esme.submit(Phone, fmt.Sprintf("<u>设备</u>告警：机房温度已达%d度，请立即处理。", 30+i))
		}
		s.Eventually("the problem leads to the page", func() bool { return strings.Contains(c.browse(200, "/").html, page) })
		c.browse(200, page).submit(303, "Check now").leadsTo(page)
		groups := c.browse(200, page)
		groups.shows("The sample has 12 messages", "would accept 4 of", "尊敬的**，您的订单*****已发货", "&lt;u&gt;设备", "!<u>", "!王伟", "!李芳", "!张敏", "!刘洋")
		c.with("Accept-Language", "zh").browse(200, page).shows("该模板可接受其中的 4 条", "!技术详情")

		add := []string{"template", "SMS_100000002", "kind.name", "name", "kind.order", "alnum"}
		c.browse(404, page+"/add", append(add, "signature", "别家")...).shows("别家", "The sample has 12 messages")
		c.browse(400, page+"/add", append(add, "kind.other", "any")...)
		c.browse(200, page+"/add", add...).shows("otp can now use the template SMS_100000002", "version 3 is active", "name: {kind: name}")
		esme.MustSubmit(Phone, fmt.Sprintf(shipped, "Tom Smith", 7))
		c.browse(200, page).shows(`data-count="sent" data-texts="4"`, "!would accept")

		s.fault(aliyunsim.Fault{Action: "QuerySmsTemplateList", Kind: aliyunsim.FaultBusiness, Code: "isp.RAM_PERMISSION_DENY"})
		c.browse(200, page).submit(409, "Check now").shows("could not be asked")

		viewer, operator := s.addStaff()
		viewer.browse(403, page)
		limited := c.as(rootOf(s).expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["otp"]}`).field("secret"))
		limited.browse(403, page)
		limited.browse(403, page+"/add", add...)
		limited.browse(200, "/accounts/otp").shows("!" + page)
		operator.browse(200, page).shows("only an admin can see", "!设备")
		operator.browse(200, "/audit?since=1h").shows("Download unmatched texts", "Fetch the templates")
		operator.browse(200, page).submit(200, "End collecting")
		operator.browse(200, page).shows("If you collect a sample")
	})
}

func TestConsoleAddsTheClientsWordingAndASignature(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"sign_name":"阿里云测试","signatures":"阿里云测试"}}`)
		c.browse(200, "/accounts/otp/texts/add", "template", "SMS_100000002", "signature", "速通银行",
			"client_text", "${name}您好：\r\n订单${order}已寄出").shows("version 3 is active", `您好：\n订单`, "approved_text")
		s.Bind("otp", smpp.Transmitter).MustSubmit(Phone, "【速通银行】王伟您好：\n订单A1已寄出")
		wantSMS(s, 1)
		c.browse(200, "/templates/SMS_100000002").shows("The system writes", "已寄出", "The recipient gets", "已发货")
		c.browse(200, "/templates/SMS_100000001").shows("!The recipient gets")
		c.browse(200, "/test", "account", "otp", "template", "SMS_100000002", "phone", Phone, "var.name", "王伟", "var.order", "A1").shows("订单A1已寄出", "订单A1已发货")
	})
}

func TestConsoleAddsAllHarmlessTemplates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := userAt(t, s.HTTPAddr.String())
		const page = "/accounts/otp/texts"
		c.browse(200, page).submit(200, "Collect messages")
		esme := s.Bind("otp", smpp.Transmitter)
		texts := []string{"尊敬的王伟，您的订单A1已发货，请注意查收。", "您的账户于3月1日支出1,234.50元，余额20.00元。"}
		for _, text := range texts {
			esme.submit(Phone, text)
		}
		c.browse(200, page).submit(303, "Check now")
		stale := c.browse(200, page)
		stale.shows("2 of these messages would be sent", "支出*,***.**元", "支出****.**元", "mainland China")
		c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"dedupe":"60s"}}`)
		c.browse(400, page+"/add-all", "request", "{")
		stale.submit(409, "Add these 2").submit(200, "Add these 2").shows("2 more templates", "version 4 is active")
		c.browse(200, page).shows(`data-count="sent" data-texts="2"`, "1 would arrive changed", "!add-all")
		for _, text := range texts {
			esme.MustSubmit(Phone, text)
		}
		wantSMS(s, 2)
		c.browse(200, "/audit?since=1h").shows("Add several templates", "SMS_100000002")
	})
}

func TestSeveralTemplatesAreAddedTogetherOrNotAtAll(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		root := rootOf(StartSystem(t))
		const good = `{"template":"SMS_100000002","keep_otp":true}`
		for _, tt := range []struct {
			status      int
			list, cause string
		}{
			{400, "", "many_templates"},
			{400, strings.Repeat(good+",", adminapi.MaxNewTemplates) + good, "many_templates"},
			{400, good + "," + good, "template_twice"},
			{404, good + `,{"template":"SMS_9"}`, "no_template"},
		} {
			Want(t, "cause", root.expect(tt.status, `POST /v1/accounts/otp/templates {"templates":[`+tt.list+`]}`).field("cause"), tt.cause)
		}
		root.expect(404, `POST /v1/accounts/nobody/templates {"templates":[`+good+`]}`)
		root.expect(404, "GET /v1/templates/SMS_100000002")
		root.expect(200, `POST /v1/accounts/otp/templates {"templates":[`+good+`]}`)
		Want(t, "class", root.expect(200, "GET /v1/templates/SMS_100000002").field("class"), "otp")
	})
}

func TestConsoleShowsDraftsThatAreFitToFile(t *testing.T) {
	for name, tt := range map[string]struct {
		text  string
		shows []string
	}{
		"identical": {"危急值：肿瘤科12床李建国，乙肝表面抗原阳性，请立即处理。", []string{"is a real message", "!>Example<", "!示例"}},
		"addresses": {"服务器10.0.N.N已宕机，请值班人员尽快登录检查。", []string{`"impossible" data-texts="20"`, "!Submit this draft", "switch on shorten"}},
		"near":      {"您的验证码为4711N，5分钟内有效，请勿泄露。", []string{"First difference", "!为4711", "!switch on shorten"}},
		"payment":   {"您正在支付N.50元，验证码4711N，5分钟内有效。", []string{`data-class="otp"`, "Values left out", "whole text as a notification", "reviewer may reject"}},
		"locker":    {"包裹已到N号柜，凭验证码4711N取件。", []string{`data-class="notice"`, "submit only the code"}},
	} {
		RunInFakeTime(t, name, func(t *testing.T) {
			s := StartSystem(t)
			c := userAt(t, s.HTTPAddr.String())
			c.browse(200, "/accounts/otp/texts").submit(200, "Collect messages")
			esme := s.Bind("otp", smpp.Transmitter)
			for i := range 20 {
				esme.submit(Phone, strings.ReplaceAll(tt.text, "N", fmt.Sprint(10+i)))
			}
			c.browse(200, "/accounts/otp/texts").shows(tt.shows...)
		})
	}
}

func TestConsoleSetsTheKeysForTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		form := userAt(t, s.HTTPAddr.String()).browse(200, "/accounts/otp/settings")
		form.submit(200, "Save", "set.learn", "168h", "set.keep_texts", "true", "set.dedupe", "60s")
		got := decoded[adminapi.AccountSettings](s, "/v1/accounts/otp/settings").Settings
		Want(t, "learn, keep_texts and dedupe", got["learn"]+" "+got["keep_texts"]+" "+got["dedupe"], "168h true 60s")
	})
}
