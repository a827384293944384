package template

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
)

// TestSpellings checks that a text matches its template despite different punctuation, spacing
// or character width. It tests both Set.Match and Set.Named. In this file, a variable's name
// can select its Kind. For example, ${digits} accepts only digits.
func TestSpellings(t *testing.T) {
	for _, tt := range []struct{ template, text, want string }{
		{"在ATM取款${a}元，5分钟到账。", "在ＡＴＭ取款 ８元,\r\n５分钟到账", `{"a":"８"}`},
		{"余额${number}元。", "余额１,３５９元。。", `{"number":"１,３５９"}`},
		{"在“门诊”（${a}）查看、打印", `在"门诊"[B 区]查看,打印。`, `{"a":"B 区"}`},
		{"项目：${a}\n地点：${b}", "项目：CT\r\n地点： 3楼", `{"a":"CT","b":"3楼"}`},

		// Values keep their own punctuation.
		{"金额${a}，${b}。", "金额1,000,已到账", `{"a":"1,000","b":"已到账"}`},
		{"科室${a}，${b}。", "科室内科、外科，上午", `{"a":"内科、外科","b":"上午"}`},
		{"收入（${a}）${b}元。", "收入(代发(奖金))5元", `{"a":"代发(奖金)","b":"5"}`},
		{"${a}：${b}。", "10:30:开会", `{"a":"10:30","b":"开会"}`},
		{"地点：${a}\n${b}。", "地点:3号楼 5层\r\n请准时", `{"a":"3号楼 5层","b":"请准时"}`},
		{"单位：${a}。", "单位:Acme Ltd.。", `{"a":"Acme Ltd."}`},
		{"单位：${a}", "单位:Acme Ltd.", `{"a":"Acme Ltd."}`},
		{"净值：${a}。", "净值：1.02。。", `{"a":"1.02"}`},
		{"净值：${a}。", "净值:1.02..", `{"a":"1.02"}`},
		{"摘要：${a}。", "摘要：。.", `{"a":"。"}`},
		{"验证码${digits}", "验证码4711。", `{"digits":"4711"}`},
		{"Dear${a},", "Dear Ann,", `{"a":" Ann"}`},
		{"Host ${a} is ${b}.", "Host  redis  is down", `{"a":"redis","b":"down"}`},
		{"电话${phone}。", "电话+86 138 0013 8000。", `{"phone":"13800138000"}`},
		{"电话${phone}。", "电话+86-13800138000。", `{"phone":"13800138000"}`},
		{"电话${phone}。", "电话010-86123456。", `{"phone":"010-86123456"}`},
		{"Payee: ${a}.", "Payee: Acme Ltd..", `{"a":"Acme Ltd."}`},
		{"State: ${a}.", "State: down..", `{"a":"down."}`},
		{"原因：${a}。", "原因：稍等...", `{"a":"稍等..."}`},
		{"原因：${a}。", "原因：加急！", `{"a":"加急！"}`},
		{"欢迎${a}！", "欢迎王伟!。", `{"a":"王伟"}`},
		{"${a}已到，请取件！", "大米已到，请取件。", `{"a":"大米"}`},
		{"余额${number}", "余额12.50.", `{"number":"12.50"}`},
		{"Dear${a}\nHello", "Dear Ann\r\nHello", `{"a":" Ann"}`},

		// The same punctuation mark appears inside a value and between the values.
		{"在${a}，${b}，请取件", "在东门,暴雨，封路,请取件", `{"a":"东门","b":"暴雨，封路"}`},
		{"在${a}，${b}，请取件", "在东门，\n暴雨，封路，\n请取件", `{"a":"东门","b":"暴雨，封路"}`},
		{"地址（${a}）${b}停电", "地址（小区（东门））明天停电", `{"a":"小区（东门）","b":"明天"}`},
		{"恢复：${a} ${b} ${c}", "恢复：db   UP   5", `{"a":"db","b":"UP","c":"5"}`},
		{"告警：${a}，${free}，${b}。", "告警:甲、乙、" + strings.Repeat("磁盘、", 100) + "完",
			`{"a":"甲","free":"乙` + strings.Repeat("、磁盘", 89) + `","b":"` + strings.Repeat("磁盘、", 11) + `完"}`},

		// The text and the template may end with different opt-out notices, such as "reply R to
		// unsubscribe".
		{"会员${a}。拒收请回复R", "会员买1送1！。退订回T", `{"a":"买1送1！"}`},
		{"送${a}。拒收请回复R", "送大米 回复BK退订", `{"a":"大米"}`},
		{"见t.cn/${a} 拒收请回复R", "见t.cn/xQQ BK退订", `{"a":"xQQ"}`},
		{"送大米，退订请回复${a}。", "送大米,退订请回复BK", `{"a":"BK"}`},
		{"邮箱${a}。", "邮箱wang***@example.com", `{"a":"wang***@example.com"}`},
		{"送${a}。拒收请回复R", "送大米。T退订", `{"a":"大米"}`},
		{"送${a}。拒收请回复R", "送大米/退订回复0000", `{"a":"大米"}`},
		{"送${a}。拒收请回复R", "送大米。[阿里云]退订回T", `{"a":"大米"}`},
		{"${a}来[阿里云]，拒收请回复R", "快来[阿里云]，拒收请回复R", `{"a":"快"}`},
		{"送${a}，拒收请回复R", "送大米。退订回T", `{"a":"大米"}`},
		{"送${a}！拒收请回复R", "送大米 回复TD退订。", `{"a":"大米"}`},
		{"送${a}。拒收请回复R。", "送GIFT（退订请回复“ｔ”）", `{"a":"GIFT"}`},

		// An SMS signature (the sender name in brackets) must not be confused with other words
		// in brackets.
		{"${a}您好。", "[阿 里 云]王伟您好。", `{"a":"王伟"}`},
		{"地点${a}。", "地点东门。[阿里云]。。", `{"a":"东门"}`},
		{"${a}您好。", "[阿里云]王**您好。", `{"a":"王**"}`},
		{"${a}您好。", "（ 阿里云 ） 王伟您好。［阿里云］", `{"a":"王伟"}`},
		{"${free}", "【阿里云】【阿里云】你好[阿里云]。", `{"free":"你好"}`},
		{"${free}", "【告警】磁盘已满", `{"free":"【告警】磁盘已满"}`},
		{"【告警】${a}已满", "【阿里云】[告警]磁盘已满", `{"a":"磁盘"}`},
		{"[${a}]${b}", "[阿里云][严重]磁盘", `{"a":"严重","b":"磁盘"}`},
		{"收款行（${a}）", "收款行（速通银行）", `{"a":"速通银行"}`},
		{"收款行${a}", "【阿里云】收款行总行（速通银行）", `{"a":"总行（速通银行）"}`},
	} {
		set := setOfKinds(t, tt.template)
		match, named := describe(set.Match(tt.text, Options{Sign: "阿里云"})), describe(set.Named("T", tt.text, Options{Sign: "阿里云"}))
		if want := "阿里云 T " + tt.want; match != want || named != want {
			t.Errorf("text %q, template %q: Match = %s, Named = %s, want %s", tt.text, tt.template, match, named, want)
		}
	}
}

