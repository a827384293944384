package template

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"
	"testing"
)

func TestMostSpecificWins(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "ALL", Text: "${content}", Vars: map[string]VarRule{"content": {Kind: Free}}},
		{Code: "B", Text: "订单${a}已发货"},
		{Code: "C", Text: "订单${a}已${b}货"},
		{Code: "D", Text: "订单${a}已${b}货${c}。"},
		{Code: "A", Text: "${x}单${a}已发货"},
		{Code: "E", Text: "订单${z}已发货"},
		{Code: "F", Text: "订单1已发货"},
	})
	for text, want := range map[string]string{
		// B and E both have 5 fixed characters. B wins because its template code sorts first.
		"订单2已发货":   "B",
		"订单1已发货":   "F", // F has the most fixed characters.
		"订单1已收货":   "C",
		"订单1已收货了。": "D",
		"下单1已发货":   "A",
		"什么都可以":    "ALL",
		"【速通银行】什么": "ALL",
		"订单已发货":    "ALL", // In B, ${a} would be empty.
	} {
		m, err := set.Match(text, Options{Sign: "阿里云"})
		if err != nil || m.Code != want || set.templates[m.Index].Code != want {
			t.Errorf("Match(%q) = %s, %v; want %s", text, m.Code, err, want)
		}
	}
}

// If two templates have the same amount of fixed text, Match chooses the template with fewer
// variables.
func TestFewerVariables(t *testing.T) {
	set := mustNew(t, []Template{{Code: "A", Text: "甲${a}乙${b}丙"}, {Code: "B", Text: "甲${a}乙丙"}})
	if got := describe(set.Match("甲1乙2乙丙", Options{Sign: "阿里云"})); got != `阿里云 B {"a":"1乙2"}` {
		t.Errorf("Match = %s, want template B", got)
	}
}

// The separator between two variables can occur several times, like "-" in "x-y-12". If
// splitting at the first occurrence gives an invalid value, Match tries the later occurrences.
func TestBacktrack(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "KIND", Text: "甲${a}-${b}", Vars: map[string]VarRule{"b": {Kind: Digits}}},
		{Code: "LENGTH", Text: "乙${a}-${b}-${c}。", Vars: map[string]VarRule{"a": {Min: 3}, "b": {Max: 2}}},
		{Code: "REPEAT", Text: "丙${a}一一${b}一${c}", Vars: map[string]VarRule{"b": {Min: 2}, "c": {Kind: Digits}}},
		{Code: "EMOJI", Text: "丁${a}，${b}", Vars: map[string]VarRule{"a": {Kind: Free}}},
		{Code: "URL", Text: "戊${a}，${b}", Vars: map[string]VarRule{"a": {Kind: Free}}},
	})
	for text, want := range map[string]string{
		"甲x-y-12":     `阿里云 KIND {"a":"x-y","b":"12"}`,
		"甲x-y-z":      `variable_refused: template KIND, variable b`,
		"乙1-2-3-4-5。": `阿里云 LENGTH {"a":"1-2","b":"3","c":"4-5"}`,
		"丙一一一一一一一1":   `阿里云 REPEAT {"a":"一","b":"一一一","c":"1"}`,
		"丙xx一一一y一1":   `阿里云 REPEAT {"a":"xx","b":"一y","c":"1"}`,
		"丙一一":         `no_template`,
		"乙1-2。":       `no_template`,
		"丁一，★，二":      `阿里云 EMOJI {"a":"一，★","b":"二"}`,
		"丁一，二，★":      `bad_character: template EMOJI, variable b`,
		// After finding a forbidden URL in ${b}, Match does not try another split.
		"戊一，a.com，二":   `bad_character: template URL, variable b`,
		"戊a.com，二":     `阿里云 URL {"a":"a.com","b":"二"}`,
		"戊一，10:30 1.5": `阿里云 URL {"a":"一","b":"10:30 1.5"}`,
	} {
		if got := describe(set.Match(text, Options{Sign: "阿里云"})); got != want {
			t.Errorf("Match(%q)\n got %s\nwant %s", text, got, want)
		}
	}
}

