package coverage

import (
	"fmt"
	"strings"
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/provider"
	"smppbridge/cmd/internal/onboard/drafts"
	"smppbridge/configs"
)

const testPolicy = `
signatures: [青禾医院, 青禾体检]
templates:
  - {code: SMS_CODE, class: otp, text: "您的验证码是${code}，请勿泄露。", vars: {code: {kind: digits, max: 6}}}
  - {code: SMS_ANY, class: notice, text: "${content}", vars: {content: {kind: free, max: 500}}}
  - {code: SMS_REPORT, class: notice, text: "${name}，您的检验报告已出，请到自助机打印。"}
routes:
  - {name: main, kind: dysmsapi, account: first}
  - {name: spare, kind: dysmsapi, account: second}
accounts:
  - {system_id: his, LOGIN, sign_name: 青禾医院, signatures: [青禾医院], templates: [SMS_CODE], routes: [main]}
  - {system_id: lax, LOGIN, sign_name: 青禾医院, templates: [SMS_CODE], fallback_template: SMS_ANY}
  - {system_id: all, LOGIN, sign_name: 青禾医院}
  - {system_id: bare, LOGIN, templates: [SMS_CODE]}
`

const (
	visit     = "${name}您好，您已成功预约${time}心内科门诊，请提前取号。"
	visitText = "{name}您好，您已成功预约{day}心内科门诊，请提前取号。"
	login     = "您正在登录{place}，验证码{code}，5分钟内有效。"
)