func TestOtherWordsDoNotMatch(t *testing.T) {
	for _, tt := range []struct{ template, text, want string }{
		{"验证码${a}，5分钟有效。", "验证码4711,15分钟有效", "no_template"},
		{"验证码${a} 5分钟有效。", "验证码4711 15分钟有效", "no_template"},
		{"利率1.5%，${a}。", "利率15%,存款", "no_template"},
		{"${a}。", "任何文字", "no_template"},
		{"温度<${a}。", "温度>5", "no_template"},
		{"${a} is down.", "redis down", "no_template"},
		{"座位${a} ${b}。", "座位五排", "no_template"},
		{"送${a}。", "送大米，退订回T", "no_template"},
		{"送${a}，拒收请回复R", "送大米", "no_template"},
		{"尊敬的${a}，您好。", "尊敬的 ,您好", "variable_refused: template T, variable a"},
		{"商户：${a}。", "商户:example.com", "bad_character: template T, variable a"},
		{"${a}您好。", "【别家】王伟您好。", "unknown_signature"},
		{"【告警】${digits}", "【告警】x", "variable_refused: template T, variable digits"},
	} {
		if got := describe(setOfKinds(t, tt.template).Match(tt.text, Options{Sign: "阿里云"})); got != tt.want {
			t.Errorf("text %q, template %q: Match = %s, want %s", tt.text, tt.template, got, tt.want)
		}
	}
}

func setOfKinds(t *testing.T, text string) *Set {
	t.Helper()
	vars := map[string]VarRule{}
	_, names, _ := parse(text)
	for _, name := range names {
		if kind, err := ParseKind(name); err == nil {
			vars[name] = VarRule{Kind: kind}
		}
	}
	return mustNew(t, []Template{{Code: "T", Text: text, Vars: vars}})
}

func TestExactMatchWins(t *testing.T) {
	set := mustNew(t, []Template{{Code: "A", Text: "您好，${a}已到。"}, {Code: "B", Text: "您好,${a}已到"}})
	for text, want := range map[string]string{"您好，货已到。": "A", "您好,货已到": "B", "您好,货已到.": "A"} {
		if m, err := set.Match(text, Options{Sign: "阿里云"}); m.Code != want {
			t.Errorf("Match(%q) = %s, %v; want %s", text, m.Code, err, want)
		}
	}
}