// The text contains thousands of separators, so it can be split into values in very many ways.
// The test would never finish if Match tried every split.
func TestManySeparators(t *testing.T) {
	for _, k := range []int{2, 8, maxVariables} {
		template, text := separators(k, 6000)
		set := mustNew(t, []Template{template})
		want := fmt.Sprintf("variable_refused: template SMS_1, variable v%d", k-1)
		if got := describe(set.Match(text, Options{Sign: "阿里云"})); got != want {
			t.Errorf("%d variables, invalid text: Match = %s, want %s", k, got, want)
		}
		short := strings.Repeat("一，", 400) + "123，"
		m, err := set.Match(short, Options{Sign: "阿里云"})
		var values map[string]string
		if err != nil || json.Unmarshal([]byte(m.Params), &values) != nil {
			t.Fatalf("%d variables, valid text: Match = %+v, %v; want a match with valid JSON", k, m, err)
		}
		if back := substitute(template.Text, values); back != short {
			t.Errorf("%d variables: the values do not reproduce the text", k)
		}
	}
}

func TestParams(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "TWO", Text: "${b}，${a}", Vars: map[string]VarRule{"a": {Kind: Digits}, "b": {Kind: Free}}},
		{Code: "ANY", Text: "${a}完"},
		{Code: "NONE", Text: "无"},
	})
	tests := []struct {
		name, code string
		values     map[string]string
		want       string
	}{
		{"keys in template order", "TWO", map[string]string{"a": "1", "b": "x"}, `{"b":"x","a":"1"}`},
		{"escaping", "TWO", map[string]string{"a": "1", "b": "\"\\\n\r\t\x00\x1f/<>&\u2028é😀"}, `{"b":"\"\\\n\r\t\u0000\u001f/<>&` + "\u2028é😀" + `","a":"1"}`},
		{"no variables", "NONE", nil, `{}`},
		{"unknown template", "SMS_9", nil, "unknown_template"},
		{"missing", "TWO", map[string]string{"a": "1"}, "missing_variable: template TWO, variable b"},
		{"too many", "TWO", map[string]string{"a": "1", "b": "2", "secret": "3"}, "unknown_variable: template TWO"},
		{"kind", "TWO", map[string]string{"a": "x", "b": "2"}, "variable_refused: template TWO, variable a"},
		{"length", "ANY", map[string]string{"a": strings.Repeat("长", 36)}, "variable_refused: template ANY, variable a"},
		{"emoji", "ANY", map[string]string{"a": "😀"}, "bad_character: template ANY, variable a"},
		{"URL", "ANY", map[string]string{"a": "a.com"}, "bad_character: template ANY, variable a"},
		{"not UTF-8", "TWO", map[string]string{"a": "1", "b": "\xff"}, "variable_refused: template TWO, variable b"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			got, err := set.Params(tt.code, tt.values)
			if miss := (*NoMatch)(nil); errors.As(err, &miss) {
				got = miss.Error()
			}
			if got != tt.want {
				t.Fatalf("Params(%s, %q)\n got %s\nwant %s", tt.code, tt.values, got, tt.want)
			}
			var back map[string]string
			if err == nil && (json.Unmarshal([]byte(got), &back) != nil || fmt.Sprint(back) != fmt.Sprint(tt.values)) {
				t.Errorf("decoded Params = %q, want the original values", back)
			}
		})
	}
}

func TestFill(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "ALL", Text: "${content}", Vars: map[string]VarRule{"content": {Kind: Free}}},
		{Code: "TWO", Text: "${a}，${b}"},
	})
	for code, want := range map[string]string{
		"ALL":  `速通银行 ALL {"content":"随便\"说\""}`,
		"TWO":  "unknown_template: template TWO",
		"NONE": "unknown_template: template NONE",
	} {
		if got := describe(set.Fill(code, "【速通银行】随便\"说\"", Options{})); got != want {
			t.Errorf("Fill(%s) = %s, want %s", code, got, want)
		}
	}
	if got := describe(set.Fill("ALL", "【别家】x", Options{})); got != "unknown_signature" {
		t.Errorf("Fill = %s, want unknown_signature", got)
	}
}

