package coverage

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/feature/catalog"
	"smppbridge/bridge/template"
	"smppbridge/configs"
)

// A contrast is two wordings that differ in a label, a result or a negation.
type contrast struct {
	wordings, words [2]string
	counts          [2]int
	mayWarn         bool // one label is too rare to be told from a signature
}

func newContrast(random *rand.Rand) contrast {
	pick := func(options ...string) string { return options[random.IntN(len(options))] }
	invent := func(characters string) string {
		return pick(strings.Split(characters, "")...) + pick(strings.Split(characters, "")...)
	}
	c := contrast{words: [2]string{invent("红黄升启满"), invent("蓝绿降停空")}, counts: [2]int{15 + random.IntN(20), 15 + random.IntN(20)}}
	body := pick("您登记的{thing}已完成检查，单号{code}", "第{code}号工单的{thing}有新的进展", "值班室提醒您留意{thing}的情况，编号{code}")
	word := pick("【%s】", "[%s]", "［%s］")
	var form string
	switch pick("label", "result", "negation") {
	case "label":
		form = pick(word+body, word+" "+body+"。", body+"。"+word)
		c.mayWarn = random.IntN(4) == 0
	case "result":
		form = body + pick("，结论：", "，结论: ", "，评级为", "，状态是") + word + pick("", "。")
	case "negation":
		c.words = [2]string{pick("没有", "没", "未", "尚未", "不", "并非", "非", "无法", "未能"), pick("", "已", "已经")}
		form = "您登记的{thing}%s" + pick("通过检查", "获得许可", "在保修期内") + "，单号{code}。"
	}
	if c.mayWarn {
		c.counts[1] = 2
	}
	form = pick(form, form, "【青禾医院】"+form, form+"【青禾体检】")
	for i, word := range c.words {
		c.wordings[i] = fmt.Sprintf(form, word)
	}
	return c
}

func (c contrast) texts() (texts []string) {
	things := []string{"电梯", "锅炉", "冷藏柜", "发电机", "水泵", "空调", "监护仪"}
	for side, wording := range c.wordings {
		for i, text := range fill(wording, c.counts[side]) {
			texts = append(texts, strings.Replace(text, "{thing}", things[i%len(things)], 1))
		}
	}
	return texts
}

// adoptAll adds every draft, and makes every offered replacement. It also returns the names that the
// page warns of.
func adoptAll(t *testing.T, doc *configs.Policy, r Report) (set *template.Set, warned []string) {
	t.Helper()
	var templates []template.Template
	signatures := slices.Clone(doc.Signatures)
	replaced := map[string]string{}
	for i, g := range r.Groups {
		if g.Signature.MayNeedReplacement() {
			replaced[g.Signature.Name] = signatures[0]
			if g.Signature.MayBeLabel() {
				warned = append(warned, g.Signature.Name)
			}
		}
		if g.Draft != nil {
			adopted, err := g.Draft.Template(fmt.Sprint(i))
			if err != nil {
				t.Fatal(err)
			}
			templates = append(templates, adopted)
		}
	}
	set, err := template.New(templates, signatures, template.FormerSignatures(replaced))
	if err != nil {
		t.Fatal(err)
	}
	return set, warned
}

func TestOppositeTextsStayDifferent(t *testing.T) {
	doc := parsePolicy(t)
	for seed := range uint64(100) {
		c := newContrast(rand.New(rand.NewPCG(seed, 1)))
		r, err := Find(doc, "his", []catalog.Status{cloudAccount("first")}, c.texts(), nil)
		if err != nil {
			t.Fatal(err)
		}
		set, warned := adoptAll(t, doc, r)
		shortening := set.Shortening(func(_, variable string) bool { return strings.HasPrefix(variable, "text") })
		for _, thing := range []string{"消毒柜", strings.Repeat("大型", 20) + "消毒柜"} {
			var received [2]string
			for side, wording := range c.wordings {
				text := strings.Replace(fill(wording, 1)[0], "{thing}", thing, 1)
				match, err := shortening.Match(text, template.Options{Sign: "青禾医院"})
				isExcused := c.mayWarn && (err != nil || slices.Contains(warned, c.words[side]))
				if isExcused {
					continue
				}
				sent, _ := set.Lookup(match.Code)
				received[side] = Fill(sent.Text, match.Params)
				if err != nil || !strings.Contains(received[side], c.words[side]) {
					t.Errorf("seed %d: %s arrives as %q (%v); report: %s", seed, text, received[side], err, describe(r))
				}
			}
			if received[0] != "" && received[0] == received[1] {
				t.Errorf("seed %d: both of %q arrive as %s", seed, c.wordings, received[0])
			}
		}
	}
}

func TestLabelsSurviveOtherTemplates(t *testing.T) {
	texts := slices.Concat(fill("[加号]患者"+visitText, 20), fill("[普通]患者"+visitText, 20))
	for _, approved := range []string{"患者" + visit, "(普通)患者" + visit} {
		r, err := Find(parsePolicy(t), "his", []catalog.Status{cloudAccount("first", "SMS_1 passed "+approved)}, texts, nil)
		if err != nil || !strings.Contains(describe(r), "draft 【青禾医院】(") {
			t.Errorf("beside %s: report = %s, %v; want a draft with the label", approved, describe(r), err)
		}
	}
}
