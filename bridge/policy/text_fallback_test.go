package policy

import (
	"errors"
	"strings"
	"testing"

	"smppbridge/bridge/provider"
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

// brandPolicy has templates that begin with a label, which a text's signature can fill.
const brandPolicy = `
signatures: [青禾, 远山]
templates:
  - {code: SMS_1, class: notice, text: "通知：${text}", vars: {text: {max: 20}}}
  - {code: SMS_2, class: notice, text: "摘要：${text}", vars: {text: {max: 20, shorten: true}}}
  - {code: SMS_3, class: notice, text: "公告：${text}", numbers: any}
  - {code: SMS_4, class: notice, text: "（${level}）设备${name}状态变化。", vars: {name: {max: 30, shorten: true}}}
  - {code: SMS_5, class: otp, text: "（远山）您的验证码是${code}。"}
  - {code: SMS_6, class: notice, text: "（远山）预约已改到${day}。", numbers: international}
  - {code: SMS_7, class: notice, text: "（远山）报告${item}已出。", numbers: international}
  - {code: SMS_8, class: notice, text: "报告${item}已出。"}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: none, password_hash: "HASH", sign_name: 青禾, templates: [SMS_4]}
  - {system_id: whole, password_hash: "HASH", sign_name: 青禾, fallback_template: SMS_1}
  - {system_id: short, password_hash: "HASH", sign_name: 青禾, fallback_template: SMS_2}
  - {system_id: world, password_hash: "HASH", sign_name: 青禾, fallback_template: SMS_3}
`

func TestFallbackPrecedesSignatureAsText(t *testing.T) {
	const mainland, abroad = "13900139000", "+85291234567"
	device := func(length int) string {
		return "【远山】设备" + strings.Repeat("甲", length) + "状态变化。"
	}
	for _, tt := range []struct {
		name, account, to string
		draft             Draft
		want              string
	}{
		{"the fallback takes the text", "whole", mainland, Draft{Text: device(2)}, "远山 SMS_1"},
		{"the signature is the default", "whole", mainland, Draft{Text: "【青禾】设备A1状态变化。"}, "青禾 SMS_1"},
		{"no fallback", "none", mainland, Draft{Text: device(2)}, "青禾 SMS_4"},
		{"the fallback refuses a code", "whole", mainland, Draft{Text: "【远山】您的验证码是471150。"}, "青禾 SMS_5"},
		{"too long for the fallback", "whole", mainland, Draft{Text: device(25)}, "青禾 SMS_4"},
		{"only the template shortens", "whole", mainland, Draft{Text: device(60)}, "青禾 SMS_4"},
		{"the fallback shortens", "short", mainland, Draft{Text: device(60)}, "远山 SMS_2"},
		{"the client names the template", "whole", mainland, Draft{Text: device(2), TemplateCode: "SMS_4"}, "青禾 SMS_4"},
		{"the client names another signature", "whole", mainland, Draft{Text: device(2), SignName: "青禾"}, "青禾 SMS_4"},
		{"the client names the same signature", "whole", mainland, Draft{Text: device(2), SignName: "远山"}, "远山 SMS_1"},
		{"the fallback may not go abroad", "whole", abroad, Draft{Text: "【远山】预约已改到周五。"}, "青禾 SMS_6"},
		{"the fallback may go abroad", "world", abroad, Draft{Text: "【远山】预约已改到周五。"}, "远山 SMS_3"},
		{"the own template may not go abroad", "world", abroad, Draft{Text: "【远山】报告A1已出。"}, "青禾 SMS_7"},
	} {
		x := Explainer{account: *compile1(t, brandPolicy, tt.account)}
		tt.draft.Dest.Addr = tt.to
		m, _, err := x.Preview(&tt.draft, fieldNow)
		if got := m.SignName + " " + m.TemplateCode; got != tt.want || err != nil {
			t.Errorf("%s: sent as %q, error %v; want %q", tt.name, got, err, tt.want)
		}
		onlyText := tt.to == mainland && tt.draft.TemplateCode == "" && tt.draft.SignName == ""
		if !onlyText {
			continue
		}
		e := x.Explain(tt.draft.Text, 0)
		if e.Match == nil || e.SignName+" "+e.Match.Template != tt.want {
			t.Errorf("%s: explained with the signature %s and %+v, want %q", tt.name, e.SignName, e.Match, tt.want)
		}
	}
}

// While the client's habit is unknown, a number with TON 1 that could be North American is read as such.
func TestMainlandFallbackYieldsForADoubtfulCountry(t *testing.T) {
	x := Explainer{account: *compile1(t, brandPolicy, "whole")}
	draft := Draft{Text: "【远山】预约已改到周五。", Dest: store.Address{TON: 1, Addr: "13105550100"}}
	if m, _, err := x.Preview(&draft, fieldNow); err != nil || m.TemplateCode != "SMS_6" {
		t.Errorf("sent with %q, error %v; want SMS_6", m.TemplateCode, err)
	}
}

func TestExplanationOfAFallbackThatShortens(t *testing.T) {
	x := Explainer{account: *compile1(t, brandPolicy, "short")}
	e := x.Explain("【远山】设备"+strings.Repeat("甲", 25)+"状态变化。", 8)
	if e.Match == nil || !strings.Contains(e.Match.Params, "…") {
		t.Fatalf("match = %+v, want a shortened value", e.Match)
	}
	for _, c := range e.Candidates {
		if c.Difference == fallbackRemark(nil) {
			t.Errorf("%s: %s, although the text is shortened", c.Template, c.Difference)
		}
	}
}

func TestWithdrawnFallbackYieldsToSignatureAsText(t *testing.T) {
	const text = "【远山】设备A1状态变化。"
	a := compile1(t, replaceOne(t, brandPolicy, "routes:", "classes: {notice: {on_withdrawn: refuse}}\nroutes:"), "whole")
	if m, err := a.matchText(text); m.Code != "SMS_1" {
		t.Errorf("template = %s, error %v; want the fallback", m.Code, err)
	}
	a.AllowedRoutes[0].missing = &Missing{Templates: map[string]provider.AuditState{"SMS_1": provider.AuditRejected}}
	a.hasMissing = true
	if m, err := a.matchText(text); m.Code != "SMS_4" {
		t.Errorf("without the fallback's approval: template = %s, error %v; want SMS_4", m.Code, err)
	}
}

// matchText converts a text of this account to a template, its parameters and an SMS signature
// (sender name). The error is a *template.NoMatch.
func (a *Account) matchText(text string) (template.Match, error) {
	return a.preferFallback(namedContent{}, func(n namedContent) (template.Match, error) {
		return a.matchOrFallBack(text, a.matchOptions, n)
	})
}