func TestSubset(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "A", Text: "您好${a}"}, {Code: "B", Text: "您好${b}"}, {Code: "C", Text: "${c}"}, {Code: "D", Text: "您好${d}。"},
	})
	subset := func(codes, signs []string) *Subset {
		t.Helper()
		sub, err := set.Subset(codes, signs)
		if err != nil {
			t.Fatal(err)
		}
		return sub
	}
	tests := []struct {
		name string
		sub  *Subset
		text string
		want string
	}{
		{"nil subset allows all", nil, "您好1。", `阿里云 D {"d":"1"}`},
		{"nil slices allow all", subset(nil, nil), "您好1。", `阿里云 D {"d":"1"}`},
		{"most specific template not allowed", subset([]string{"C", "B", "A"}, nil), "您好1。", `阿里云 A {"a":"1。"}`},
		{"second of two equal templates", subset([]string{"B", "C"}, nil), "您好1", `阿里云 B {"b":"1"}`},
		{"only the least specific template allowed", subset([]string{"C"}, nil), "您好1", `阿里云 C {"c":"您好1"}`},
		{"none", subset([]string{}, nil), "您好1", `no_template`},
		{"a template outside the subset matches", subset([]string{"D"}, nil), "您1", `no_template`},
		{"signature", subset(nil, []string{"速通银行"}), "您好1【速通银行】", `速通银行 A {"a":"1"}`},
		{"signature not allowed", subset(nil, []string{"速通银行"}), "【阿里云】您好1", `signature_not_allowed`},
		{"default signature not allowed", subset(nil, []string{}), "您好1", `signature_not_allowed`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			if got := describe(set.Match(tt.text, Options{Sign: "阿里云", Allowed: tt.sub})); got != tt.want {
				t.Errorf("Match(%q) = %s, want %s", tt.text, got, tt.want)
			}
		})
	}
}

func TestSubsetNames(t *testing.T) {
	set := mustNew(t, []Template{{Code: "A", Text: "您好${a}"}, {Code: "B", Text: "您好${b}"}})
	subset := func(codes, signs []string) *Subset {
		t.Helper()
		sub, err := set.Subset(codes, signs)
		if err != nil {
			t.Fatal(err)
		}
		return sub
	}
	if _, err := set.Subset([]string{"X", "A", "Y"}, []string{"z"}); err == nil ||
		err.Error() != "unknown template \"X\"\nunknown template \"Y\"\nunknown signature \"z\"" {
		t.Errorf("Subset with unknown names: error = %v, want a list of all three names", err)
	}
	sub := subset([]string{"B"}, []string{"阿里云"})
	if !sub.HasTemplate("B") || sub.HasTemplate("A") || sub.HasTemplate("X") || !sub.HasSignature("阿里云") || sub.HasSignature("速通银行") || sub.HasSignature("x") {
		t.Error("HasTemplate or HasSignature is wrong")
	}
	if all := subset(nil, nil); !all.HasTemplate("A") || all.HasTemplate("X") || !all.HasSignature("速通银行") {
		t.Error("HasTemplate or HasSignature is wrong for the full subset")
	}
	if _, err := mustNew(t, nil).Match("x", Options{Allowed: sub}); !errors.Is(err, ErrForeignSubset) {
		t.Errorf("Match returned %v for a subset of another Set, want ErrForeignSubset", err)
	}
	if miss := describe(set.Match("您好1", Options{})); miss != "no_signature" {
		t.Errorf("Match without a signature = %s, want no_signature", miss)
	}
	if miss := describe(set.Match("您好1", Options{Sign: "别家"})); miss != "unknown_signature" {
		t.Errorf("Match returned %s for an unknown default signature, want unknown_signature", miss)
	}
}

// Errors are logged, so they must not reveal the SMS text.
func TestErrorsHoldNothingOfTheText(t *testing.T) {
	set := mustNew(t, []Template{{Code: "A", Text: "码${code}。", Vars: map[string]VarRule{"code": {Kind: Digits, Min: 4, Max: 6}}}})
	for _, text := range []string{"码secret。", "secret", "【secret】码1。", "码secret😀。", "【阿里云】secret"} {
		if _, err := set.Match(text, Options{Sign: "阿里云"}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("Match(%q) = %v, want an error that does not reveal the text", text, err)
		}
	}
	for name, value := range map[string]string{"code": "secret", "secret": "1"} {
		if _, err := set.Params("A", map[string]string{name: value}); err == nil || strings.Contains(err.Error(), "secret") {
			t.Errorf("Params(%s) = %v, want an error that does not reveal the input", name, err)
		}
	}
}

