package policy

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"smppbridge/bridge/state"
	"smppbridge/smpp"
	"smppbridge/store"
)

// siblings are wordings of which one can take the words of another as a part of its value.
var siblings = [][]string{
	{"任务${v}执行成功。", "任务${v}未执行成功。", "任务${v}没有执行成功。", "任务${v}尚未执行成功。"},
	{"告警：${v}", "告警：${v}已恢复", "告警：解除${v}", "告警：${v}，误报${w}"},
	{"Job ${v} done.", "Job ${v} not done.", "Job ${v} is never done.", "Job ${v} failed, ${w} done."},
	{"${v}可以使用", "${v}不可以使用", "禁用的${v}可以使用", "${v}在${w}之后不可以使用"},
}

// A site is a random policy with such siblings.
type site struct {
	wordings []string
	policy   string          // RULE stands for a variable's rule without the key, and KEYED with it
	keyed    map[string]bool // by template code
}

func randomSite(random *rand.Rand) site {
	s := site{wordings: siblings[random.IntN(len(siblings))], keyed: map[string]bool{}}
	var templates, allowed []string
	add := func(wording, numbers string, mayUse bool) (code string) {
		code = fmt.Sprintf("SMS_%d%d", random.IntN(10), len(templates))
		s.keyed[code] = random.IntN(2) == 0
		rule := map[bool]string{false: "RULE", true: "KEYED"}[s.keyed[code]]
		vars := "v: " + rule
		if strings.Contains(wording, "${w}") {
			vars += ", w: {kind: digits}"
		}
		templates = append(templates, fmt.Sprintf("{code: %s, class: notice, text: %q, numbers: %s, vars: {%s}}", code, wording, numbers, vars))
		if mayUse {
			allowed = append(allowed, code)
		}
		return code
	}
	for i, wording := range s.wordings {
		add(wording, []string{"mainland", "mainland", "any", "international"}[random.IntN(4)], i == 0 || random.IntN(5) > 0)
	}
	fallback := ""
	switch random.IntN(4) {
	case 0:
		add("${v}", "any", true)
	case 1:
		fallback = add("${v}", "any", true)
	case 2:
		fallback = add("通知：${v}", "any", true)
	}
	s.policy = fmt.Sprintf(`{signatures: [测试], templates: [%s], routes: [{name: main, endpoint: "127.0.0.1:1"}],
  accounts: [{system_id: a, password_hash: "HASH", sign_name: 测试, templates: [%s], fallback_template: %q}]}`,
		strings.Join(templates, ", "), strings.Join(allowed, ", "), fallback)
	return s
}

func (s site) account(t *testing.T, rule, keyed string) *Account {
	return compile1(t, strings.NewReplacer("RULE", rule, "KEYED", keyed).Replace(s.policy), "a")
}

// The judges are two policies without the key: one with the same limits, and one without limits.
func TestShorteningNeverChoosesTheTemplate(t *testing.T) {
	const limit, none = "{max: 16}", "{kind: free}"
	values := []string{"库", "主库", strings.Repeat("订单中心主库", 4), "库🔥", "库http://a.cn/1 ", strings.Repeat("db east ", 4) + "one"}
	phones := []store.Address{{Addr: "13800138000"}, {TON: 1, Addr: "85261234567"}}
	random, outcomes := rand.New(rand.NewPCG(1, 2)), map[string]int{}
	for range 150 {
		s := randomSite(random)
		a, limited, unlimited := s.account(t, limit, "{max: 16, shorten: true}"), s.account(t, limit, limit), s.account(t, none, none)
		for range 20 {
			fill := strings.NewReplacer("${v}", values[random.IntN(len(values))], "${w}", []string{"12", "x"}[random.IntN(2)])
			d := Draft{Text: fill.Replace(s.wordings[random.IntN(len(s.wordings))]), Dest: phones[random.IntN(len(phones))]}
			send := func(a *Account) (code, params string) {
				if m, _, err := (&Explainer{*a}).Preview(&d, time.Now()); err == nil {
					return m.TemplateCode, m.Params
				}
				return "", ""
			}
			code, params := send(a)
			whole, wholeParams := send(limited)
			own, _ := send(unlimited)
			outcome, right := "refused", code == ""
			switch {
			case whole != "":
				outcome, right = "whole", code == whole && params == wholeParams
			case s.keyed[own] && a.takesAnyText(a.templateByCode[own]): // It has further guards.
				outcome, right = "caught", code == own || code == ""
			case s.keyed[own]:
				outcome, right = "shortened", code == own
			}
			if outcomes[outcome]++; !right {
				t.Fatalf("%q to %s goes by %q as %s, want it %s; its template is %q in\n%s", d.Text, d.Dest.Addr, code, params, outcome, own, s.policy)
			}
			// A text in parts gets its template only when it is sent.
			joined := store.Message{DataCoding: smpp.DataCodingUCS2, Text: submitSM(d.Text).ShortMessage, Dest: d.Dest, Phone: d.Dest.Addr}
			if _, err := a.MatchJoined(&joined); code != "" && (joined.TemplateCode != code || joined.Params != params) {
				t.Fatalf("%q in parts goes as %s%s, %v; want %s%s", d.Text, joined.TemplateCode, joined.Params, err, code, params)
			}
		}
	}
	for _, outcome := range []string{"whole", "caught", "shortened", "refused"} {
		if outcomes[outcome] < 50 {
			t.Errorf("too few texts are %s: %v", outcome, outcomes)
		}
	}
}

