package policy

import (
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/configs"
	"smppbridge/smpp"
	"smppbridge/store"
)

const shortenPolicy = `
signatures: [测试]
templates:
  - {code: SMS_ALARM, class: notice, text: "告警：${v}", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_COUNT, class: notice, text: "故障${v}，共${n}次", vars: {v: {max: 5, shorten: true}, n: {kind: digits}}}
  - {code: SMS_TREND, class: notice, text: "趋势${t}，${v}", vars: {t: {shorten: true}, v: {max: 5, shorten: true}}}
  - {code: SMS_PLAIN, class: notice, text: "提醒：${v}", vars: {v: {max: 5}}}
  - {code: SMS_REST, class: notice, text: "通知：${v}", vars: {v: {max: 10, shorten: true}}}
  - {code: SMS_ABROAD, class: international, text: "告警：${v}", vars: {v: {max: 20}}}
routes:
  - {name: main, kind: dysmsapi, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: ops, password_hash: "HASH", sign_name: 测试, dedupe: 60s, templates: [SMS_ALARM, SMS_COUNT, SMS_TREND, SMS_PLAIN]}
  - {system_id: rest, password_hash: "HASH", sign_name: 测试, templates: [SMS_ALARM, SMS_REST], fallback_template: SMS_REST}
  - {system_id: both, password_hash: "HASH", sign_name: 测试}
`

func preview(a *Account, d Draft) (*store.Message, error) {
	d.Dest.Addr = "13800138000"
	m, _, err := (&Explainer{*a}).Preview(&d, time.Now())
	return m, err
}

func TestShorten(t *testing.T) {
	const full, sent = "磁盘空间不足", `SMS_ALARM{"v":"磁盘空间…"}`
	const cure = "if the variable v of SMS_PLAIN is free text, its key shorten would make the value fit"
	long := strings.Repeat(full, 300)
	for i, tt := range []struct {
		account    string
		draft      Draft
		want, cure string
	}{
		{"ops", Draft{Text: "告警：" + full}, sent, ""},
		{"ops", Draft{Text: "[测试]告警: " + long}, sent, ""},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Text: long}, sent, ""},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Text: "告警：" + full}, sent, ""},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Params: `{"v":"` + long + `"}`}, sent, ""},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Text: "告警：🔥"}, "bad_character: template SMS_ALARM, variable v", ""},
		{"ops", Draft{Text: "故障" + full + "，共用盘，共12次"}, `SMS_COUNT{"v":"磁盘空间…","n":"12"}`, ""},
		{"ops", Draft{Text: "故障" + full + "，共x次"}, "variable_refused: template SMS_COUNT, variable n", ""},
		{"ops", Draft{TemplateCode: "SMS_COUNT", Params: `{"v":"` + full + `"}`}, "missing_variable: template SMS_COUNT, variable n", ""},
		{"ops", Draft{Text: "提醒：" + full}, "variable_refused: template SMS_PLAIN, variable v", cure},
		{"ops", Draft{Text: "提醒：" + long}, errLongText.Error(), cure},
		{"ops", Draft{TemplateCode: "SMS_PLAIN", Params: `{"v":"火🔥"}`}, "bad_character: template SMS_PLAIN, variable v", cure},
		{"ops", Draft{Text: "提醒：" + long + long}, errLongText.Error(), ""},
		{"ops", Draft{Text: "通知：" + long}, errLongText.Error(), ""},
		{"both", Draft{Text: "告警：" + full}, sent, ""},
		{"rest", Draft{Text: "告警：" + full}, `SMS_REST{"v":"告警：磁盘空间不足"}`, ""},
		{"rest", Draft{Text: "告警：" + long}, sent, ""},
		{"rest", Draft{Text: long}, `SMS_REST{"v":"磁盘空间不足磁盘空…"}`, ""},
		{"rest", Draft{Text: long + "，验证码是471123"}, "fallback_refused", ""},
		{"rest", Draft{Text: long + "，拒收请回复R"}, "fallback_refused", ""},
	} {
		a := compile1(t, shortenPolicy, tt.account)
		c := &Current{node: &state.Node{Steady: time.Now}}
		c.inForce.Store(&Policy{Accounts: map[string]*Account{tt.account: a}})
		m, err := preview(a, tt.draft)
		got := m.TemplateCode + m.Params
		if err != nil {
			got = err.Error()
		}
		if cure := cureOf(c, tt.account, err); got != tt.want || cure != tt.cure {
			t.Errorf("row %d: got %s with cure %q, want %s with %q", i, got, cure, tt.want, tt.cure)
		}
	}
}

