package policy

import (
	"strings"
	"testing"

	"smppbridge/smpp"
)

// An account can map values of sm_default_msg_id to templates. A submit_sm with such an id may
// carry the full text in short_message. If the template has one variable, the variable's value
// alone is enough. If the template has no variables, short_message may be empty.
func TestDefaultMsgID(t *testing.T) {
	tests := []struct {
		name   string
		id     uint8
		text   string
		status smpp.Status
		want   string // template code and parameters
	}{
		{"no variable", 1, "", smpp.StatusOK, "SMS_3 {}"},
		{"no variable, full text", 1, "系统维护中。", smpp.StatusOK, "SMS_3 {}"},
		{"no variable, another text", 1, "hello", smpp.StatusInvDftMsgID, ""},
		{"one variable", 2, "4711", smpp.StatusOK, `SMS_1 {"code":"4711"}`},
		{"one variable, full text", 2, "您的验证码是4711。", smpp.StatusOK, `SMS_1 {"code":"4711"}`},
		{"one variable, a wrong value", 2, "hello", smpp.StatusInvDftMsgID, ""},
		{"one variable, empty text", 2, "", smpp.StatusInvDftMsgID, ""},
		{"several variables", 3, "张三，余额5元。", smpp.StatusOK, `SMS_4 {"name":"张三","amount":"5"}`},
		{"several variables, another text", 3, "您的验证码是4711。", smpp.StatusInvDftMsgID, ""},
		{"no id and no matching template", 0, "hello", smpp.StatusInvDftMsgID, ""},
		{"not in the table", 4, "4711", smpp.StatusInvDftMsgID, ""},
		{"reserved", 255, "4711", smpp.StatusInvDftMsgID, ""},
	}
	acct := compile1(t, fieldPolicy, "named")
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := submitSM(tt.text)
			m.SMDefaultMsgID = tt.id
			got, err := acct.NewMessage(m, fieldNow)
			if st := smpp.StatusOf(err, smpp.StatusUnknownErr); st != tt.status {
				t.Fatalf("err = %v, want status %v", err, tt.status)
			}
			if s := got.TemplateCode + " " + got.Params; err == nil && (s != tt.want || got.SignName != "测试" || got.Class == "") {
				t.Errorf("template and parameters = %s, class = %q, signature = %s; want %s, a class and the account's signature", s, got.Class, got.SignName, tt.want)
			}
		})
	}
}

// The constant "none" marks a TLV that the test omits.
const none = "\x01"

// vendorTests lists combinations of the three vendor TLVs. These TLVs hold the template code,
// the template parameters and the SMS signature (sender name).
var vendorTests = []struct {
	name, code, params, sign, text string
	status                         smpp.Status
	want                           string
}{
	{"template, parameters and signature", "SMS_4", `{"name":"张三","amount":5.50}`, "别的", "", smpp.StatusOK, `别的 SMS_4 {"name":"张三","amount":"5.50"}`},
	{"with NULs", "SMS_1\x00", "{\"code\":\"4711\"}\x00", "别的\x00", "", smpp.StatusOK, `别的 SMS_1 {"code":"4711"}`},
	{"the account's signature", "SMS_1", `{"code":4711}`, none, "", smpp.StatusOK, `测试 SMS_1 {"code":"4711"}`},
	{"a text beside parameters", "SMS_1", `{"code":"4711"}`, none, "whatever", smpp.StatusOK, `测试 SMS_1 {"code":"4711"}`},
	{"parameters from the text", "SMS_1", none, none, "您的验证码是4711。", smpp.StatusOK, `测试 SMS_1 {"code":"4711"}`},
	{"the value as the text", "SMS_1", none, none, "4711", smpp.StatusOK, `测试 SMS_1 {"code":"4711"}`},
	{"a text that does not fit", "SMS_1", none, none, "hello", smpp.StatusInvDftMsgID, ""},
	{"only a signature", none, none, "别的", "您的验证码是4711。", smpp.StatusOK, `别的 SMS_1 {"code":"4711"}`},
	{"the same signature in the text", none, none, "别的", "【别的】您的验证码是4711。", smpp.StatusOK, `别的 SMS_1 {"code":"4711"}`},
	{"another signature in the text", none, none, "别的", "【测试】您的验证码是4711。", smpp.StatusInvOptParamVal, ""},
	{"a template that is not the account's", "SMS_2", `{"content":"x"}`, none, "", smpp.StatusInvOptParamVal, ""},
	{"an unknown template", "SMS_9", none, none, "hello", smpp.StatusInvOptParamVal, ""},
	{"an empty template", "", none, none, "hello", smpp.StatusInvOptParamVal, ""},
	{"a signature that is not the account's", none, none, "第三", "您的验证码是4711。", smpp.StatusInvOptParamVal, ""},
	{"an unknown signature", none, none, "没有", "您的验证码是4711。", smpp.StatusInvOptParamVal, ""},
	{"parameters without a template", none, `{"code":"4711"}`, none, "", smpp.StatusMissingOptParam, ""},
	{"a missing variable", "SMS_4", `{"name":"张三"}`, none, "", smpp.StatusInvOptParamVal, ""},
	{"an extra variable", "SMS_1", `{"code":"4711","x":"y"}`, none, "", smpp.StatusInvOptParamVal, ""},
	{"a wrong value", "SMS_1", `{"code":"abcd"}`, none, "", smpp.StatusInvOptParamVal, ""},
	{"not JSON", "SMS_1", `code=4711`, none, "", smpp.StatusInvOptParamVal, ""},
}