func parsePolicy(t testing.TB) *configs.Policy {
	t.Helper()
	const login = `password_hash: "$argon2id$v=19$m=65536,t=1,p=2$c29tZXNhbHRzb21lc2FsdA$RdescudvJCsgt3ub+b27dEdhdTFzDjBqC4e1AYuGmm0"`
	doc, err := configs.ParsePolicy("test", []byte(strings.ReplaceAll(testPolicy, "LOGIN", login)))
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// fill returns n texts of a wording, with different values.
func fill(wording string, n int) (texts []string) {
	surnames, names := []rune("王李张刘陈杨黄赵吴周徐孙马"), []rune("伟芳娜敏静磊洋艳勇杰娟")
	for i := range n {
		name := string(surnames[i%len(surnames)]) + string(names[i%len(names)])
		texts = append(texts, strings.NewReplacer("{name}", name, "{day}", fmt.Sprintf("%d月%d日", 1+i%12, 1+i%28),
			"{code}", fmt.Sprint(100003+7919*i%899999), "{amount}", fmt.Sprintf("%d.%02d", 11+37*i, i%100),
			"{place}", fmt.Sprintf("T%d", 101+i)).Replace(wording))
	}
	return texts
}

// cloudAccount returns a catalog. Each entry is "CODE STATE TEXT".
func cloudAccount(name string, entries ...string) (c catalog.Status) {
	c.Account = name
	c.Signatures = []provider.CatalogSignature{{Name: "青禾医院", State: provider.AuditPassed}, {Name: "青禾体检", State: provider.AuditPassed},
		{Name: "青禾药房", State: provider.AuditPassed}, {Name: "青禾口腔", State: provider.AuditPending}, {Name: " invalid"}}
	for _, entry := range entries {
		f := strings.SplitN(entry, " ", 3)
		c.Templates = append(c.Templates, provider.CatalogTemplate{Code: f[0], State: provider.AuditState(f[1]), Text: f[2], Type: "notice"})
	}
	return c
}

func describe(r Report) string {
	var parts []string
	add := func(shown bool, format string, args ...any) {
		if shown {
			parts = append(parts, fmt.Sprintf(format, args...))
		}
	}
	add(r.Counts[Sent] > 0, "%d match;", r.Counts[Sent])
	rest := r.Texts - r.Counts[Sent]
	for _, g := range r.Groups {
		if g.Cause != Twin {
			rest -= g.Texts
		}
	}
	add(rest > 0, "%d rest;", rest)
	for _, g := range r.Groups {
		add(true, "%d %s", g.Texts, g.Cause)
		if g.Template != nil {
			add(true, "%s", g.Template.Code)
			add(g.Template.Differs, "differs")
		}
		add(g.Cause == BadSignature, "%s %v", g.Signature.Name, g.Signature.Obtainable())
		add(g.Mismatch != nil, "(%v)", g.Mismatch)
		if g.Draft != nil {
			add(true, "draft 【%s】%s", g.Signature.Name, g.Draft.Text)
		}
		if g.Filed != nil {
			add(true, "%s %s", g.Filed.State, g.Filed.Code)
		}
		if o := g.Offer; o != nil {
			add(true, "accepts %d", o.Accepts)
			add(o.Fallback > 0, "fallback %d", o.Fallback)
			add(o.Takes > 0, "takes %d", o.Takes)
			add(g.OtherOffer != nil && g.OtherOffer.ClientText == "", "or unchanged")
			add(o.Misfits > 0, "misfits %d", o.Misfits)
			add(o.ClientText != "", "as %s", o.ClientText)
			add(o.Variables != nil, "%v", o.Variables)
			add(o.Others != nil, "for %v", o.Others)
			for _, s := range o.Signatures {
				add(!s.Allowed, "with %s", s.Name)
			}
			for _, pair := range o.Overlaps {
				add(true, "%s>%s", pair.Winner, pair.Loser)
			}
		}
		parts[len(parts)-1] += ";"
	}
	return strings.Join(parts, " ")
}

func TestGroups(t *testing.T) {
	const (
		visitKinds = "[{name [name any]} {time [time any]}] for [all];"
		visitDraft = "20 no_template draft 【青禾医院】" + visit
		report     = "{name}，您的检验报告已出，请到自助机打印。"
	)
	for _, tt := range []struct {
		name, account string
		texts, cloud  []string
		want          string
	}{
		{"matching by now", "his", fill("您的验证码是{code}，请勿泄露。", 20), nil, "20 match;"},
		{"new wording", "his", fill(visitText, 20), nil, visitDraft + ";"},
		{"too few for a draft", "his", fill(visitText, 2), nil, "2 rest;"},
		{"the largest first", "his", append(fill(report, 5), fill(visitText, 20)...), nil, visitDraft + "; 5 approved SMS_REPORT accepts 5;"},

		{"approved", "his", fill(visitText, 20), []string{"V passed " + visit}, "20 approved V accepts 20 " + visitKinds},
		{"an amount", "his", fill("本次缴费{amount}元。", 9), []string{"V passed 本次缴费${n}元。"}, "9 approved V accepts 9 [{n [decimal number any]}] for [all];"},
		{"no attribute's limits", "his", fill("请到青禾{name}医院取药。", 9), []string{"V passed 请到${n}取药。"}, "9 approved V accepts 9 [{n [any]}] for [all];"},
		{"leaves the fallback", "lax", fill(visitText, 20), []string{"V passed " + visit}, "20 approved V accepts 20 fallback 20 " + visitKinds},
		{"leaves a template for any text", "all", fill(report+"谢谢", 4), []string{"V passed ${a}，您的检验报告已出，请到自助机打印。谢谢"},
			"4 approved V accepts 4 fallback 4 [{a [name any]}];"},
		{"overlap for another account", "his", fill("{name}，您的处方已出，请到自助机打印。", 4), []string{"V passed ${a}，您的${b}已出，请到自助机打印。"},
			"4 approved V accepts 4 [{a [name any]} {b [any]}] for [all] SMS_REPORT>V;"},
		{"accepts texts of another group", "his", append(fill("{name}，您的处方已出，请到自助机打印。", 4), fill(report, 3)...),
			[]string{"V passed ${a}，您的${b}已出，请到自助机打印。"},
			"4 approved V accepts 7 [{a [name any]} {b [any]}] for [all] SMS_REPORT>V; 3 approved SMS_REPORT accepts 3;"},
		{"never a template for any text", "his", fill(visitText, 20), []string{"V passed ${a}。"}, visitDraft + ";"},
		{"invalid templates harm no other", "his", fill(visitText, 20), []string{"A passed ${a}${a}", "B passed 【青禾医院】好", "C passed ", "V passed " + visit},
			"20 approved V accepts 20 " + visitKinds},

		{"in review", "his", fill(visitText, 20), []string{"V pending ${x}您好，您已成功预约${y}心内科门诊，请提前取号。"}, visitDraft + " pending V;"},
		{"in review with another variable", "his", fill(visitText, 20), []string{"V pending ${x}您好，您已成功预约${y}门诊，请提前取号。"}, visitDraft + " pending V;"},
		{"in review without a draft", "his", fill(visitText, 1), []string{"V pending " + visit}, "1 no_template pending V;"},
		{"rejected", "his", fill(visitText, 20), []string{"V rejected " + visit}, visitDraft + " rejected V;"},
		{"filed again", "his", fill(visitText, 20), []string{"V rejected " + visit, "W pending ${x}您好，您已成功预约${y}门诊，请提前取号。"}, visitDraft + " pending W;"},
		{"cancelled", "his", fill(visitText, 20), []string{"V withdrawn " + visit}, visitDraft + ";"},
		{"shortened code in review", "his", fill(login, 40), []string{"V pending 验证码${x}，5分钟内有效。"},
			"40 no_template draft 【青禾医院】验证码${code}，5分钟内有效。 pending V;"},
		{"shortened code approved", "his", fill(login, 40), []string{"V passed 验证码${number}，5分钟内有效。"},
			"40 approved V accepts 40 as 您正在登录${number_}，验证码${number}，5分钟内有效。 [{number_ [alnum any]} {number [alnum any]}] for [all];"},
		{"one template has one wording", "his", append(fill(login, 40), fill("验证码{code}，5分钟内有效。", 3)...), []string{"V passed 验证码${x}，5分钟内有效。"},
			`40 near V (at character 1 the template has "验证码", but the text has "字a9，字9，9字。") ` +
				"draft 【青禾医院】验证码${code}，5分钟内有效。; 3 approved V accepts 3 [{x [alnum any]}] for [all];"},

		{"a word differs", "his", fill("{name}，您的检查报告已出，请到自助机打印。", 20), nil,
			`20 near SMS_REPORT (the text does not end with "，您的检验报告已出，请到自助机打印。" after ${name}) draft 【青禾医院】${name}，您的检查报告已出，请到自助机打印。;`},
		{"a word differs once", "his", fill("{name}，您的检查报告已出，请到自助机打印。", 1), nil,
			`1 near SMS_REPORT (the text does not end with "，您的检验报告已出，请到自助机打印。" after ${name});`},
		{"the kind refuses", "his", fill("您的验证码是A{code}，请勿泄露。", 5), nil, `5 kind SMS_CODE (code = "a9": "a" is not of kind digits);`},
		{"no kind takes the value", "his", fill("您的验证码是www.example.com，请勿泄露。", 5), nil,
			`5 bad_character SMS_CODE (code = "a.a.a": "a" is not of kind digits);`},
		{"a long value", "his", fill(strings.Repeat("{code}", 6)+"，您的检验报告已出，请到自助机打印。", 20), nil,
			`20 bad_value SMS_REPORT (name = "9": 36 characters long, not 1 to 35);`},
		{"a link without a draft", "his", fill("详见 https://t{code}.example.cn/"+strings.Repeat("{code}", 7), 2), nil, "2 link;"},
		{"a broad template hides no code", "his", append(fill("温馨提示：验证码{code}，请勿告诉他人。", 20), fill("温馨提示：{name}请挪车。", 2)...),
			[]string{"V passed 温馨提示：${a}"},
			"20 no_template draft 【青禾医院】温馨提示：验证码${code}，请勿告诉他人。; 2 approved V accepts 22 misfits 20 [{a [any]}] for [all];"},
		{"a broad template hides no promotion", "his", fill("温馨提示：体检套餐{amount}元，拒收请回复R", 1), []string{"V passed 温馨提示：${a}"}, "1 rest;"},
		{"a web address", "his", fill("www.example.com?u={code}，您的检验报告已出，请到自助机打印。", 2), nil,
			`2 bad_character SMS_REPORT (name = "a.a.a?a*9": holds a URL or an IP address, which the API rejects in variables);`},

		{"signature not allowed", "his", fill("【青禾体检】您的验证码是{code}，请勿泄露。", 5), nil, "5 signature 青禾体检 true;"},
		{"signature comes with the template", "his", fill("【青禾药房】"+report, 5), nil, "5 approved SMS_REPORT accepts 5 with 青禾药房;"},
		{"signature in review", "his", fill("【青禾口腔】"+report, 5), nil, "5 signature 青禾口腔 false;"},
		{"texts with an unapproved signature are not accepted", "his", append(fill(report, 5), fill("【青禾口腔】"+report, 2)...), nil,
			"5 approved SMS_REPORT accepts 5; 2 signature 青禾口腔 false;"},
		{"unknown signature", "his", fill(report+"【别家医院】", 5), nil, "5 signature 别家医院 false;"},
		{"unknown signature of a draft", "his", fill("【别家医院】"+visitText, 20), nil, "20 no_template draft 【别家医院】" + visit + ";"},
		{"a label is no signature", "his", fill("【急诊科】床位{place}呼叫。", 5), []string{"V passed （急诊科）床位${n}呼叫。"},
			"5 approved V accepts 5 [{n [alnum any]}] for [all];"},
		{"no signature", "bare", fill(report, 5), nil, "5 no_signature;"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r, err := Find(parsePolicy(t), tt.account, []catalog.Status{cloudAccount("first", tt.cloud...)}, tt.texts, nil)
			if got := describe(r); err != nil || got != tt.want {
				t.Errorf("error %v, groups:\n got %s\nwant %s", err, got, tt.want)
			}
		})
	}
}