func TestShortenOverSMPP(t *testing.T) {
	a, submit := compile1(t, shortenPolicy, "ops"), submitSM("告警：见http://a.cn/1详情")
	const want = `{"v":"见…详情"}`
	if m, err := a.NewMessage(submit, time.Now()); err != nil || m.Params != want {
		t.Errorf("one part: %s, %v", m.Params, err)
	}
	m := store.Message{DataCoding: smpp.DataCodingUCS2, Text: submit.ShortMessage}
	if _, err := a.MatchJoined(&m); err != nil || m.Params != want {
		t.Errorf("joined: %s, %v", m.Params, err)
	}
}

func TestDedupeSeesWhatWasCut(t *testing.T) {
	a := compile1(t, shortenPolicy, "ops")
	for name, draft := range map[string]func(string) Draft{
		"text":   func(v string) Draft { return Draft{Text: "告警：" + v} },
		"params": func(v string) Draft { return Draft{TemplateCode: "SMS_ALARM", Params: `{"v":"` + v + `"}`} },
	} {
		first, _ := preview(a, draft("10.0.0.1宕机"))
		repeat, _ := preview(a, draft("10.0.0.1宕机"))
		other, _ := preview(a, draft("10.0.0.2宕机"))
		if first.Digest != repeat.Digest || first.Digest == other.Digest {
			t.Errorf("%s: first %x, repeat %x, other %x", name, first.Digest, repeat.Digest, other.Digest)
		}
	}
}

func TestShortenOnlyFreeText(t *testing.T) {
	for _, entry := range []string{
		`class: otp, text: "提醒：${v}", vars: {v: {shorten: true}}`,
		`class: notice, text: "验证码是${v}", vars: {v: {shorten: true}}`,
		`class: notice, text: "提醒：${v}", vars: {v: {kind: money, shorten: true}}`,
		`class: notice, text: "提醒：${v}", vars: {v: {kind: digits, shorten: true}}`,
		`class: notice, text: "提醒：${v}", vars: {v: {kind: time, shorten: true}}`,
		`class: notice, text: "支出${v}元", vars: {v: {shorten: true}}`,
		`class: notice, text: "时间：${v}", vars: {v: {kind: others, shorten: true}}`,
		`class: notice, text: "提醒：${code}", vars: {code: {shorten: true}}`,
		`class: notice, text: "提醒：${startTime2}", vars: {startTime2: {shorten: true}}`,
	} {
		text := replaceOne(t, shortenPolicy, `class: notice, text: "提醒：${v}", vars: {v: {max: 5}}`, entry)
		doc, err := configs.ParseStoredPolicy("policy", []byte(strings.ReplaceAll(text, "HASH", testHash)))
		if err == nil {
			_, err = compile(0, doc)
		}
		if err == nil || !strings.Contains(err.Error(), "only for free text") {
			t.Errorf("%s: error = %v", entry, err)
		}
	}
}

func TestShortenSuitsUsualAlarmTemplates(t *testing.T) {
	for name, text := range map[string]string{
		"name":    "监控通知：${name}，详情请查看监控平台。",
		"host":    "验证码服务${host}故障，错误码：${code}",
		"content": "${content}",
		"summary": "时间：${time}，告警：${summary}，请在5分钟内处理。",
	} {
		entry := `"` + text + `", vars: {` + name + `: {shorten: true}}`
		compile1(t, replaceOne(t, shortenPolicy, `"提醒：${v}", vars: {v: {max: 5}}`, entry), "ops")
	}
}

func TestExplainShortened(t *testing.T) {
	x := &Explainer{*compile1(t, shortenPolicy, "ops")}
	if e := x.Explain("告警：磁盘空间不足", 1); e.Match == nil || e.Match.Params != `{"v":"磁盘空间…"}` {
		t.Errorf("match = %+v", e.Match)
	}
	if e := x.Explain("提醒：磁盘空间不足", 1); !strings.Contains(e.Cure, "shorten") {
		t.Errorf("cure = %q", e.Cure)
	}
}