// Match must find the right template in a large set of similar ones, even when called
// concurrently.
func TestLargeSets(t *testing.T) {
	sets := map[string][]Template{"various": variedTemplates(3000), "permuted": permutations(5)}
	for name, format := range map[string]string{
		"prefix": "%s的${a}您好，${b}。", "suffix": "您好${a}，${b}，请%s。", "middle": "您好${a}，%s的订单${b}。", "only a middle literal": "${a}%s${b}",
	} {
		sets[name] = similarTemplates(3000, format)
	}
	for name, templates := range sets {
		t.Run(name, func(t *testing.T) {
			set := mustNew(t, templates)
			var group sync.WaitGroup
			for part := range 4 {
				group.Go(func() {
					for i := part; i < len(templates); i += 4 {
						checkOwnText(t, set, templates[i], rand.New(rand.NewPCG(uint64(i), 0)))
					}
				})
			}
			group.Wait()
		})
	}
}

// checkOwnText fills in a template and passes the text to Match. Match must find the same
// template, or a template with at least as much fixed text.
func checkOwnText(t *testing.T, set *Set, own Template, r *rand.Rand) {
	values := map[string]string{}
	names, _ := set.Variables(own.Code)
	for _, name := range names {
		values[name] = fmt.Sprint(1000 + r.IntN(9000))
	}
	text := substitute(own.Text, values)
	m, err := set.Match(text, Options{Sign: "阿里云"})
	if err != nil {
		t.Errorf("Match(%q): %v", text, err)
		return
	}
	found, _ := set.Lookup(m.Code)
	if m.Code != own.Code && literalChars(found) < literalChars(own) {
		t.Errorf("Match(%q) = %s %q, less specific than %s %q", text, m.Code, found.Text, own.Code, own.Text)
	}
	if _, err := set.Match(text+"\u3001", Options{Sign: "阿里云"}); err == nil && literalChars(own) == len([]rune(own.Text)) {
		t.Errorf("Match(%q plus one character) succeeded, want an error", text)
	}
}

// poolKeeps reports whether a sync.Pool keeps its items. Under the race detector, a pool drops
// items at random.
func poolKeeps() bool {
	var pool sync.Pool
	for range 100 {
		if pool.Put(new(int)); pool.Get() == nil {
			return false
		}
	}
	return true
}

func TestMatchAllocates(t *testing.T) {
	templates := variedTemplates(1000)
	set := mustNew(t, templates)
	hits, misses := texts(templates)
	if n := testing.AllocsPerRun(100, func() { _, _ = set.Match(hits[1], Options{}) }); n > 1 {
		t.Errorf("a successful match makes %v allocations, want at most 1 (the parameters)", n)
	}
	if n := testing.AllocsPerRun(100, func() { _, _ = set.Match(misses[1], Options{}) }); n > 2 && poolKeeps() {
		t.Errorf("a failed match makes %v allocations, want at most 2 (the normalized text and the error)", n)
	}
}

func FuzzTrim(f *testing.F) {
	for _, s := range []string{"", " ", "　", "a", "【x】 ", " 。", "　。　", "\u0085\u00a0x\u2003", "é ", "x\u1680", "\u2028一\u2029", "ab\u205f", "一。\u202f", "\xe4 ", "\xe4\xb8 "} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		s = strings.ToValidUTF8(s, "\ufffd")
		if got, want := trim(s), strings.TrimSpace(s); got != want {
			t.Errorf("trim(%q) = %q, want %q", s, got, want)
		}
	})
}

// Templates A, B and C all match, in that order of priority. The subset excludes A, so Match
// must choose B. Although C is a copy of A, it must not inherit A's priority.
func TestSubsetKeepsThePriorityOfEqualTemplates(t *testing.T) {
	templates := []Template{{Code: "A", Text: "您${x}好"}, {Code: "B", Text: "您好${x}"}, {Code: "C", Text: "您${x}好"}}
	// Add enough templates to make the Set use a trie. The trie search finds B before A and C.
	for i := range maxLeafPatterns {
		templates = append(templates, Template{Code: fmt.Sprintf("Z%d", i), Text: fmt.Sprintf("%d${x}", i)})
	}
	set := mustNew(t, templates)
	sub, err := set.Subset([]string{"B", "C"}, nil)
	if err != nil {
		t.Fatal(err)
	}
	if got := describe(set.Match("您好好", Options{Sign: "阿里云", Allowed: sub})); got != `阿里云 B {"x":"好"}` {
		t.Errorf("Match = %s, want template B", got)
	}
}

