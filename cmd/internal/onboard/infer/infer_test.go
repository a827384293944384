package infer

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// inferForms generates 600 texts from the given patterns and infers drafts (proposed templates)
// from the texts. In a pattern, # stands for a random digit, and <a|b> stands for either a or
// b.
func inferForms(t *testing.T, forms ...string) *Result {
	t.Helper()
	random, choice, c := rand.New(rand.NewPCG(1, 2)), regexp.MustCompile(`<.*?>`), newCorpus(t)
	for i := range 600 {
		form := strings.ReplaceAll(forms[i%len(forms)], "#", "<1|2|3|4|5|6|7|8|9>")
		c.Add(choice.ReplaceAllStringFunc(form, func(s string) string {
			options := strings.Split(s[1:len(s)-1], "|")
			return options[random.IntN(len(options))]
		}))
	}
	return mustInfer(t, c)
}

func TestWordings(t *testing.T) {
	const refund = "将在近期退回原来的付款账户，请注意查收。"
	type list = []string
	for _, tt := range []struct {
		name        string
		forms, want list
	}{
		{"optional words", list{"您的<|签约>验证码是######，请勿转发。"},
			list{"otp 您的签约验证码是${code}，请勿转发。", "otp 您的验证码是${code}，请勿转发。"}},
		{"words between variables", list{"您的饭卡#月#日<充值|消费>##元。"},
			list{"notice 您的饭卡${time}充值${amount}元。", "notice 您的饭卡${time}消费${amount}元。"}},
		{"words around a variable", list{"您的校园饭卡于#月#日在<食堂|超市|浴池|书屋|泳馆>支付##元。", "您的校园饭卡于#月#日向<张|王|李|赵><伟|芳|明>转出##元。",
			"您的校园饭卡于#月#日领取<助学金|补贴|退款|红包|稿费>共##元。"},
			list{"notice 您的校园饭卡于${time}向${name}转出${amount}元。", "notice 您的校园饭卡于${time}在${text}支付${amount}元。",
				"notice 您的校园饭卡于${time}领取${text}共${amount}元。"}},
		{"two words that change together", list{"您的宿舍上周用电##度，请节约。", "您的宿舍上周用水##吨，请节约。"},
			list{"notice 您的宿舍上周用水${number}吨，请节约。", "notice 您的宿舍上周用电${number}度，请节约。"}},
		{"dependent clauses", list{"您的孩子已在#点上车，请您放心。", "您的孩子已在#点下车，请您接送。"},
			list{"notice 您的孩子已在${time}上车，请您放心。", "notice 您的孩子已在${time}下车，请您接送。"}},
		{"a date is a variable even if it never changes", list{"您在3月8日借的雨伞####请在24小时内归还。"},
			list{"notice 您在${time}借的雨伞${number}请在24小时内归还。"}},
		{"code with a second variable", list{"验证码【######】，<5|10>分钟内有效。"},
			list{"otp 验证码（${code}），10分钟内有效。", "otp 验证码（${code}），5分钟内有效。"}},
		{"opt-out notice", list{"会员您好，鲜花今天#折。【青禾】退订回T"}, list{"promotion 会员您好，鲜花今天${number}折。拒收请回复R"}},
		{"the sender's own opt-out words", list{"新书满##元包邮，欢迎选购 <回复BK退订|BK退订|退订TD>", "您预订的房间###已成功退订。"},
			list{"notice 您预订的房间${number}已成功退订。", "promotion 新书满${amount}元包邮，欢迎选购 拒收请回复R"}},
		{"opt-out notice before a link", list{"新书满##元包邮，回T退订 t.cn/a"}, list{"promotion 新书满${amount}元包邮 t.cn/a 拒收请回复R"}},
		{"other words for a code", list{"<短信密码|动态口令为>######", "Your Quillbox code is ####."},
			list{"otp Your Quillbox code is ${code}.", "otp 动态口令为${code}", "otp 短信密码${code}"}},
		{"code with an amount", list{"付款验证码<|：>######，金额##.##元，请勿泄露。如有疑问，请致电95000。"},
			list{"otp 付款验证码${code}，请勿泄露。", "otp 付款验证码：${code}，请勿泄露。"}},
		{"code with a customer's card", list{"尾号7306的卡正在付款，验证码######。"}, list{"otp 验证码${code}。"}},
		{"code that the class otp cannot take", list{"登录验证码########。"}, list{"notice 登录验证码${code}。"}},
		{"short wordings are split", list{"<您的|本次|东门>取件码<是|为>####"}, list{"notice 东门取件码为${code}", "notice 东门取件码是${code}",
			"notice 您的取件码为${code}", "notice 您的取件码是${code}", "notice 本次取件码为${code}", "notice 本次取件码是${code}"}},
		{"catch-all", list{"提醒：" + strings.Repeat("<春|夏|秋|冬|风|雨|雷|电>", 9) + "#"}, nil},
		{"a customer's values", list{"账户139****4821已付款##元", "您好，您的上网密码为：kqz_wx", "尊敬的张伟先生，伞##已归还", "Card ending 7306 paid $##", "已从36521838转出##元，详询95000"},
			list{"notice Card ending ${number} paid $${amount}", "notice 尊敬的${name}先生，伞${number}已归还", "notice 已从${number}转出${amount}元，详询95000",
				"notice 您好，您的上网密码为：${text}", "notice 账户${text}已付款${amount}元"}},
		{"whole words", list{"您的<工商|招商>银行卡已支出##元。", "您的雨伞已从<杭|苏|广>州仓库寄出，共#把。"},
			list{"notice 您的${text}银行卡已支出${amount}元。", "notice 您的雨伞已从${text}仓库寄出，共${number}把。"}},
		{"optional negation", list{"您借用的<礼堂|球场|车位|泳池|琴房><|没有>获得批准，编号####。"},
			list{"notice 您借用的${text}没有获得批准，编号${number}。", "notice 您借用的${text}获得批准，编号${number}。"}},
		{"negation after a number", list{"您的工单####<未|已>通过验收。"}, list{"notice 您的工单${number}已通过验收。", "notice 您的工单${number}未通过验收。"}},
		{"negation inside one name", list{"您的行李已运抵<江苏无锡|广东深圳|四川成都|云南大理|河北保定>，请领取。"}, list{"notice 您的行李已运抵${text}，请领取。"}},
		{"ending of a name", list{"您的行李已到<杭州东|苏州|北京南|武汉|长沙>站，请领取。"}, list{"notice 您的行李已到${address}，请领取。"}},
		{"frequent value", list{"您预订的<" + strings.Repeat("双层草莓奶油蛋糕|", 20) + "面包|饼干|月饼|泡芙>已做好。"}, list{"notice 您预订的${text}已做好。"}},
		{"punctuation", list{"雨伞####已归还<，|，|,>谢谢使用<。|。|。|| >"}, list{"notice 雨伞${number}已归还，谢谢使用。"}},
		{"damaged texts", append(slices.Repeat(list{"您的雨伞####已归还，押金##元" + refund}, 40),
			"您的雨伞已归还，押金##元"+refund, "您的雨伞####已归还，押金##元"+strings.TrimSuffix(refund, "查收。")),
			list{"notice 您的雨伞${number}已归还，押金${amount}元" + refund}},
		{"English", list{"Dear <Ann|Bob Lee|Mr. Chan|José|Eve O'Neil>, you paid $<1,|25,|>###.## at <Tea House|Metro|Big Red Bus|Aldo|Pier 9> on <Jan|March> #, 2027."},
			list{"notice Dear ${name}, you paid $${amount} at ${text} on ${time}."}},
		{"line breaks", list{"值班提醒\n工位：A##\n时间：1#:3#"}, list{"notice 值班提醒\n工位：${number}\n时间：${time}"}},
		{"unusable texts", list{"您的雨伞${id}已归还，押金##元。", "\xff\xfe", "", "。", "【青禾】", strings.Repeat("长", 2000)}, nil},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var got list
			for _, d := range inferForms(t, tt.forms...).Drafts {
				got = append(got, d.Class+" "+d.Text)
			}
			if slices.Sort(got); !slices.Equal(got, tt.want) {
				t.Errorf("drafts = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestAttributes(t *testing.T) {
	for form, want := range map[string]string{
		"验证码######": "numberCaptcha digits", "验证码<A|B>###": "characterWithNumber2 alnum",
		"共##.##元": "money number", "共#,###.##元": "others number", "于#月#日": "time time",
		"编号########": "other_number2 alnum", "编号2026-#####": "others any", "运单SF##########": "tracking_number tracking_number",
		"取件码#-#-####": "pick_up_code pick_up_code", "取件码##-#-####": "others any", "请找138########": "phone_number2 phone_number2",
		"请找<张|王|李><伟|芳|小明>": "others any", "请找*<伟|芳|明>": "others any", "车辆<京|沪>A#####": "license_plate_number any",
		"邮箱a###@example.com": "email_address email_address", "见https://example.com/a/x###": "link_param alnum", "来自10.0.#.#": "others free",
	} {
		var got []string
		for _, d := range inferForms(t, "您的业务已经办好，"+form+"，谢谢。").Drafts {
			for _, v := range d.Variables {
				got = append(got, v.Attribute+" "+v.Kind)
			}
		}
		if !slices.Equal(got, []string{want}) {
			t.Errorf("%s: attributes and kinds = %q, want %q", form, got, want)
		}
	}
}

func TestCutSignature(t *testing.T) {
	for text, want := range map[string]string{
		"【青禾】到了": "青禾|到了", "到了。[青禾] ": "青禾|到了。", "【青禾】到了【青禾】。": "青禾|到了",
		"【青禾】商户【茶馆】": "青禾|商户【茶馆】", "验证码【123456】": "|验证码【123456】", "在【茶馆】等": "|在【茶馆】等",
		"【售后进度】到了【青禾】": "青禾|【售后进度】到了", "【双十一】到了。【茶馆】": "茶馆|【双十一】到了。", "【温馨提示】到了": "|【温馨提示】到了",
		"【周末读书】到了【书店】": "书店|【周末读书】到了", "【书店】到了。【周末读书】": "书店|到了。【周末读书】", "到了[回T退订]": "|到了[回T退订]",
	} {
		if signature, body := mustSigning(t, []string{text, "你好【书店】"}).cut(text); signature+"|"+body != want {
			t.Errorf("cut(%q) = %q, %q; want %q", text, signature, body, want)
		}
	}
	if signature, _ := mustSigning(t, []string{"【读书会】到了。【书店】", "【读书会】到了。", "好【书店】"}).cut("【读书会】到了。"); signature == "读书会" {
		t.Error("a label is a signature in the text that has no other")
	}
}

// Each wording occurs three times. That is enough for a draft, but never for a trial draft if one
// of the three texts is held out.
func TestHeldOutTextsMakeNoDraft(t *testing.T) {
	c := newCorpus(t)
	for i := range 3 {
		c.Add(fmt.Sprintf("您的雨伞%d已归还。", i))
		c.Add(fmt.Sprintf("Your parcel %d has arrived", i))
		for j := range 2 {
			c.Add(fmt.Sprintf("会议将在%d楼开始，请准时参加，谢谢。", 2*i+j))
		}
	}
	r, err := c.Infer(Options{HoldOut: true})
	if err != nil || r.Matched != 12 || r.HeldOut != 12 || r.HeldOutMatched != 6 {
		t.Errorf("result = %+v, %v; want all 12 texts matched, and 6 of 12 held-out texts", r, err)
	}
}

func TestDoubtfulDraftsHaveANote(t *testing.T) {
	for form, want := range map[string]string{
		"Your PIN is ####": "may give a one-time code",
		"您的学习小组本周题目为" + strings.Repeat("<春|夏|秋|冬|风|雨|雷|电>", 14) + "。": "more words in its variables",
	} {
		if list := inferForms(t, form).Drafts; len(list) != 1 || !strings.Contains(fmt.Sprint(list[0].Notes), want) {
			t.Errorf("%s: want one draft with the note %q, got %d drafts", form, want, len(list))
		}
	}
}

func TestHotlinesOfAVariable(t *testing.T) {
	for values, want := range map[string]string{"<95588|400-820-8820|13800138000>": "[400-820-8820 95588]", "010-6####123": "[]"} {
		if got := fmt.Sprint(inferForms(t, "您的业务已经办好，请致电"+values+"。").Drafts[0].Variables[0].Hotlines); got != want {
			t.Errorf("%s: hotlines = %s, want %s", values, got, want)
		}
	}
}

func TestSampleIsBoundedAndEven(t *testing.T) {
	if testing.Short() {
		t.Skip("runs with LONG=1")
	}
	for _, tt := range []struct{ texts, size int }{{2 * maxSampleTexts, 1}, {40_000, 900}} {
		c := newCorpus(t)
		for i := range tt.texts {
			c.Add(fmt.Sprint(2*i/tt.texts) + strings.Repeat("x", tt.size))
		}
		n, late := len(c.sample), frequencies(c.sample)["1"+strings.Repeat("x", tt.size)]
		if n > maxSampleTexts || n*tt.size > maxSampleBytes || late < n*45/100 || late > n*55/100 {
			t.Errorf("%+v: the sample has %d texts, and %d come from the second half of the input; want a size within the limits and about 50%% from each half", tt, n, late)
		}
	}
}

func TestWriteErrorIsReported(t *testing.T) {
	c := newCorpus(t)
	c.Close()
	c.Add("text")
	if _, err := c.Infer(Options{}); err == nil {
		t.Error("Infer returned no error, although the temporary file is closed")
	}
}