func TestGroupsUnderOtherPolicies(t *testing.T) {
	const broad, prescription = "V passed ${a}，您的${b}已出，请到自助机打印。", "{name}，您的处方已出，请到自助机打印。"
	closeLists := func(p *configs.Policy) { p.Accounts[2].Templates = []string{"SMS_CODE"} }
	for _, tt := range []struct {
		name, account, text, cloud string
		change                     func(*configs.Policy)
		want                       string
	}{
		{"no account has both templates", "his", prescription, broad, closeLists, "2 approved V accepts 2 [{a [name any]} {b [any]}];"},
		{"only this account has both", "his", prescription, broad, func(p *configs.Policy) {
			closeLists(p)
			p.Accounts[0].Templates = []string{"SMS_REPORT"}
		}, "2 approved V accepts 2 [{a [name any]} {b [any]}] SMS_REPORT>V;"},
		{"a fallback template with words", "lax", "通知：{name}请挪车。", "V passed 通知：${a}请挪车。", func(p *configs.Policy) {
			closeLists(p)
			p.Templates[1].Text = "通知：${content}"
		}, "2 approved V accepts 2 fallback 2 [{a [name any]}];"},
		{"a code in an allowed template", "his", "【青禾体检】验证码{code}，您的检验报告已出，请到自助机打印。", broad,
			func(p *configs.Policy) { p.Accounts[0].Templates = nil }, "2 signature 青禾体检 true;"},
		{"a signature that only the policy lists", "his", "【青禾急诊】您的验证码是{code}，请勿泄露。", broad,
			func(p *configs.Policy) { p.Signatures = append(p.Signatures, "青禾急诊") }, "2 signature 青禾急诊 true;"},
		{"traditional characters", "his", "劉偉，您的处方已出，请到自助机打印。", broad, func(p *configs.Policy) { p.RefuseTraditional = true },
			`2 bad_character V (a = "字": holds traditional Chinese characters, which the API rejects in variables);`},
	} {
		doc := parsePolicy(t)
		tt.change(doc)
		if r, err := Find(doc, tt.account, []catalog.Status{cloudAccount("first", tt.cloud)}, fill(tt.text, 2), nil); err != nil || describe(r) != tt.want {
			t.Errorf("%s: error %v, groups:\n got %s\nwant %s", tt.name, err, describe(r), tt.want)
		}
	}
}