// A brand that templates have as text keeps matching after it has become a signature.
func TestSignatureAsTextAfterAMiss(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "FRONT", Text: "（青禾）验证码${a}。"}, {Code: "BACK", Text: "请到${a}就诊（青禾）"},
		{Code: "BOTH", Text: "（青禾）欢迎${a}光临（远山）"}, {Code: "ANY_BRAND", Text: "（${brand}）报告${a}已出"},
		{Code: "LABELLED", Text: "（青禾）订单${a}已发货"}, {Code: "OWN", Text: "订单${a}已发货"},
		{Code: "SHORT", Text: "验证码${a}。", Vars: map[string]VarRule{"a": {Digits, 4, 4}}},
		{Code: "NO_WORDS", Text: "（${level}）${content}"}, {Code: "STOP", Text: "（${level}）${content}。"},
		{Code: "NOTICE", Text: "（${level}）${content}，拒收请回复R"},
	}, "阿里云", "青禾", "远山")
	for _, tt := range []struct {
		text  string
		signs []string // nil for all
		want  string
	}{
		{"【青禾】验证码471150。", nil, `阿里云 FRONT {"a":"471150"}`},
		{"请到二楼就诊【青禾】", nil, `阿里云 BACK {"a":"二楼"}`},
		{"【青禾】验证码471150。【远山】", nil, `远山 FRONT {"a":"471150"}`},
		{"【青禾】欢迎王伟光临【远山】", nil, `阿里云 BOTH {"a":"王伟"}`},
		{"【远山】报告A1已出", nil, `阿里云 ANY_BRAND {"brand":"远山","a":"A1"}`},
		// A match with the signature wins, even against a more specific template.
		{"【青禾】订单A1已发货", nil, `青禾 OWN {"a":"A1"}`},
		{"【远山】验证码471150。", nil, "variable_refused: template SHORT, variable a"},
		// Punctuation and an opt-out notice are no fixed words.
		{"【青禾】磁盘已满", nil, "no_template"},
		{"【青禾】磁盘已满。", nil, "no_template"},
		{"【青禾】磁盘已满，拒收请回复R", nil, "no_template"},
		{"【青禾】验证码471150。", []string{"阿里云"}, "signature_not_allowed"},
		{"【青禾】请到二楼就诊", []string{"青禾"}, "no_template"},
		{"【青禾】报告A1已出", []string{"青禾"}, "no_template"},
	} {
		allowed, err := set.Subset(nil, tt.signs)
		if err != nil {
			t.Fatal(err)
		}
		opts := Options{Sign: "阿里云", Allowed: allowed}
		if got := describe(set.Match(tt.text, opts)); got != tt.want {
			t.Errorf("Match(%q) with the signatures %q = %s, want %s", tt.text, tt.signs, got, tt.want)
		}
		if e := set.Explain(tt.text, opts, 0); e.Match != nil && e.SignName != e.Match.SignName {
			t.Errorf("Explain(%q) shows the signature %s, want %s", tt.text, e.SignName, e.Match.SignName)
		}
	}
}

func TestRefusalTellsAnEmptyValue(t *testing.T) {
	set := mustNew(t, []Template{
		{Code: "A", Text: "包裹已到${place}，取件码${pick}。"},
		{Code: "B", Text: "会议室${floor}${room}已预订。", Vars: map[string]VarRule{"floor": {Kind: Digits, Min: 2, Max: 2}}},
	})
	long := strings.Repeat("甲", 80)
	for text, want := range map[string]NoMatch{
		"包裹已到，取件码A1。":             {Reason: VariableRefused, Code: "A", Variable: "place", Empty: true},
		"包裹已到东门，取件码。":             {Reason: VariableRefused, Code: "A", Variable: "pick", Empty: true},
		"包裹已到,取件码A1":              {Reason: VariableRefused, Code: "A", Variable: "place", Empty: true},
		"包裹已到" + long + "，取件码A1。": {Reason: VariableRefused, Code: "A", Variable: "place"},
		"会议室12" + long + "已预订。":   {Reason: VariableRefused, Code: "B", Variable: "floor"},
	} {
		_, err := set.Match(text, Options{Sign: "阿里云"})
		if got, ok := errors.AsType[*NoMatch](err); !ok || *got != want {
			t.Errorf("Match(%q) = %#v, want %#v", text, err, want)
		}
	}
	for value, want := range map[string]bool{"": true, long: false} {
		_, err := set.Params("A", map[string]string{"place": value, "pick": "A1"})
		if got, ok := errors.AsType[*NoMatch](err); !ok || got.Empty != want {
			t.Errorf("Params(%q) = %#v, want Empty = %t", value, err, want)
		}
	}
}
