package template

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
)

func mustSet(t testing.TB, templates []Template, options ...SetOption) *Set {
	t.Helper()
	s, err := New(templates, []string{"测试"}, options...)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestOverlaps(t *testing.T) {
	digits := func(lo, hi int) map[string]VarRule { return map[string]VarRule{"v": {Kind: Digits, Min: lo, Max: hi}} }
	free := map[string]VarRule{"v": {Kind: Free}}
	tests := []struct {
		name string
		a, b Template
		// If a text matches both templates, Match chooses the winner. The field is empty if no
		// text matches both.
		winner         string
		hidden, byCode bool
	}{
		{"nothing in common", Template{"A", "甲${v}", nil}, Template{"B", "乙${v}", nil}, "", false, false},
		{"same prefix", Template{"A", "甲${v}丙", nil}, Template{"B", "甲${v}丁", nil}, "", false, false},
		{"one template matches every text", Template{"A", "${v}", free}, Template{"B", "您的验证码是${v}。", nil}, "B", false, false},
		{"different kinds that share digits", Template{"A", "码${v}", digits(1, 6)}, Template{"B", "码${v}",
			map[string]VarRule{"v": {Kind: Time, Min: 1, Max: 1}}}, "A", false, true},
		{"disjoint lengths", Template{"A", "码${v}", digits(1, 3)}, Template{"B", "码${v}", digits(4, 6)}, "", false, false},
		{"same text, different TemplateCode", Template{"B", "码${v}", nil}, Template{"A", "码${x}", nil}, "A", true, true},
		{"the template that accepts more values has the lower TemplateCode", Template{"A", "码${v}", nil}, Template{"B", "码${v}", digits(4, 6)}, "A", true, true},
		{"the template that accepts more values has the higher TemplateCode", Template{"B", "码${v}", nil}, Template{"A", "码${v}", digits(4, 6)}, "A", false, true},
		{"the fixed text of one template is a valid value of the other", Template{"A", "码1234", nil}, Template{"B", "码${v}", digits(4, 4)}, "A", false, false},
		{"only the winner allows URLs", Template{"A", "见${v}", free}, Template{"B", "见${v}", map[string]VarRule{"v": {Max: 1000}}}, "A", true, true},
		{"only the loser allows URLs", Template{"B", "见${v}", free}, Template{"A", "见${v}", map[string]VarRule{"v": {Max: 1000}}}, "A", false, true},
		{"one template has more fixed text", Template{"A", "尊敬的${v}先生，您好", nil}, Template{"B", "尊敬的${v}，您好", nil}, "A", false, false},
		{"different text between the variables", Template{"A", "甲${v}，乙${w}丁", nil}, Template{"B", "甲${v}，丙${w}丁", nil}, "", false, false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := mustSet(t, []Template{tt.a, tt.b})
			list, undecided := s.Overlaps(nil)
			if undecided != 0 || len(list) > 1 || (len(list) == 1) != (tt.winner != "") {
				t.Fatalf("Overlaps = %+v, %d; want the winner %q and no omitted pairs", list, undecided, tt.winner)
			}
			if tt.winner == "" {
				return
			}
			o := list[0]
			if o.Winner != tt.winner || o.Hidden != tt.hidden || o.ByCode != tt.byCode {
				t.Errorf("overlap = %+v, want Winner %s, Hidden %v, ByCode %v", o, tt.winner, tt.hidden, tt.byCode)
			}
			m, err := s.Match(o.Text, Options{Sign: "测试"})
			if err != nil || m.Code != o.Winner {
				t.Errorf("Match(%q) = %+v, %v; want the template in Overlap.Winner", o.Text, m, err)
			}
			sub, err := s.Subset([]string{o.Loser}, nil)
			if err != nil {
				t.Fatal(err)
			}
			if m, err := s.Match(o.Text, Options{Sign: "测试", Allowed: sub}); err != nil || m.Code != o.Loser {
				t.Errorf("without template %s: Match(%q) = %+v, %v; want the template in Overlap.Loser", o.Winner, o.Text, m, err)
			}
		})
	}
}

// Two templates overlap if some text matches both. TestOverlapsOfRandomTemplates verifies the
// result of Overlaps by matching many random texts.
func TestOverlapsOfRandomTemplates(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 7))
	texts := randomTexts(rng, 3000)
	hidden, overlapping := 0, 0
	for range 1000 {
		s := mustSet(t, []Template{randomTemplate(rng, "A"), randomTemplate(rng, "B")})
		list, _ := s.Overlaps(nil)
		onlyLoser, both := "", ""
		for _, text := range texts {
			switch a, b := s.matches(s.templates[0].pattern, text), s.matches(s.templates[1].pattern, text); {
			case a && b:
				both = text
			case len(list) > 0 && (a && list[0].Loser == "A" || b && list[0].Loser == "B"):
				onlyLoser = text
			}
		}
		switch {
		case len(list) > 0 && !(s.matches(s.templates[0].pattern, list[0].Text) && s.matches(s.templates[1].pattern, list[0].Text)):
			t.Errorf("sample text %q does not match both template %q and template %q", list[0].Text, s.templates[0].Text, s.templates[1].Text)
		case len(list) == 0 && both != "" && !strings.Contains(both, "-") && // Overlaps does not try values that contain punctuation.
			slices.Equal(s.templates[0].pattern.literals, s.templates[1].pattern.literals) && len(s.templates[0].names) == 1:
			t.Errorf("%q and %q: no overlap was reported, but %q matches both", s.templates[0].Text, s.templates[1].Text, both)
		case len(list) > 0 && list[0].Hidden && onlyLoser != "":
			t.Errorf("%q and %q: template %s is reported as hidden, but it is the only match for %q", s.templates[0].Text, s.templates[1].Text, list[0].Loser, onlyLoser)
		}
		overlapping += len(list)
		if len(list) > 0 && list[0].Hidden {
			hidden++
		}
	}
	if overlapping < 50 || hidden < 10 || overlapping == 1000 {
		t.Errorf("overlapping pairs = %d, hidden pairs = %d; want 50 to 999 and at least 10", overlapping, hidden)
	}
}