func TestACorrectedTemplateIsFoundByItsName(t *testing.T) {
	const draft, kinds = "20 no_template draft 【青禾医院】" + visit, " [{name [name any]} {time [time any]}] for [all];"
	for entry, want := range map[string]string{
		"V pending 预约成功：${time}，就诊人${name}。": draft + " pending V;",
		"V passed 预约成功：${time}，就诊人${name}。":  "20 approved V accepts 20 as " + visit + kinds,
		"V passed 预约成功：${time}，就诊人${a}。": "20 approved V accepts 20 as ${a}您好，您已成功预约${time}心内科门诊，请提前取号。" +
			" [{a [name any]} {time [time any]}] for [all];",
		"V passed 预约成功：${a}，就诊人${b}。":                 draft + " passed V;",
		"V passed 预约成功：${a}。":                         draft + " passed V;",
		"V passed 预约成功：${name}，时间${time}，地点${place}。": draft + " passed V;",

		// These templates match the texts.
		"V passed " + visit: "20 approved V accepts 20" + kinds,
		"V passed ${name}您好，您已成功预约${time}门诊，请提前取号。":        "20 approved V accepts 20 or unchanged as " + visit + kinds,
		"V passed ${name}您好，您已成功预约${what}门诊，请提前取号。":        "20 approved V accepts 20 [{name [name any]} {what [any]}] for [all];",
		"V passed ${name}心内科门诊，请提前取号。":                     "20 approved V accepts 20 [{name [any]}] for [all];",
		"V passed ${name}您好，您已${how}预约${time}心内科门诊，请提前取号。": "20 approved V accepts 20 [{name [name any]} {how [any]} {time [time any]}] for [all];",
	} {
		c := cloudAccount("first", entry)
		c.Templates[0].Name = drafts.TemplateName(visit)
		if r, err := Find(parsePolicy(t), "his", []catalog.Status{c}, fill(visitText, 20), nil); err != nil || describe(r) != want {
			t.Errorf("%s: error %v, groups:\n got %s\nwant %s", entry, err, describe(r), want)
		}
	}
}