const siblingPolicy = `
signatures: [测试]
templates:
  - {code: SMS_GOOD, class: notice, text: "任务${v}执行成功。", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_BAD, class: notice, text: "任务${v}未执行成功。", vars: {v: {min: 3, max: 5}}}
  - {code: SMS_LATE, class: notice, text: "任务${v}稍后执行成功。", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_DOWN, class: notice, text: "告警：${v}", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_UP, class: notice, text: "告警：${v}，已恢复。", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_PAIR, class: notice, text: "告警：${a}；${b}", vars: {a: {max: 2}, b: {max: 2}}}
  - {code: SMS_HOST, class: notice, text: "故障${v}于${host}", vars: {v: {max: 5, shorten: true}, host: {max: 2}}}
  - {code: SMS_PASSED, class: notice, text: "${v}审核通过。", vars: {v: {max: 5, shorten: true}}}
  - {code: SMS_FAILED, class: notice, text: "${v}未审核通过。", vars: {v: {kind: unit_name}}}
  - {code: SMS_ANY, class: notice, text: "${v}", vars: {v: {max: 5}}}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: a, password_hash: "HASH", sign_name: 测试}
`

func TestShortenAmongSiblings(t *testing.T) {
	const long = "订单中心的主库"
	a := compile1(t, siblingPolicy, "a")
	c := &Current{node: &state.Node{Steady: time.Now}}
	c.inForce.Store(&Policy{Accounts: map[string]*Account{"a": a}})
	for _, tt := range []struct{ named, text, want, cure string }{
		{"", "任务" + long + "执行成功。", `SMS_GOOD{"v":"订单中心…"}`, ""},
		{"", "任务" + long + "未执行成功。", "", "v of SMS_BAD"},
		{"", "任务" + long + "未执行成功!", "", "v of SMS_BAD"},
		{"", "任务🔥未执行成功。", "", ""},
		{"", "任务http://a.cn/1稍后执行成功。", "", ""}, // Nothing would remain of its own template's value.
		{"SMS_GOOD", "任务" + long + "未执行成功。", `SMS_GOOD{"v":"订单中心…"}`, ""},
		{"", long + long + long + long + "未审核通过。", "", ""}, // It is too long for a unit_name.
		// As for a short text, an exact match beats one that ignores punctuation.
		{"", "告警：" + long + "，已恢复。", `SMS_UP{"v":"订单中心…"}`, ""},
		{"", "告警：" + long + ",已恢复", `SMS_DOWN{"v":"订单中心…"}`, ""},
		{"", "告警:" + long, `SMS_DOWN{"v":"订单中心…"}`, ""},
		{"", "告警：" + long + ";坏", `SMS_DOWN{"v":"订单中心…"}`, ""},
		{"", "告警：库→；" + long, "", "b of SMS_PAIR"},
		{"", "告警：库；好✅", "", "b of SMS_PAIR"},
		{"", "任务备份✅未执行成功。", "", "v of SMS_BAD"},
		// Within its template, the text is split so that the variables without the key fit.
		{"", "故障库于" + long + "于东区", `SMS_HOST{"v":"库于订单…","host":"东区"}`, ""},
	} {
		m, err := preview(a, Draft{TemplateCode: tt.named, Text: tt.text})
		got, cure := m.TemplateCode+m.Params, cureOf(c, "a", err)
		if got != tt.want || !strings.Contains(cure, tt.cure) || tt.cure == "" && cure != "" {
			t.Errorf("%s: got %s, %v, with cure %q; want %s with %q", tt.text, got, err, cure, tt.want, tt.cure)
		}
		if tt.named != "" {
			continue
		}
		e, explained := (&Explainer{*a}).Explain(tt.text, 1), ""
		if e.Match != nil {
			explained = e.Match.Template + e.Match.Params
		}
		if explained != got || e.Cure != cure {
			t.Errorf("%s: explained as %s with cure %q, but sent as %s with %q", tt.text, explained, e.Cure, got, cure)
		}
	}
}

func TestWhenTheFallbackShortens(t *testing.T) {
	const policy = `
signatures: [测试]
templates:
  - {code: SMS_OTHER, OTHER}
  - {code: SMS_ABROAD, class: international, text: "任务${v}执行失败"}
  - {code: SMS_REST, class: notice, text: "通知：${v}", numbers: NUMBERS, vars: {v: {max: 5, shorten: true}}}
routes:
  - {name: main, endpoint: "127.0.0.1:1"}
accounts:
  - {system_id: a, password_hash: "HASH", sign_name: 测试, fallback_template: SMS_REST}
`
	const job = "任务订单中心的主库"
	for _, tt := range []struct {
		other, numbers, text string
		shortens             bool
	}{
		{`class: notice, text: "${v}"`, "mainland", job, true},
		{`class: notice, text: "${v}"`, "international", job, false},
		{`class: promotion, text: "${v}"`, "mainland", job, false},
		// The template for abroad takes this text whole, and so hides the refusal of its own.
		{`class: notice, text: "任务${v}失败"`, "mainland", job + "执行失败", false},
	} {
		doc := strings.NewReplacer("OTHER}", tt.other+", vars: {v: {max: 5}}}", "NUMBERS", tt.numbers).Replace(policy)
		m, err := preview(compile1(t, doc, "a"), Draft{Text: tt.text})
		if (m.TemplateCode == "SMS_REST") != tt.shortens || (err == nil) != tt.shortens {
			t.Errorf("beside %s: got %s, %v; want it shortened: %t", tt.other, m.TemplateCode, err, tt.shortens)
		}
	}
}
