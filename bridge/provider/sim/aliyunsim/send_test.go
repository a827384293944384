package aliyunsim

import (
	"fmt"
	"net/url"
	"regexp"
	"strings"
	"testing"
)

// richConfig adds more SMS signatures (sender names) and templates. The tests need them to
// trigger errors such as isv.SMS_TEMPLATE_ILLEGAL.
func richConfig(c *Config) {
	a := &c.Accounts[0]
	a.Signs = append(a.Signs, Sign{Name: "待审", Status: StatusInit}, Sign{Name: "验证专用", CodeOnly: true})
	a.Templates = append(a.Templates,
		Template{Code: "SMS_200000001", Content: "拒绝", Type: TypeNotice, Status: StatusNotPass},
		Template{Code: "SMS_200000002", Content: "Your code is ${code}", Type: TypeInternational},
		Template{Code: "SMS_200000003", Content: "您的口令${c}", Type: TypeCode,
			Variables: map[string]Variable{"c": {Attribute: AttributeCharacters}}},
		Template{Code: "SMS_200000004", Content: "请致电${phone}，应付${money}元", Type: TypeNotice, Unlimited: true,
			Variables: map[string]Variable{"phone": {Attribute: AttributePhone}, "money": {Attribute: AttributeMoney}}},
		Template{Code: "SMS_200000005", Content: "无变量", Type: TypeNotice, Unlimited: true})
	c.Limits.Off = true
	c.Outcomes = map[string]Outcome{"9999": {Code: "isv.AMOUNT_NOT_ENOUGH"}}
}