func TestASecondFilingShowsItsReview(t *testing.T) {
	c := cloudAccount("first", "V passed 预约成功：${a}，就诊人${b}。", "W pending 预约成功：${time}，就诊人${name}。")
	c.Templates[0].Name, c.Templates[1].Name = drafts.TemplateName(visit), drafts.TemplateName(visit)
	if r, err := Find(parsePolicy(t), "his", []catalog.Status{c}, fill(visitText, 20), nil); err != nil || !strings.HasSuffix(describe(r), "pending W;") {
		t.Errorf("error %v, groups %s; want W in review", err, describe(r))
	}
}

func TestAnEmojiBesideAVariableCanBeLeftOut(t *testing.T) {
	c := cloudAccount("first", "V passed "+visit)
	c.Templates[0].Name = drafts.TemplateName("🎉" + visit)
	const want = "20 approved V accepts 20 as 🎉" + visit + " [{name [name any]} {time [time any]}] for [all];"
	if r, err := Find(parsePolicy(t), "his", []catalog.Status{c}, fill("🎉"+visitText, 20), nil); err != nil || describe(r) != want {
		t.Errorf("error %v, groups:\n got %s\nwant %s", err, describe(r), want)
	}
}

func TestOnlyTheCloudAccountsOfTheRoutesCount(t *testing.T) {
	lacking := cloudAccount("first")
	lacking.Lacking.Templates = map[string]provider.AuditState{"SMS_CODE": provider.AuditWithdrawn, "SMS_REPORT": provider.AuditAbsent}
	tencent := cloudAccount("first", "T passed "+visit)
	tencent.Kind = configs.KindTencent
	catalogs := []catalog.Status{lacking, tencent, cloudAccount("second", "V passed "+visit)}
	texts := append(fill(visitText, 20), "您的验证码是1234，请勿泄露。", "王伟，您的检验报告已出，请到自助机打印。")
	for account, want := range map[string]string{
		"his": "20 no_template draft 【青禾医院】" + visit + "; 1 withdrawn SMS_CODE; 1 withdrawn SMS_REPORT;",
		"all": "2 match; 20 approved V accepts 20 fallback 20 [{name [name any]} {time [time any]}];",
	} {
		if r, err := Find(parsePolicy(t), account, catalogs, texts, nil); err != nil || describe(r) != want {
			t.Errorf("%s: error %v, groups:\n got %s\nwant %s", account, err, describe(r), want)
		}
	}
}

func TestExamplesShowOnlyTheWording(t *testing.T) {
	catalogs := []catalog.Status{cloudAccount("first", "V passed Dear ${name}, your code from us is ${code}.")}
	for wording, want := range map[string]string{
		"【青禾医院】" + visitText: "【青禾医院】**您好，您已成功预约****心内科门诊，请提前取号。",
		"【别家医院】{name}，您的检验报告已出，请到自助机打印。":              "【别家医院】**，您的检验报告已出，请到自助机打印。",
		"Dear Tom Ford, your code from us is {code}.": "Dear *** ****, your code from us is ******.",
	} {
		if r, err := Find(parsePolicy(t), "his", catalogs, fill(wording, 20), nil); err != nil || r.Groups[0].Example != want {
			t.Errorf("error %v, example %q; want %q", err, r.Groups[0].Example, want)
		}
	}
}

func TestGroupsAreLimited(t *testing.T) {
	var texts []string
	doc := parsePolicy(t)
	for i := range maxGroups + 5 {
		texts = append(texts, fmt.Sprintf("【医院%d】您的验证码是1234，请勿泄露。", i))
		doc.Signatures = append(doc.Signatures, fmt.Sprint("医院", i))
	}
	if r, err := Find(doc, "his", nil, texts, nil); err != nil || len(r.Groups) != maxGroups || r.Unlisted != 5 {
		t.Errorf("error %v, %d groups and %d other texts; want %d and 5", err, len(r.Groups), r.Unlisted, maxGroups)
	}
}
