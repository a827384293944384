package main

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/aliyun/aliyunsim"
	"smppbridge/cmd/internal/adminapi"
	"smppbridge/smpp"
)

func TestConsoleAddsATemplateForRefusedTexts(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	c := userAt(t, s.httpAddr.String())
	const page, shipped = "/accounts/otp/texts", "尊敬的%s，您的订单A%d已发货，请注意查收。"
	c.browse(404, "/accounts/nobody/texts")
	c.browse(200, "/accounts/otp").shows(page)
	c.browse(200, page).submit(200, "Collect texts").shows("168h", "now collect")
	esme := s.bind("otp", smpp.Transmitter)
	for range 4 { // A problem needs some traffic.
		esme.submit(phone, "您的验证码是一二三四，5分钟内有效，请勿泄露。")
	}
	for i, name := range []string{"王伟", "李芳", "张敏", "刘洋"} {
		esme.submit(phone, fmt.Sprintf(shipped, name, 1000+i))
		esme.submit(phone, fmt.Sprintf("<u>设备</u>告警：机房温度已达%d度，请立即处理。", 30+i))
	}
	s.eventually("the problem leads to the page", func() bool { return strings.Contains(c.browse(200, "/").html, page) })
	c.browse(200, page).submit(303, "Check now").leadsTo(page)
	groups := c.browse(200, page)
	groups.shows("The sample has 12 texts", "would accept 4 of", "尊敬的**，您的订单*****已发货", "&lt;u&gt;设备", "!<u>", "!王伟", "!李芳", "!张敏", "!刘洋")
	c.with("Accept-Language", "zh").browse(200, page).shows("该模板可接受样本中的 4 条", "!技术详情")

	add := []string{"template", "SMS_100000002", "kind.name", "name", "kind.order", "alnum"}
	c.browse(404, page+"/add", append(add, "signature", "别家")...).shows("别家", "The sample has 12 texts")
	c.browse(400, page+"/add", append(add, "kind.other", "any")...)
	c.browse(200, page+"/add", add...).shows("otp can now use the template SMS_100000002", "version 3 is in force", "name: {kind: name}")
	esme.mustSubmit(phone, fmt.Sprintf(shipped, "Tom Smith", 7))
	c.browse(200, page).shows("4 texts match a template by now", "!would accept")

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
	operator.browse(200, page).shows("keeps no sample")
}

func TestConsoleAddsTheClientsWordingAndASignature(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	c := userAt(t, s.httpAddr.String())
	c.expect(200, `POST /v1/accounts/otp/settings {"settings":{"sign_name":"阿里云测试","signatures":"阿里云测试"}}`)
	c.browse(200, "/accounts/otp/texts/add", "template", "SMS_100000002", "signature", "速通银行",
		"client_text", "${name}您好：\r\n订单${order}已寄出").shows("version 3 is in force", `您好：\n订单`, "approved_text")
	s.bind("otp", smpp.Transmitter).mustSubmit(phone, "【速通银行】王伟您好：\n订单A1已寄出")
	wantSMS(s, 1)
}

func TestConsoleSetsTheKeysForTexts(t *testing.T) {
	t.Parallel()
	s := startSystem(t)
	form := userAt(t, s.httpAddr.String()).browse(200, "/accounts/otp/settings")
	form.submit(200, "Save", "set.learn", "168h", "set.keep_texts", "true", "set.dedupe", "60s")
	got := decoded[adminapi.AccountSettings](s, "/v1/accounts/otp/settings").Settings
	want(t, "learn, keep_texts and dedupe", got["learn"]+" "+got["keep_texts"]+" "+got["dedupe"], "168h true 60s")
}