// An invalid SendSms call gets HTTP status 200 with an error code, and sends no message.
func TestSendSmsChecks(t *testing.T) {
	const n = "13900000001"
	code := otp(n)
	notice := withParams(code, "TemplateCode", "SMS_100000002", "TemplateParam", `{"name":"张三","order":"A1"}`)
	param := func(v url.Values, json string) url.Values { return withParams(v, "TemplateParam", json) }
	name := func(value string) url.Values { return param(notice, `{"name":"`+value+`","order":"A1"}`) }
	many := strings.Repeat(n+",", 1000) + n

	tests := []struct {
		name   string
		params url.Values
		want   string
	}{
		{"code", code, "OK"},
		{"notice", notice, "OK"},
		{"1000 numbers", withParams(notice, "PhoneNumbers", many[:len(many)-len(n)-1]), "OK"},
		{"1001 numbers", withParams(notice, "PhoneNumbers", many), "isv.MOBILE_COUNT_OVER_LIMIT"},
		{"bad number", withParams(code, "PhoneNumbers", "12900000001"), "isv.MOBILE_NUMBER_ILLEGAL"},
		{"one bad number of two", withParams(code, "PhoneNumbers", n+",1"), "isv.MOBILE_NUMBER_ILLEGAL"},
		{"empty number", withParams(code, "PhoneNumbers", n+","), "isv.MOBILE_NUMBER_ILLEGAL"},
		{"error configured for the number's last digits", withParams(code, "PhoneNumbers", "+8613900009999"), "isv.AMOUNT_NOT_ENOUGH"},
		{"unknown signature", withParams(code, "SignName", "别人"), "isv.SMS_SIGNATURE_ILLEGAL"},
		{"signature under review", withParams(code, "SignName", "待审"), "isv.SMS_SIGNATURE_ILLEGAL"},
		{"verification code with a CodeOnly signature", withParams(code, "SignName", "验证专用"), "OK"},
		{"notice with a CodeOnly signature", withParams(notice, "SignName", "验证专用"), "isv.SMS_SIGNATURE_SCENE_ILLEGAL"},
		{"unknown template", withParams(code, "TemplateCode", "SMS_1"), "isv.SMS_TEMPLATE_ILLEGAL"},
		{"rejected template", withParams(code, "TemplateCode", "SMS_200000001"), "isv.SMS_TEMPLATE_ILLEGAL"},
		{"international", withParams(code, "TemplateCode", "SMS_200000002", "PhoneNumbers", "85261234567"), "OK"},
		{"international template to a mainland China number", withParams(code, "TemplateCode", "SMS_200000002"), "isv.DOMESTIC_NUMBER_NOT_SUPPORTED"},
		{"domestic template to a foreign number", withParams(code, "PhoneNumbers", "85261234567"), "isv.MOBILE_NUMBER_ILLEGAL"},
		{"extension", withParams(notice, "SmsUpExtendCode", "123"), "OK"},
		{"extension of letters", withParams(notice, "SmsUpExtendCode", "12a"), "isv.EXTEND_CODE_ERROR"},
		{"long OutId", withParams(notice, "OutId", strings.Repeat("号", 257)), "isv.INVALID_PARAMETERS"},
		{"OutId of 256 characters", withParams(notice, "OutId", strings.Repeat("号", 256)), "OK"},
		{"no params", withParams(code, "TemplateParam", ""), "isv.TEMPLATE_MISSING_PARAMETERS"},
		{"no params needed", withParams(code, "TemplateCode", "SMS_200000005", "TemplateParam", ""), "OK"},
		{"a param missing", param(notice, `{"name":"张三"}`), "isv.TEMPLATE_MISSING_PARAMETERS"},
		{"an extra param", param(code, `{"code":"1234","more":"1"}`), "OK"},
		{"an unused name beside a code", param(code, `{"code":"1234","more":"王伟"}`), "isv.INVALID_PARAMETERS"},
		{"an unused amount beside a code", param(code, `{"code":"1234","more":"1.50"}`), "isv.INVALID_PARAMETERS"},
		{"an unused value of 35 characters", param(notice, `{"name":"张三","order":"A1","more":"`+strings.Repeat("字", 35)+`"}`), "OK"},
		{"an unused value of 36 characters", param(notice, `{"name":"张三","order":"A1","more":"`+strings.Repeat("字", 36)+`"}`), "isv.PARAM_LENGTH_LIMIT"},
		{"not JSON", param(code, `code=1234`), "isv.INVALID_JSON_PARAM"},
		{"a number", param(code, `{"code":1234}`), "isv.INVALID_JSON_PARAM"},
		{"an array", param(code, `["1234"]`), "isv.INVALID_JSON_PARAM"},
		{"trailing data after the JSON object", param(code, `{"code":"1234"}x`), "isv.INVALID_JSON_PARAM"},
		{"code of 3 digits", param(code, `{"code":"123"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"code of 7 digits", param(code, `{"code":"1234567"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"code with a letter", param(code, `{"code":"12a4"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"code with a letter where allowed", withParams(code, "TemplateCode", "SMS_200000003", "TemplateParam", `{"c":"12aB"}`), "OK"},
		{"code with a hyphen", withParams(code, "TemplateCode", "SMS_200000003", "TemplateParam", `{"c":"12-B"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"phone and money", withParams(code, "TemplateCode", "SMS_200000004", "TemplateParam", `{"phone":"010-12345678","money":"9.50"}`), "OK"},
		{"bad phone", withParams(code, "TemplateCode", "SMS_200000004", "TemplateParam", `{"phone":"call me","money":"9"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"bad money", withParams(code, "TemplateCode", "SMS_200000004", "TemplateParam", `{"phone":"95500","money":"9.5.0"}`), "isv.TEMPLATE_PARAMS_ILLEGAL"},
		{"35 characters", name(strings.Repeat("字", 35)), "OK"},
		{"36 characters", name(strings.Repeat("字", 36)), "isv.PARAM_LENGTH_LIMIT"},
		{"nothing", name(""), "isv.PARAM_LENGTH_LIMIT"},
		{"URL", name("see https://a.cn"), "isv.PARAM_NOT_SUPPORT_URL"},
		{"host name", name("EXAMPLE.COM/BILL"), "isv.PARAM_NOT_SUPPORT_URL"},
		{"short link", name("bit.ly/x"), "isv.PARAM_NOT_SUPPORT_URL"},
		{"e-mail address", name("www.li@example.com"), "OK"},
		{"abbreviation", name("T.TEST/结核感染"), "OK"},
		{"bracket", name("【张三】"), "isv.UNSUPPORTED_CONTENT"},
		{"corner bracket", name("「张三」"), "isv.UNSUPPORTED_CONTENT"},
		{"arrow", name("up→down"), "isv.UNSUPPORTED_CONTENT"},
		{"enclosed number", name("①号机房"), "isv.UNSUPPORTED_CONTENT"},
		{"replacement character", name("张\uFFFD"), "isv.UNSUPPORTED_CONTENT"},
		{"degrees", name("温度≥80℃"), "OK"},
		{"emoji", name("张三😀"), "isv.UNSUPPORTED_CONTENT"},
		{"traditional", name("張學友們"), "isv.UNSUPPORTED_CONTENT"},
		{"any text", freeText(n, "见 https://a.cn 【注】"+strings.Repeat("长", 900)), "OK"},
		{"any text, too long", freeText(n, strings.Repeat("长", 1001)), "isv.PARAM_LENGTH_LIMIT"},
		{"any text, emoji", freeText(n, "好😀"), "OK"},
	}
	s := newServer(t, richConfig)
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			before := len(s.Ledger())
			a := do(t, s, sendSms(test.params).v3())
			if a.status != 200 || a.Code != test.want {
				t.Fatalf("got %d %s, want 200 %s", a.status, a.Code, test.want)
			}
			checkForm(t, a)
			executed := len(s.Ledger()) - before
			if want := strings.Count(test.params.Get("PhoneNumbers"), ",") + 1; test.want == "OK" && executed != want {
				t.Errorf("sent messages = %d, want %d", executed, want)
			}
			if test.want != "OK" && (executed != 0 || a.BizId != "") {
				t.Errorf("ledger entries = %d, BizId = %q after error %s; want 0 and no BizId", executed, a.BizId, a.Code)
			}
			if test.want == "OK" && !regexp.MustCompile(`^\d{18}\^0$`).MatchString(a.BizId) {
				t.Errorf("BizId = %q, want 18 digits followed by ^0", a.BizId)
			}
		})
	}
}

func TestSendBatchSmsChecks(t *testing.T) {
	batch := func(phones, signs, params string) url.Values {
		return url.Values{"PhoneNumberJson": {phones}, "SignNameJson": {signs}, "TemplateParamJson": {params},
			"TemplateCode": {"SMS_100000001"}, "OutId": {"o"}}
	}
	list := func(n int, item string) string { return "[" + strings.Repeat(item+",", n-1) + item + "]" }
	const phone, sign, param = `"13900000001"`, `"速通银行"`, `{"code":"1234"}`
	tests := []struct {
		name   string
		params url.Values
		want   string
		n      int
	}{
		{"one", batch(list(1, phone), list(1, sign), list(1, param)), "OK", 1},
		{"hundred", batch(list(100, phone), list(100, sign), list(100, param)), "OK", 100},
		{"hundred and one", batch(list(101, phone), list(101, sign), list(101, param)), "isv.MOBILE_COUNT_OVER_LIMIT", 0},
		{"none", batch("[]", "[]", "[]"), "isv.INVALID_PARAMETERS", 0},
		{"fewer signatures", batch(list(2, phone), list(1, sign), list(2, param)), "isv.INVALID_PARAMETERS", 0},
		{"more params", batch(list(2, phone), list(2, sign), list(3, param)), "isv.INVALID_PARAMETERS", 0},
		{"fewer extensions", withParams(batch(list(2, phone), list(2, sign), list(2, param)), "SmsUpExtendCodeJson", `["1"]`),
			"isv.INVALID_PARAMETERS", 0},
		{"extensions", withParams(batch(list(2, phone), list(2, sign), list(2, param)), "SmsUpExtendCodeJson", `["1","2"]`), "OK", 2},
		{"no params", withParams(batch(list(2, phone), list(2, sign), ""), "TemplateParamJson", ""), "isv.TEMPLATE_MISSING_PARAMETERS", 0},
		{"phones not JSON", batch("13900000001", list(1, sign), list(1, param)), "isv.INVALID_JSON_PARAM", 0},
		{"phones as numbers", batch("[13900000001]", list(1, sign), list(1, param)), "isv.INVALID_JSON_PARAM", 0},
		{"params as strings", batch(list(1, phone), list(1, sign), `["{}"]`), "isv.INVALID_JSON_PARAM", 0},
		{"one invalid phone number", batch(`["13900000001","1"]`, list(2, sign), list(2, param)), "isv.MOBILE_NUMBER_ILLEGAL", 0},
	}
	s := newServer(t, richConfig)
	for _, test := range tests {
		for _, place := range []string{"query", "form"} {
			t.Run(test.name+", "+place, func(t *testing.T) {
				q := testRequest{action: "SendBatchSms", query: test.params}
				if place == "form" {
					q.query, q.form = url.Values{"TemplateCode": test.params["TemplateCode"]}, withParams(test.params, "TemplateCode", "")
				}
				before := len(s.Ledger())
				a := do(t, s, q.v3())
				if executed := len(s.Ledger()) - before; a.Code != test.want || executed != test.n {
					t.Errorf("got %s and %d messages, want %s and %d", a.Code, executed, test.want, test.n)
				}
			})
		}
	}
	hundred := s.Ledger()[2:102] // the case "one" ran twice and added the first two entries
	for _, e := range hundred {
		if e.BizID != hundred[0].BizID || e.OutID != "o" || e.API != "SendBatchSms" || e.Params != param {
			t.Fatalf("unexpected ledger entry for the batch: %+v", e)
		}
	}
}

// In this test, one phone number of a SendSms call is invalid, so the call returns an error.
// With Config.Partial, the valid numbers still get their messages.
func TestPartial(t *testing.T) {
	s := newServer(t, func(c *Config) { c.Partial = true })
	// The third number repeats the first, so the per-phone rate limit blocks the third message.
	numbers := "13900000001,1,13900000001,13900000002"
	a := do(t, s, sendSms(withParams(otp(""), "PhoneNumbers", numbers)).v3())
	if a.Code != "isv.MOBILE_NUMBER_ILLEGAL" || a.BizId != "" {
		t.Errorf("code = %s, BizId = %q; want isv.MOBILE_NUMBER_ILLEGAL and no BizId", a.Code, a.BizId)
	}
	var got []string
	for _, e := range s.Ledger() {
		got = append(got, e.Phone)
	}
	if fmt.Sprint(got) != "[13900000001 13900000002]" {
		t.Errorf("messages were sent to %v, want one for each valid number", got)
	}
}

func TestParsePhone(t *testing.T) {
	tests := []struct {
		in   string
		want phone // 0 if the input is invalid
	}{
		{"13812345678", 13812345678}, {"+13812345678", 13812345678}, {"8613812345678", 13812345678},
		{"+8613812345678", 13812345678}, {"008613812345678", 13812345678}, {"19912345678", 19912345678},
		{"12812345678", 12812345678}, // a North American number
		{"8612812345678", 0}, {"1381234567", 1381234567}, {"+1381234567", 0}, {"85261234567", 85261234567},
		{"+85261234567", 0}, {"0085261234567", 0}, {"123456", 0}, {"1234567890123456", 0}, {"1381234567a", 0}, {"", 0},
		{"１３８12345678", 0}, {" 13812345678", 0},
	}
	for _, test := range tests {
		got, ok := parsePhone(test.in)
		if ok != (test.want != 0) || ok && got != test.want {
			t.Errorf("parsePhone(%q) = %d, %v; want %d", test.in, got, ok, test.want)
		}
	}
}

func TestNewRefuses(t *testing.T) {
	tests := []struct {
		name   string
		change func(*Config)
		want   string
	}{
		{"duplicate key", func(c *Config) { c.Accounts = append(c.Accounts, c.Accounts[0]) }, "duplicate"},
		{"key without secret", func(c *Config) { c.Accounts[0].Keys[0].Secret = "" }, "secret"},
		{"variable without a closing brace", func(c *Config) { c.Accounts[0].Templates[0].Content = "a ${b" }, "variable"},
		{"rule without variable", func(c *Config) { c.Accounts[0].Templates[0].Content = "a" }, "code"},
		{"outcome suffix with letters", func(c *Config) { c.Outcomes = map[string]Outcome{"x": {}} }, "digits"},
		{"unknown fault", func(c *Config) { c.Faults = Faults{{Kind: "flood"}} }, "flood"},
	}
	for _, test := range tests {
		cfg := DevConfig()
		test.change(&cfg)
		if _, err := New(cfg); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v, want an error about %q", test.name, err, test.want)
		}
	}
}
