package policy

import (
	"strings"
	"testing"

	"smppbridge/configs"
)

// An opt-out keyword matches in any letter case, in full-width characters, and with punctuation
// around it. It does not match inside a sentence.
func TestOptOutWords(t *testing.T) {
	o := newOptOutRule(&configs.OptOut{Words: []string{"R", "TD", "退订"}, In: []string{"Start"}, Classes: []string{"promotion"}})
	for text, want := range map[string][2]bool{
		"R": {true, true}, "r": {true, true}, " r。\n": {true, true}, "Ｒ": {true, true}, "ｔｄ": {true, true}, "“退订”！": {true, true},
		"START": {false, true}, "start.": {false, true},
		"": {}, "RR": {}, "R R": {}, "我不要退订": {}, "T": {}, "。": {}, strings.Repeat(" ", 300) + "R": {},
	} {
		if out, says := o.Match(text); out != want[0] || says != want[1] {
			t.Errorf("Match(%q) = %v, %v; want %v", text, out, says, want)
		}
	}
	off := newOptOutRule(&configs.OptOut{Enabled: new(false), Words: []string{"R"}, Classes: []string{"promotion"}})
	if _, says := off.Match("R"); says || off.classes["promotion"] {
		t.Error("the rule matches a keyword or blocks a class, although opt-outs are disabled")
	}
}

func TestOnlyEqualOptOutSectionsShareARule(t *testing.T) {
	sections := []configs.OptOut{
		{}, {Enabled: new(false)}, {Exact: true}, {Words: []string{"a", "b"}}, {Words: []string{"a b"}},
		{In: []string{"a b"}}, {Classes: []string{"a b"}},
	}
	rules := optOutRules{}
	for i := range 2 * len(sections) {
		rules.compile(&sections[i/2])
	}
	if len(rules) != len(sections) {
		t.Errorf("compiled rules = %d, want %d", len(rules), len(sections))
	}
}
