package admintest

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/provider/sim/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	. "smppbridge/cmd/smppbridged/internal/nodetest"
	"smppbridge/smpp"
)

func TestConsoleAddsATemplateForRefusedTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const page, shipped = "/accounts/otp/texts", "尊敬的%s，您的订单A%d已发货，请注意查收。"
		c.Browse(404, "/accounts/nobody/texts")
		c.Browse(200, "/accounts/otp").Shows(page)
		for _, path := range []string{page, page + "?from=sample"} {
			Want(t, "buttons that start collecting on "+path, strings.Count(c.Browse(200, path).HTML, ">Collect messages<"), 1)
		}
		c.Browse(200, page).Submit(200, "Collect messages").Shows("168h", "now collect")
		c.Browse(200, page).Submit(303, "Check now")
		esme := s.Bind("otp", smpp.Transmitter)
		for range 4 { // A problem needs some traffic.
			esme.Submit(Phone, "您的验证码是一二三四，5分钟内有效，请勿泄露。")
		}
		for i, name := range []string{"王伟", "李芳", "张敏", "刘洋"} {
			esme.Submit(Phone, fmt.Sprintf(shipped, name, 1000+i))
			esme.Submit(Phone, fmt.Sprintf("<u>设备</u>告警：机房温度已达%d度，请立即处理。", 30+i))
		}
		s.Eventually("the problem leads to the page", func() bool { return strings.Contains(c.Browse(200, "/").HTML, page) })
		c.Browse(200, page).Submit(303, "Check now").LeadsTo(page)
		groups := c.Browse(200, page)
		groups.Shows("The sample has 12 messages", "would accept 4 of", "尊敬的**，您的订单*****已发货", "&lt;u&gt;设备", "!<u>", "!王伟", "!李芳", "!张敏", "!刘洋")
		c.With("Accept-Language", "zh").Browse(200, page).Shows("该模板可接受其中的 4 条", "!技术详情")

		add := []string{"template", "SMS_100000002", "kind.name", "name", "kind.order", "alnum"}
		c.Browse(404, page+"/add", append(add, "signature", "别家")...).Shows("别家", "The sample has 12 messages")
		c.Browse(400, page+"/add", append(add, "kind.other", "any")...)
		c.Browse(200, page+"/add", add...).Shows("otp can now use the template SMS_100000002", "version 3 is active", "name: {kind: name}")
		esme.MustSubmit(Phone, fmt.Sprintf(shipped, "Tom Smith", 7))
		c.Browse(200, page).Shows(`data-count="sent" data-texts="4"`, "!would accept")

		s.Fault(aliyunsim.Fault{Action: "QuerySmsTemplateList", Kind: aliyunsim.FaultBusiness, Code: "isp.RAM_PERMISSION_DENY"})
		c.Browse(200, page).Submit(409, "Check now").Shows("could not be asked")

		viewer, operator := s.AddStaff()
		viewer.Browse(403, page)
		limited := c.As(RootOf(s).Expect(200, `POST /v1/users {"name":"li","role":"operate","token":true,"accounts":["otp"]}`).Field("secret"))
		limited.Browse(403, page)
		limited.Browse(403, page+"/add", add...)
		limited.Browse(200, "/accounts/otp").Shows("!" + page)
		operator.Browse(200, page).Shows("only an admin can see", "!设备")
		operator.Browse(200, "/audit?since=1h").Shows("Download unmatched texts", "Fetch the templates")
		operator.Browse(200, page).Submit(200, "Stop collecting")
		operator.Browse(200, page).Shows("If you collect a sample")
	})
}

