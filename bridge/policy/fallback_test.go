package policy

import (
	"errors"
	"testing"

	"smppbridge/bridge/template"
	"smppbridge/store"
)

const fallbackPolicy = `
signatures: [测试]
templates:
  - {code: SMS_1, class: otp, text: "您正在修改支付密码，请输入${code}完成确认。", vars: {code: {kind: digits, min: 4, max: 6}}}
  - {code: SMS_2, class: promotion, text: "您有一张${amount}元优惠券，快来使用吧！拒收请回复R"}
  - {code: SMS_3, class: notice, text: "您有一张${amount}元账单，请及时缴费。"}
  - {code: SMS_4, class: notice, text: "${content}", vars: {content: {kind: free}}}
  - {code: SMS_5, class: promotion, text: "会员您好：${content}", vars: {content: {kind: free}}}
  - {code: SMS_6, class: notice, text: "您的快递已到${place}。"}
  - {code: SMS_7, class: promotion, text: "新书上架，不想接收回复9"}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: all, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_4}
  - {system_id: listed, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_4, templates: [SMS_1, SMS_2, SMS_3]}
  - {system_id: notices, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_4, templates: [SMS_3]}
  - {system_id: adverts, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_5, templates: [SMS_2]}
  - {system_id: parcels, password_hash: "HASH", sign_name: 测试, templates: [SMS_6, SMS_7]}
  - {system_id: lax, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_4, fallback_any_text: true}
`

// checkVerdicts matches each text against the account's templates. The argument "want" is the
// expected TemplateCode or refusal reason.
func checkVerdicts(t *testing.T, account, want string, texts ...string) {
	t.Helper()
	a := compile1(t, fallbackPolicy, account)
	for _, text := range texts {
		match, err := a.findTemplate(text, namedContent{})
		got := match.Code
		if miss, ok := errors.AsType[*template.NoMatch](err); ok {
			got = miss.Reason.String()
		}
		if got != want {
			t.Errorf("account %s, text %q: result = %s, want %s", account, text, got, want)
		}
	}
}

func TestFallbackIsNoWayAroundRules(t *testing.T) {
	promotions := []string{"您有两张50元优惠券，快来用吧", "全场五折，今晚截止。回复TD退订", "全场五折（退订回T）【测试】"}
	codes := []string{"您正在修改支付密码，请输入12345678完成确认。", "您正在重置支付密码，输入4711完成确认", "验证码：4711",
		"动态密码为A7K2，切勿告知他人", "471100是您的登录验证码", "Your verification code is 471100.", "口令４７１１，5分钟内有效。"}
	promotions = append(promotions, "全场五折，退订回T【别家】", "全场五折，回T退订 s.example.cn/a", "全场五折，回复TD至10690退订",
		"全场五折，退订请回9", "Half price today. Reply STOP to opt out.")
	codes = append(codes, "Your code is 471100", "Your security code for Acme is A7K2B9", "Use 471100 as your Acme code", "验证码：\n471-100",
		"验证码（登录）：471100", "短信密码471100", "验证码【A7K2】", "请输入471100，有效期5分钟", "请输入4711，5分钟内有效。如非本人操作，请忽略。")
	checkVerdicts(t, "all", "SMS_4", "验证码3次输错，请致电95000", "验证码5分钟内失败1200次", "job 4711 is done with exit code 2",
		"取件码4711，请到东门领取", "您已完成OTT退订", "快件已被拒收，单号47110000", "Your code review 4711 is ready")
	for _, account := range []string{"all", "listed"} {
		checkVerdicts(t, account, "SMS_2", "您有一张50元优惠券,快来使用吧!拒收请回复R", "您有一张50元优惠券，快来使用吧！退订回T")
		checkVerdicts(t, account, "SMS_1", "您正在修改支付密码, 请输入4711完成确认")
		checkVerdicts(t, account, "fallback_refused", append(codes, promotions...)...)
		checkVerdicts(t, account, "SMS_4", "您有一张50元账单，请尽快缴费。", "磁盘db01已满", "【告警】端口8080无响应", "您已成功退订",
			"请勿向任何人透露验证码，客服电话95000。", "您的验证码输入错误次数过多", "job 4711 ended with exit code 2")
	}
	checkVerdicts(t, "notices", "fallback_refused", promotions...)
	checkVerdicts(t, "adverts", "SMS_5", promotions...)
	checkVerdicts(t, "adverts", "fallback_refused", codes...)
	checkVerdicts(t, "lax", "SMS_4", append(codes, promotions...)...)
}

// TestDoubtfulWordingCostsNoMessage has texts that only the recogniser's wider level objects to.
func TestDoubtfulWordingCostsNoMessage(t *testing.T) {
	checkVerdicts(t, "all", "SMS_4", "您的挂号已成功，确认码 583920，请于周三就诊。", "您的登陆码是4821，请勿泄露。",
		"Your order code is 58392011.", "Use 482913 to verify your account.", "告警：端口异常，如需屏蔽请回复1",
		"同意签收回复1，拒收回复2。", "全场五折 BK退订", "全场五折【测试】拒收回复2", "Unsubscribe: reply NO")
	// An ordinary template keeps a last value that ends like a notice, or that has a marked address.
	for _, account := range []string{"all", "parcels"} {
		checkVerdicts(t, account, "SMS_6", "您的快递已到东门，签收回复1，拒收回复2", "您的快递已到东门。如需屏蔽请回复1")
		checkVerdicts(t, account, "SMS_7", "新书上架,不想接收回复9", "新书上架，退订回T")
	}
	checkVerdicts(t, "parcels", "SMS_6", "您的快递已到*li@example.com*。", "您的快递已到li***@example.com。")
	checkVerdicts(t, "parcels", "no_template", "您的快递已到东门，退订回T")
	// Where both levels send a text, the wider one chooses the template.
	checkVerdicts(t, "lax", "SMS_4", "您的快递已到东门，签收回复1，拒收回复2")

	var msg store.Message
	const text, want = "您的快递已到东门，拒收回复2", `{"place":"东门，拒收回复2"}`
	for _, named := range []string{"", "SMS_6"} {
		if _, err := compile1(t, fallbackPolicy, "parcels").fillFromText(&msg, text, namedContent{code: named}); err != nil || msg.Params != want {
			t.Errorf("template %q: Params = %s, err = %v; want %s", named, msg.Params, err, want)
		}
	}
}

// The provider rejects full-width digits in a one-time code, so the bridge must convert these
// digits to ASCII. In ordinary text, full-width digits are allowed and must stay unchanged.
func TestFullWidthCodeIsSentInHalfWidth(t *testing.T) {
	a := compile1(t, fallbackPolicy, "all")
	for text, want := range map[string]string{
		"您正在修改支付密码，请输入４７１１完成确认。": `{"code":"4711"}`,
		"请到８楼": `{"content":"请到８楼"}`,
	} {
		var msg store.Message
		if _, err := a.fillFromText(&msg, text, namedContent{}); err != nil || msg.Params != want {
			t.Errorf("%q: Params = %s, err = %v; want %s", text, msg.Params, err, want)
		}
	}
}