const guardedPolicy = `
signatures: [测试]
templates:
  - {code: SMS_ANY, class: notice, text: "${v}", vars: {v: {max: 12, shorten: true}}}
  - {code: SMS_ALARM, class: notice, text: "告警：${update}", vars: {update: {max: 5, shorten: true}}}
  - {code: SMS_FREE, class: notice, text: "${v}元数据损坏", vars: {v: {kind: free, shorten: true}}}
  - {code: SMS_BANK, class: notice, text: "商户${shop}，余额${b}元", vars: {shop: {max: 5}}}
  - {code: SMS_SALE, class: promotion, text: "周年庆全场商品五折，欢迎光临${shop}"}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: all, password_hash: "HASH", sign_name: 测试}
  - {system_id: rest, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_ANY, fallback_any_text: true}
  - {system_id: ops, password_hash: "HASH", sign_name: 测试, templates: [SMS_ALARM], fallback_template: SMS_ALARM, fallback_any_text: true}
  - {system_id: wary, password_hash: "HASH", sign_name: 测试, templates: [SMS_ALARM], fallback_template: SMS_ALARM}
`

func TestShortenLeavesOtherTextsAlone(t *testing.T) {
	const long, alarm, refused = "磁盘空间不足，请尽快处理。", `{"update":"磁盘空间…"}`, ""
	for _, tt := range []struct {
		account string
		draft   Draft
		want    string
	}{
		{"all", Draft{Text: long + long}, `{"v":"磁盘空间不足，请尽快处…"}`},
		{"all", Draft{Text: long + "确认码471123"}, refused},
		{"all", Draft{Text: long + "拒收回复2"}, refused},
		{"all", Draft{TemplateCode: "SMS_ANY", Params: `{"v":"` + long + `验证码471123"}`}, refused},
		{"all", Draft{Text: "周年庆全场商品六折，欢迎光临本店"}, refused},
		{"all", Draft{Text: "商户" + long + "，余额5元"}, refused},
		{"all", Draft{TemplateCode: "SMS_ANY", Text: "商户" + long + "，余额5元"}, `{"v":"商户磁盘空间不足，请尽…"}`},
		{"rest", Draft{Text: "商户" + long + "，余额5元"}, refused},
		{"rest", Draft{Text: long + "验证码471123"}, refused},
		{"rest", Draft{Text: "验证码471123，" + long}, `{"v":"验证码471123，磁…"}`},
		{"all", Draft{Text: "告警：" + long + "验证码471123"}, refused},
		{"all", Draft{Text: "告警：" + long + "拒收请回复R"}, refused},
		{"all", Draft{Text: "告警：" + long + "确认码471123"}, alarm},
		{"all", Draft{Text: "告警：" + long + "拒收回复2"}, alarm},
		{"all", Draft{Text: "告警：" + long + "验证码 HTTP 接口超时"}, alarm},
		{"all", Draft{Text: "告警：" + long + "验证码 3000ms 超时"}, alarm},
		{"all", Draft{Text: "告警：" + long + "auth code 40001"}, alarm},
		{"all", Draft{Text: "告警：" + long + "your code is 471 123"}, refused},
		{"rest", Draft{Text: long + "otp-prod01 is down"}, `{"v":"磁盘空间不足，请尽快处…"}`},
		{"rest", Draft{Text: "告警：" + long + "验证码471123"}, refused},
		{"ops", Draft{Text: long + "用户回复TD退订失败"}, alarm},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Params: `{"update":"` + long + `auth code 400001"}`}, alarm},
		{"wary", Draft{Text: long + "确认码4711"}, refused},
		{"all", Draft{Text: long + long + long + "主机10.0.0.7元数据损坏"}, `{"v":"` + long + long + long + `主机…"}`},
	} {
		if m, err := preview(compile1(t, guardedPolicy, tt.account), tt.draft); m.Params != tt.want {
			t.Errorf("%s, %s%s: got %q, %v; want %q", tt.account, tt.draft.Text, tt.draft.Params, m.Params, err, tt.want)
		}
	}
}