// A speller generates random templates, and texts that vary in punctuation and spacing.
type speller struct{ *rand.Rand }

func (s speller) one(of ...string) string { return of[s.IntN(len(of))] }

// body returns a random template without final punctuation. The template contains the number n,
// which makes it unique.
func (s speller) body(n int) string {
	return fmt.Sprintf("%s${a}%s第%d号%s${b}%s", s.one("", "尊敬的", "VIP提醒："), s.one("，", "您好，", "在ATM", "\n"), n,
		s.one("订单", "“会员”卡：", "（加急）单、"), s.one("", "元", "，5分钟有效", "；请查收"))
}

// respell varies the character width, punctuation and spacing of a template's fixed text, as
// legacy clients do.
func (s speller) respell(literal string) string {
	others := map[rune][]string{'，': {","}, '：': {":"}, '；': {";"}, '、': {","}, '\n': {"\r\n", " "},
		'“': {`"`, "「", "'"}, '”': {`"`, "」", "'"}, '（': {"(", "["}, '）': {")", "]"}}
	blank := func() string { return s.one("", "", "", "", "", "", "", "", " ", "\u3000", "\r\n") }
	text := blank()
	for _, c := range literal {
		forms := append(others[c], string(c))
		if ' ' < c && c <= '~' {
			forms = append(forms, string(c+0xFEE0))
		}
		text += s.one(forms...) + blank()
	}
	return text
}

// A text generated from a template must match that template and no other. Changes to the text's
// punctuation and spacing must make no difference.
func TestEverySpellingFindsItsTemplate(t *testing.T) {
	s := speller{rand.New(rand.NewPCG(5, 6))}
	var templates []Template
	var bodies, codes []string
	for n := range 200 {
		bodies, codes = append(bodies, s.body(n)), append(codes, fmt.Sprint("T", n))
		templates = append(templates, Template{Code: codes[n], Text: bodies[n] + s.one("。", "。拒收请回复R")})
	}
	set := mustNew(t, templates)
	for n, template := range templates {
		others, err := set.Subset(append(codes[:n:n], codes[n+1:]...), nil)
		if err != nil {
			t.Fatal(err)
		}
		literals, _, _ := parse(bodies[n])
		for range 30 {
			a, b := s.one("王**", "David Chen", "甲，乙", "８楼"), s.one("1,000.50", "卡（金卡）", "10:30", "“A”款")
			text := s.respell(literals[0]) + a + s.respell(literals[1]) + b + s.respell(literals[2])
			if strings.HasSuffix(template.Text, "R") {
				text += s.one("", "。", ",") + s.respell(s.one("拒收请回复R", "退订回T", "回复TD退订", "回T退订"))
			}
			sign := s.one("【速通银行】", "[速通银行]", "［速通银行］", "（ 速通银行 ）")
			text += s.one("", "。", ".", "。。")
			text = s.one(sign+text, text+sign, sign+text+sign)
			want := fmt.Sprintf(`速通银行 T%d {"a":"%s","b":"%s"}`, n, a, b)
			if got := describe(set.Match(text, Options{})); got != want {
				t.Fatalf("Match(%q), text generated from template %q\n got %s\nwant %s", text, template.Text, got, want)
			}
			if m, err := set.Match(text, Options{Allowed: others}); err == nil {
				t.Fatalf("text %q of template %q also matches template %q", text, template.Text, templates[m.Index].Text)
			}
		}
	}
}

// After a match, the phone receives the filled-in template instead of the submitted text. Both
// must have the same words and digits. The test uses random templates and texts.
func TestOddTextsKeepTheirWords(t *testing.T) {
	s := speller{rand.New(rand.NewPCG(7, 8))}
	odd := func(n int) (text string) {
		for range s.IntN(n) {
			text += s.one("a", "1", "验", "，", ",", " ", "\n", "。", ".", "(", "）", "【", "】", "\xff", "\u200b", "！")
		}
		return text
	}
	words := strings.NewReplacer("！", "", "，", "", ",", "", " ", "", "\n", "", "。", "", ".", "", "(", "", "）", "", "【", "", "】", "", "\u200b", "")
	for range 2000 {
		template := Template{Code: "T", Text: odd(3) + "${a}" + odd(3) + s.one("", "${b}") + odd(3),
			Vars: map[string]VarRule{"a": {Min: 1, Max: 1 + s.IntN(4)}}}
		set, err := New([]Template{template}, []string{"s"})
		for i := 0; err == nil && i < 20; i++ {
			text := odd(8)
			if m := set.Explain(text, Options{Sign: "s"}, 1).Match; m != nil {
				if sent, _ := set.Text("T", m.Params); words.Replace(sent) != words.Replace(text) {
					t.Fatalf("text %q, template %q: sent text = %q, want the same words and digits", text, template.Text, sent)
				}
			}
		}
	}
}
