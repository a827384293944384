package coverage

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"smppbridge/cmd/internal/adminapi"
	"smppbridge/cmd/internal/onboard/check"
	"smppbridge/cmd/smppbridged/internal/policychange"
	"smppbridge/configs"
)

const meter = "户号${id}的燃气表当前状态为${n}，请及时到营业网点处理。"

func meterText(value string) string {
	return strings.NewReplacer("${id}", "{code}", "${n}", value).Replace(meter)
}

// fileAndAdd does what the page says for the first draft, and returns the next report.
func (s *site) fileAndAdd(t *testing.T, texts []string) Report {
	t.Helper()
	d, code := s.find(t, texts).Groups[0].Draft, fmt.Sprint("V", len(s.Templates))
	approve(code, d.Class, d.Text)(s)
	namedAfter(d.Text)(s)
	r := s.find(t, texts)
	g := r.Groups[0]
	if g.Offer == nil {
		t.Fatalf("after the audit of %s: %s; want an offer", d.Text, describe(r))
	}
	choice := adminapi.TemplateChoice{Template: code, ClientText: g.Offer.ClientText, Kinds: requestFor(r.Groups[:1]).Templates[0].Kinds}
	s.Templates = append(s.Templates, policychange.TemplateFor(&s.cloud.Templates[len(s.cloud.Templates)-1], choice))
	s.his.Templates = append(s.his.Templates, code)
	return s.find(t, texts)
}

func TestOneRefusedValueGetsADraftThatSendsIt(t *testing.T) {
	for _, tt := range []struct{ kind, value, draft, arrives string }{
		{kind: "decimal", value: "-12.50", draft: "${text}"},
		{kind: "alnum", value: "A-17", draft: "${text}"},
		{kind: "time", value: "待定", draft: "${text}"},
		{kind: "name", value: "李四(2床)", draft: "${text}"},
		{kind: "pick_up_code", value: "123456789", draft: "${text}"},
		{kind: "digits", value: "li@example.com", draft: "${text}"},
		{kind: "any", value: "", draft: ""},
		{kind: "any", value: "【紧急】", draft: "（${text}）", arrives: "（紧急）"},
		{kind: "any", value: "⚠️漏气", draft: "…${text}", arrives: "…漏气"},
		{kind: "any", value: "欠费 pay.example.com", draft: "${text} pay.example.com"},
		{kind: "any", value: "example.com 附件lisi.pdf", draft: "example.com ${text}"},
		{kind: "any", value: "见https://example.com/b/x7Yz", draft: "${text}https://example.com/b/${link}"},
	} {
		s, texts := newSite(t, adopt("notice", meter, tt.kind)), fill(meterText(tt.value), 1)
		r := s.find(t, texts)
		if r.Counts[Waiting] != 1 || r.Groups[0].Draft.Text != strings.Replace(meter, "${n}", tt.draft, 1) {
			t.Errorf("%+v: got %s", tt, describe(r))
			continue
		}
		for _, v := range r.Groups[0].Draft.Variables {
			if isLink := strings.HasPrefix(v.Name, "link"); isLink != (v.Attribute != "others") {
				t.Errorf("%+v: ${%s} has the attribute %s", tt, v.Name, v.Attribute)
			}
		}
		r = s.fileAndAdd(t, texts)
		j, _ := newJudge(s.Policy, "his", nil)
		v := j.decide(texts[0])
		if got, want := Fill(v.approved, v.params), fill(meterText(cmp.Or(tt.arrives, tt.value)), 1)[0]; got != want || r.Counts[Sent] != 1 {
			t.Errorf("%+v: the phone gets %q, want %q; groups: %s", tt, got, want, describe(r))
		}
	}
}

func TestManyRefusedValuesGetOneDraft(t *testing.T) {
	for _, value := range []string{"-{amount}", "【{name}家漏气】", "🔔{amount}", "{name}家漏气🔔", "见example.com/{place}", ""} {
		s, texts := newSite(t, adopt("notice", meter, "decimal")), fill(meterText(value), 12)
		if r := s.find(t, texts); len(r.Groups) != 1 || r.Groups[0].Draft == nil || check.Draft(r.Groups[0].Draft).HasError() {
			t.Errorf("%s: got %s, want one draft", value, describe(r))
		} else if r = s.fileAndAdd(t, texts); r.Counts[Sent] != len(texts) {
			t.Errorf("%s: got %s, want all texts sent", value, describe(r))
		}
	}
}

func TestValuesThatNoVariantCarries(t *testing.T) {
	for _, value := range []string{strings.Repeat("满", 36), "10.0.0.1", "example.com/x7Yz90AbC", "example.com?u=1", "example.com/x7已欠费",
		"☑阳性☐阴性", "备份❌", "➖5℃", "血糖⬆", "主库🔴", "🚫通行", "⚠️❌备份", "⚠️", "⚠️甲⚠️乙", "验证码482913", "欠费回T退订"} {
		if r := newSite(t, adopt("notice", meter, "digits")).find(t, fill(meterText(value), 1)); r.Groups[0].Draft != nil {
			t.Errorf("%s: got %s, want no draft", value, describe(r))
		}
	}
}