func TestShortenPrefersAReadingThatFits(t *testing.T) {
	a := compile1(t, replaceOne(t, asciiPolicy, `"Welcome to ${place}"`, `"Job ${v}", vars: {v: {max: 3, shorten: true}}`), "all")
	a.matchOptions.Allowed = a.TemplateSet.Narrow(nil, func(code string) bool { return code != "SMS_3" })
	for octets, want := range map[string]string{
		"Job [12]: a\fb": `{"id":"12","state":"a\u000cb"}`,
		"Job S\fren":     `{"v":"Sø…"}`,
	} {
		m, err := a.NewMessage(&smpp.SubmitSM{DestinationAddr: "13800138000", DataCoding: smpp.DataCodingASCII, ShortMessage: octets}, fieldNow)
		if m.Params != want {
			t.Errorf("%q: got %s, %v; want %s", octets, m.Params, err, want)
		}
	}
}

func TestShortenTakesOutSymbols(t *testing.T) {
	for _, tt := range []struct {
		account string
		draft   Draft
		want    string
	}{
		{"ops", Draft{Text: "告警：①号→"}, `{"v":"(1)号》"}`},
		{"ops", Draft{Text: "告警：坏\uFFFD字"}, `{"v":"坏…字"}`},
		{"ops", Draft{Text: "趋势→，库→坏"}, `{"t":"→","v":"库->坏"}`},
		{"ops", Draft{Text: "趋势→，磁盘空间不足"}, `{"t":"→","v":"磁盘空间…"}`},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Text: "「库」坏"}, `{"v":"…库…坏"}`},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Params: `{"v":"库→坏"}`}, `{"v":"库->坏"}`},
		{"ops", Draft{Text: "告警：库→磁盘空间不足"}, `{"v":"库》磁盘…"}`},
		{"ops", Draft{Text: "故障库→坏,共１２次"}, `{"v":"库->坏","n":"12"}`},
		{"rest", Draft{Text: "库→坏"}, `{"v":"库->坏"}`},
		{"ops", Draft{Text: "告警：≥80℃"}, `{"v":"≥80℃"}`},
		// Symbols cause no refusal: neither without the key, nor if nothing else would remain.
		{"ops", Draft{Text: "提醒：库→坏"}, `{"v":"库→坏"}`},
		{"ops", Draft{TemplateCode: "SMS_PLAIN", Params: `{"v":"库→坏"}`}, `{"v":"库→坏"}`},
		{"ops", Draft{Text: "告警：→"}, `{"v":"→"}`},
		{"ops", Draft{TemplateCode: "SMS_ALARM", Params: `{"v":"→"}`}, `{"v":"→"}`},
	} {
		a := compile1(t, shortenPolicy, tt.account)
		if m, err := preview(a, tt.draft); m.Params != tt.want {
			t.Errorf("%s%s: got %s, %v; want %s", tt.draft.Text, tt.draft.Params, m.Params, err, tt.want)
		}
		if tt.draft.TemplateCode != "" {
			continue
		}
		if v := (&Explainer{*a}).Decide(tt.draft.Text); v.Match == nil || v.Match.Params != tt.want {
			t.Errorf("%s: explained as %+v, want %s", tt.draft.Text, v.Match, tt.want)
		}
	}
}

func TestSymbolsStayInATemplateForAbroad(t *testing.T) {
	a := compile1(t, strings.Replace(shortenPolicy, "{max: 20}", "{max: 20, shorten: true}", 1), "both")
	d := Draft{Text: "告警：Acme®→", Dest: store.Address{TON: 1, Addr: "85261234567"}}
	if m, _, err := (&Explainer{*a}).Preview(&d, time.Now()); err != nil || m.Params != `{"v":"Acme®→"}` {
		t.Errorf("got %+v, %v; want the value unchanged", m, err)
	}
}

// Another digest would let a repeat pass dedupe after the key is set.
func TestUnchangedValuesKeepTheirDigest(t *testing.T) {
	d := Draft{TemplateCode: "SMS_ALARM", Params: `{"v":"→"}`}
	with, err := preview(compile1(t, shortenPolicy, "ops"), d)
	without, _ := preview(compile1(t, strings.ReplaceAll(shortenPolicy, "shorten: true", "shorten: false"), "ops"), d)
	if err != nil || with.Digest != without.Digest {
		t.Errorf("digest = %x, %v; want %x as without the key", with.Digest, err, without.Digest)
	}
}