func randomTemplate(rng *rand.Rand, code string) Template {
	var b strings.Builder
	vars := map[string]VarRule{}
	for i := range 1 + rng.IntN(2) {
		b.WriteString(strings.Repeat("x", rng.IntN(5)/4) + strings.Repeat("1", rng.IntN(5)/4) + "c")
		name := fmt.Sprintf("v%d", i)
		least := 1 + rng.IntN(2)
		vars[name] = VarRule{Kind: []Kind{Digits, Alnum, Any, Name, Number}[rng.IntN(5)], Min: least, Max: least + rng.IntN(3)}
		b.WriteString("${" + name + "}")
	}
	b.WriteString(strings.Repeat("1", rng.IntN(5)/4))
	return Template{Code: code, Text: b.String(), Vars: vars}
}

func randomTexts(rng *rand.Rand, n int) []string {
	list := make([]string, n)
	for i := range list {
		var b strings.Builder
		for range 2 + rng.IntN(7) {
			b.WriteByte("xc1c1-c "[rng.IntN(8)])
		}
		list[i] = strings.TrimSpace(b.String())
	}
	return list
}

// Overlaps reports only the pairs of templates that pass the caller's filter function.
func TestOverlapsAppliesTheFilter(t *testing.T) {
	s := mustSet(t, []Template{{"A", "${v}", nil}, {"B", "码${v}", nil}, {"C", "码${w}", nil}})
	list, _ := s.Overlaps(func(a, b string) bool { return a == "A" || b == "A" })
	if len(list) != 2 || list[0].Loser != "A" || list[1].Loser != "A" {
		t.Errorf("Overlaps = %+v, want two pairs with the loser A", list)
	}
}

// Overlaps must not compare every pair in a large set. Here 2,001 templates have the same
// prefix and suffix, but only two of them overlap. No other pair may be compared.
func TestOverlapsOfMany(t *testing.T) {
	list := []Template{{Code: "X", Text: "尊敬的${name}先生，您的第0042号订单${order}已发货，请查收。"}}
	for i := range 2000 {
		list = append(list, Template{Code: fmt.Sprintf("SMS_%04d", i), Text: fmt.Sprintf("尊敬的${name}，您的第%04d号订单${order}已发货，请查收。", i)})
	}
	pairs := 0
	got, _ := mustSet(t, list).Overlaps(func(a, b string) bool {
		if pairs++; pairs > 1 {
			t.Fatalf("templates %s and %s were compared unnecessarily", a, b)
		}
		return true
	})
	if len(got) != 1 || got[0].Winner != "X" || got[0].Loser != "SMS_0042" {
		t.Errorf("Overlaps = %+v, want one pair with winner X and loser SMS_0042", got)
	}
}

// The list of overlaps has a size limit. Every pair is either listed or counted as omitted.
func TestOverlapsOfEqualTemplates(t *testing.T) {
	const n = 1000
	var list []Template
	for i := range n {
		list = append(list, Template{Code: fmt.Sprintf("%03d", i), Text: "码${v}"})
	}
	s := mustSet(t, list)
	if got, omitted := s.Overlaps(nil); len(got) > overlapBudget || len(got)+omitted != n*(n-1)/2 {
		t.Errorf("listed pairs = %d, omitted pairs = %d; want at most overlapBudget listed, and all others omitted", len(got), omitted)
	}
	got, omitted := s.Overlaps(func(a, b string) bool { return a == "998" && b == "999" })
	if want := []Overlap{{"998", "999", "码7", true, true}}; !slices.Equal(got, want) || omitted != 0 {
		t.Errorf("Overlaps of one pair = %+v, %d; want %+v, 0", got, omitted, want)
	}
}

// Templates A and B differ only in the type of their variable. A uses Free, and B uses one of
// Alibaba Cloud's types (attributes). Every text that matches B also matches A, and A wins the
// tie. So Overlaps must report B as Hidden.
func TestOverlapsOfAttributes(t *testing.T) {
	for name, rule := range attributes {
		s := mustSet(t, []Template{{"A", "码${v}", map[string]VarRule{"v": {Kind: Free}}}, {"B", "码${v}", map[string]VarRule{"v": rule}}})
		if got, _ := s.Overlaps(nil); len(got) != 1 || !got[0].Hidden {
			t.Errorf("%s: Overlaps = %+v, want one pair with Hidden set", name, got)
		}
	}
}

func TestNeighboursAndLengths(t *testing.T) {
	s := mustSet(t, []Template{{"A", "余额${a}${b}元", map[string]VarRule{"a": {Kind: Alnum, Min: 2, Max: 2}, "b": {Kind: Number, Max: 10}}},
		{"B", "x${a}-${b}", nil}})
	if n := s.Neighbours(); len(n) != 1 || n[0] != (Neighbours{"A", "a", "b"}) {
		t.Errorf("Neighbours = %+v, want variables a and b of template A", n)
	}
	if least, most, ok := s.Lengths("A"); least != 6 || most != 15 || !ok {
		t.Errorf("Lengths = %d, %d, %v; want 6, 15, true", least, most, ok)
	}
	if _, _, ok := s.Lengths("C"); ok {
		t.Error("Lengths succeeded for an unknown template")
	}
	if Signature("测试") != 4 {
		t.Error("Signature does not count the brackets")
	}
}
