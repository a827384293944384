package wording

import (
	"testing"

	"smppbridge/bridge/template"
	"smppbridge/smpp"
)

func TestRefusalDetailsAreTranslated(t *testing.T) {
	en, zh := wordingFor(t, "en"), wordingFor(t, "zh")
	for detail, want := range map[string]string{
		"daily_quota is 1":                      "每日配额为 1 条",
		"cap day is 5 per hour":                 "总量限制“day”为每小时 5 条",
		"data_coding 0x04 is not supported":     "不支持 data_coding 0x04",
		"source_port has 3 octets instead of 2": "source_port 有 3 字节，应为 2 字节",
		"0x1401: parameters without a template": "0x1401: 提供了参数，但未指定模板",
		"accept 2 messages: a new error":        "受理 2 条短信：a new error",

		"variable_refused: template A, variable day; nearest permitted template B": "取值不符合变量规则：模板 A，变量 day；最接近的可用模板为 B",
	} {
		r := refusedFor("bad_field", detail)
		if zh.RefusalDetail(r) != want || en.RefusalDetail(r) != detail {
			t.Errorf("details = %q and %q, want %q and %q", zh.RefusalDetail(r), en.RefusalDetail(r), want, detail)
		}
	}
	for _, r := range template.Reasons() {
		if zh.Detail(r.String()) == r.String() {
			t.Errorf("words/details.yaml lacks %s", r)
		}
	}
	if got := zh.RefusalDetail(refusedFor("tls_handshake", "the text of an earlier release")); got != zh.Text("detail.tls_handshake") {
		t.Errorf("detail of a failed handshake = %q, want today's text in Chinese", got)
	}
	if got := en.RefusalDetail(refusedFor("opted_out", "the number has opted out")); got != "" {
		t.Errorf("detail of an opt-out = %q, want none", got)
	}
}

func TestSendAnswer(t *testing.T) {
	en, zh := wordingFor(t, "en"), wordingFor(t, "zh")
	for _, c := range []struct {
		code          smpp.Status
		message, want string
	}{
		{smpp.StatusThrottled, "the account has used up its budget", zh.Text("refusal.budget")},
		{smpp.StatusBindFail, "account needs TLS", zh.Detail("account needs TLS")},
		{smpp.StatusInvDstAdr, "phone: the number may be in mainland China or North America; write it with 86 or +1", "phone: 该号码可能属于中国内地或北美；请加上 86 或 +1"},
		{smpp.StatusInvPaswd, "x", "账号或密码错误。技术详情：x"},
		{smpp.StatusUnknownErr, "x", "结果未知，短信可能已被受理。技术详情：x"},
		{9999, "100%", "节点未能完成请求。技术详情：100%"},
	} {
		if got := zh.SendAnswer(c.code, c.message); got != c.want {
			t.Errorf("%q in Chinese = %q, want %q", c.message, got, c.want)
		}
		if got := en.SendAnswer(c.code, c.message); got != c.message {
			t.Errorf("%q in English = %q, want no change", c.message, got)
		}
	}
}