// With the option vendor_tlvs, an ESME can send the template, parameters and signature in TLVs.
// The ESME's account must be allowed to use that template and signature.
func TestVendorParameters(t *testing.T) {
	acct := compile1(t, fieldPolicy, "named")
	for _, tt := range vendorTests {
		t.Run(tt.name, func(t *testing.T) {
			m := submitSM(tt.text)
			for tag, v := range map[smpp.Tag]string{tagTemplateCode: tt.code, tagTemplateParam: tt.params, tagSignName: tt.sign} {
				if v != none {
					m.TLVs = m.TLVs.With(tag, v)
				}
			}
			got, err := acct.NewMessage(m, fieldNow)
			if st := smpp.StatusOf(err, smpp.StatusUnknownErr); st != tt.status {
				t.Fatalf("err = %v, want status %v", err, tt.status)
			}
			if s := got.SignName + " " + got.TemplateCode + " " + got.Params; err == nil && s != tt.want {
				t.Errorf("signature, template and parameters = %s, want %s", s, tt.want)
			}
		})
	}
}

// Conflicting or incomplete combinations of sm_default_msg_id and vendor TLVs are refused.
func TestConflictingTemplateParametersAreRefused(t *testing.T) {
	code := smpp.TLVs("").With(tagTemplateCode, "SMS_1")
	params := smpp.TLVs("").With(tagTemplateParam, `{"code":"4711"}`)
	tests := []struct {
		name, account string
		change        func(*smpp.SubmitSM)
		want          smpp.Status
	}{
		{"template named twice", "named", func(m *smpp.SubmitSM) { m.SMDefaultMsgID, m.TLVs = 2, code }, smpp.StatusOptParNotAllwd},
		{"an id and parameters", "named", func(m *smpp.SubmitSM) { m.SMDefaultMsgID, m.TLVs = 2, params }, smpp.StatusOK},
		{"parameters in a part", "named", func(m *smpp.SubmitSM) {
			m.ESMClass, m.ShortMessage, m.TLVs = smpp.ESMClassUDHI, "\x05\x00\x03\x01\x02\x01"+m.ShortMessage, code+params
		}, smpp.StatusOptParNotAllwd},
		{"no signature at all", "unsigned", func(m *smpp.SubmitSM) { m.TLVs = code + params }, smpp.StatusMissingOptParam},
		{"signature in a TLV", "unsigned", func(m *smpp.SubmitSM) { m.TLVs = (code + params).With(tagSignName, "第三") }, smpp.StatusOK},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			m := submitSM("4711")
			tt.change(m)
			_, err := compile1(t, fieldPolicy, tt.account).NewMessage(m, fieldNow)
			if got := smpp.StatusOf(err, smpp.StatusUnknownErr); got != tt.want {
				t.Errorf("err = %v, want status %v", err, tt.want)
			}
		})
	}
}

func TestParseParams(t *testing.T) {
	good := map[string]string{
		`{}`:                          "",
		` {"a":"b"} `:                 "a=b",
		`{"a":12,"b":-1.50e3}`:        "a=12 b=-1.50e3",
		`{"a":"","b":"\u4e2d😀\n"}`:    "a= b=中😀\n",
		`{"a":"\ud83d\ude00"}`:        "a=😀",
		`{"a":123456789012345678901}`: "a=123456789012345678901",
	}
	for s, want := range good {
		got, err := parseParams(s)
		var list []string
		for _, k := range []string{"a", "b"} {
			if v, ok := got[k]; ok {
				list = append(list, k+"="+v)
			}
		}
		if joined := strings.Join(list, " "); err != nil || joined != want {
			t.Errorf("parseParams(%s) = %q, %v; want %q", s, joined, err, want)
		}
	}
	for _, s := range []string{
		``, `null`, `"a"`, `[]`, `[{"a":"b"}]`, `{"a":null}`, `{"a":true}`, `{"a":["b"]}`, `{"a":{"b":"c"}}`,
		`{"a":"b"`, `{"a":"b"}x`, `{"a":"b"}{}`, `{"a":"b",}`, `{"a":"b","a":"c"}`, `{a:"b"}`, `{"a":01}`, `{"a" "b"}`, `{"a","b"}`, `{"a"}`,
		`{"a":"\ud83d"}`, "{\"a\":\"\xff\"}", "{\"a\":\"b\nc\"}", `{"a":"` + strings.Repeat("x", maxParams) + `"}`,
	} {
		if got, err := parseParams(s); err == nil || smpp.StatusOf(err, 0) != smpp.StatusInvOptParamVal {
			t.Errorf("parseParams(%.40s) = %v, %v; want ESME_RINVOPTPARAMVAL", s, got, err)
		}
	}
}