func TestAVariantAddsNoAdjacentVariables(t *testing.T) {
	clause := strings.Repeat("阀门关闭", 6)
	for _, value := range []string{clause + "，" + clause, "【紧急】漏气", "张家🔔漏气", "见example.com/b/x7Yz，已欠费"} {
		if r := newSite(t, adopt("notice", meter, "any")).find(t, fill(meterText(value), 1)); r.Groups[0].Draft != nil {
			t.Errorf("%s: got %s, want no draft", value, describe(r))
		}
	}
	// The provider has approved this pair.
	s := newSite(t, adopt("notice", "您的燃气表当前状态为${id}：${n}，请及时到营业网点处理。", "digits"))
	if r := s.find(t, []string{"您的燃气表当前状态为17：欠费，请及时到营业网点处理。"}); r.Groups[0].Draft == nil {
		t.Errorf("got %s, want a draft", describe(r))
	}
}

func TestAVariantNeverHasTheTextOfATemplate(t *testing.T) {
	s := newSite(t, adopt("notice", meter, "digits"))
	s.fileAndAdd(t, fill(meterText("🔔漏气"), 1))
	if r := s.find(t, fill(meterText("🚨漏水"), 1)); !strings.Contains(describe(r), "…${text2}") {
		t.Errorf("got %s; want another variable, because filing finds a template by its text", describe(r))
	}
}

func TestAVariantKeepsClassAndSignature(t *testing.T) {
	s := newSite(t, adopt("promotion", "体检套餐本周只需${n}元，拒收请回复R", "digits"))
	r := s.find(t, []string{"【青禾体检】体检套餐本周只需9.9元，拒收请回复R"})
	if d := r.Groups[0].Draft; d == nil || d.Class != "promotion" || d.Signature != "青禾体检" {
		t.Errorf("draft = %+v, want a promotion of 青禾体检", d)
	}
}

func TestVariantsAreLimited(t *testing.T) {
	var texts []string
	for _, host := range strings.Fields("a.com bb.cn cat.net door.org east.top fox.vip fox.vip") {
		texts = append(texts, fill(meterText(host), 1)...)
	}
	if r := newSite(t, adopt("notice", meter, "any")).find(t, texts); r.Counts[Waiting] != 6 || r.Counts[Impossible] != 1 {
		t.Errorf("got %s; want drafts for the five most frequent domains", describe(r))
	}
}

func TestAVariantNarrowsNoOtherVariable(t *testing.T) {
	s := newSite(t, adopt("notice", "您的快递${id}已到驿站，运费${fee}元，您的账户余额${n}元，请凭短信领取。", "decimal"))
	rules := s.Templates[len(s.Templates)-1].Vars
	rules["id"], rules["fee"] = configs.VarRule{Kind: "alnum"}, configs.VarRule{Kind: "decimal"}
	d := s.find(t, []string{"您的快递SF12345678已到驿站，运费12.00元，您的账户余额-3.00元，请凭短信领取。"}).Groups[0].Draft
	if got, want := fmt.Sprint(check.Application(d).Attributes), "map[fee:money id:others text:others]"; got != want {
		t.Errorf("attributes = %s, want %s", got, want)
	}
}

func TestNoVariantDisplacesATemplateWithSettings(t *testing.T) {
	for key, set := range map[string]func(*configs.Template){
		"shorten":     func(p *configs.Template) { p.Vars["id"] = configs.VarRule{Kind: "any", Shorten: true} },
		"class":       func(p *configs.Template) { p.Class = "promotion" },
		"phone_limit": func(p *configs.Template) { p.PhoneLimit = new(false) },
		"tencent":     func(p *configs.Template) { p.Tencent.ID = "1001" },
		"aliyun_intl": func(p *configs.Template) { p.AliyunIntl.ID = "SMS_1001" },
	} {
		s := newSite(t, adopt("notice", meter, "digits"))
		set(&s.Templates[len(s.Templates)-1])
		for value, wantDraft := range map[string]bool{"-1": true, "【紧急】": false} {
			if r := s.find(t, fill(meterText(value), 1)); (r.Groups[0].Draft != nil) != wantDraft {
				t.Errorf("%s, %s: got %s, want a draft = %v", key, value, describe(r), wantDraft)
			}
		}
	}
}

func TestAVariantWarnsOfALinkThatItMakesFixedText(t *testing.T) {
	for value, want := range map[string]bool{"example.com/u/lisi/ab12": true, "【紧急】": false} {
		d := newSite(t, adopt("notice", meter, "any")).find(t, fill(meterText(value), 1)).Groups[0].Draft
		if got := fmt.Sprint(check.Draft(d)); strings.Contains(got, "one customer") != want {
			t.Errorf("%s: findings = %s, want a warning = %v", value, got, want)
		}
	}
}