func TestConsoleAddsTheClientsWordingAndASignature(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		c.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"sign_name":"阿里云测试","signatures":"阿里云测试"}}`)
		c.Browse(200, "/accounts/otp/texts/add", "template", "SMS_100000002", "signature", "速通银行",
			"client_text", "${name}您好：\r\n订单${order}已寄出").Shows("version 3 is active", `您好：\n订单`, "approved_text")
		s.Bind("otp", smpp.Transmitter).MustSubmit(Phone, "【速通银行】王伟您好：\n订单A1已寄出")
		WantSMS(s, 1)
		c.Browse(200, "/templates/SMS_100000002").Shows("The client submits", "已寄出", "The recipient sees", "已发货")
		c.Browse(200, "/templates/SMS_100000001").Shows("!The recipient sees")
		c.Browse(200, "/test", "account", "otp", "template", "SMS_100000002", "phone", Phone, "var.name", "王伟", "var.order", "A1").Shows("订单A1已寄出", "订单A1已发货")
	})
}

func TestConsoleAddsAllHarmlessTemplates(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		c := UserAt(t, s.HTTPAddr.String())
		const page = "/accounts/otp/texts"
		c.Browse(200, page).Submit(200, "Collect messages")
		esme := s.Bind("otp", smpp.Transmitter)
		texts := []string{"尊敬的王伟，您的订单A1已发货，请注意查收。", "您的账户于3月1日支出1,234.50元，余额20.00元。"}
		for _, text := range texts {
			esme.Submit(Phone, text)
		}
		c.Browse(200, page).Submit(303, "Check now")
		stale := c.Browse(200, page)
		stale.Shows("2 of these messages would be sent", "支出*,***.**元", "支出****.**元", "mainland China")
		c.Expect(200, `POST /v1/accounts/otp/settings {"settings":{"dedupe":"60s"}}`)
		c.Browse(400, page+"/add-all", "request", "{")
		stale.Submit(409, "Add these 2").Submit(200, "Add these 2").Shows("2 more templates", "version 4 is active")
		c.Browse(200, page).Shows(`data-count="sent" data-texts="2"`, "1 would arrive changed", "!add-all")
		for _, text := range texts {
			esme.MustSubmit(Phone, text)
		}
		WantSMS(s, 2)
		c.Browse(200, "/audit?since=1h").Shows("Add several templates", "SMS_100000002")
	})
}

func TestSeveralTemplatesAreAddedTogetherOrNotAtAll(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		root := RootOf(StartSystem(t))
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
			Want(t, "cause", root.Expect(tt.status, `POST /v1/accounts/otp/templates {"templates":[`+tt.list+`]}`).Field("cause"), tt.cause)
		}
		root.Expect(404, `POST /v1/accounts/nobody/templates {"templates":[`+good+`]}`)
		root.Expect(404, "GET /v1/templates/SMS_100000002")
		root.Expect(200, `POST /v1/accounts/otp/templates {"templates":[`+good+`]}`)
		Want(t, "class", root.Expect(200, "GET /v1/templates/SMS_100000002").Field("class"), "otp")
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
			c := UserAt(t, s.HTTPAddr.String())
			c.Browse(200, "/accounts/otp/texts").Submit(200, "Collect messages")
			esme := s.Bind("otp", smpp.Transmitter)
			for i := range 20 {
				esme.Submit(Phone, strings.ReplaceAll(tt.text, "N", fmt.Sprint(10+i)))
			}
			c.Browse(200, "/accounts/otp/texts").Shows(tt.shows...)
		})
	}
}

func TestConsoleSetsTheKeysForTexts(t *testing.T) {
	InFakeTime(t, func(t *testing.T) {
		s := StartSystem(t)
		form := UserAt(t, s.HTTPAddr.String()).Browse(200, "/accounts/otp/settings")
		form.Submit(200, "Save", "set.learn", "168h", "set.keep_texts", "true", "set.dedupe", "60s")
		got := Decoded[adminapi.AccountSettings](s, "/v1/accounts/otp/settings").Settings
		Want(t, "learn, keep_texts and dedupe", got["learn"]+" "+got["keep_texts"]+" "+got["dedupe"], "168h true 60s")
	})
}
