package policy

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"smppbridge/bridge/template"
	"smppbridge/configs"
)

// compileKind compiles a policy with one template. The template has one variable, of the given
// kind.
func compileKind(t *testing.T, kind string) (*template.Set, error) {
	t.Helper()
	doc, err := configs.ParsePolicy("policy", fmt.Appendf(nil, `
signatures: [速通]
accounts:
  - system_id: a
    password_hash: $argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A
templates: [{code: SMS_1, text: "内容：${v}，请查收", class: notice, vars: {v: {kind: %s}}}]
routes: [{name: r}]`, kind))
	if err != nil {
		t.Fatal(err)
	}
	p := &Policy{Templates: map[string]*Template{}}
	err = p.addTemplates(doc)
	return p.templateSet, err
}

func TestAttributesBringTheirCharactersAndLengths(t *testing.T) {
	chars := func(n int) string { return strings.Repeat("字", n) }
	for _, tt := range []struct{ kind, takes, refuses string }{
		{"numberCaptcha", "1234 123456", "123 1234567 12a4"},
		{"numberCaptcha, min: 5, max: 5", "12345", "1234 123456"},
		{"characterWithNumber2", "aB12", "aB1 aB12345"},
		{"verifyTime", "5 15", "120"},
		{"money", "12.50 1,234 -3", "12元"},
		{"decimal", "0 12.50 1,234.50 12,345,678 .5", "12,50 0,123 1.234,50 1234,567 1.2.3 -3 +3 -.5"},
		{"phone_number2", "95588 400-820-8820 +8613800138000", "110 1-2-3 +85221234567 12345678901234"},
		{"other_number2", "DD2026", "2026-00123"},
		{"tracking_number", "12345678 SF1234567890123", "1234567 1234567A"},
		{"pick_up_code", "8-2-3006 1_23", "12-3-4056 A123"},
		{"link_param", "aB345678", "aB3456789"},
		{"email_address", "li_na@example.com li***@example.com", "a@b.cn example.com lina_example"},
		{"unit_name", "速通（上海）公司", "ABC公司 " + chars(21)},
		{"user_nick", chars(20), chars(21)},
		{"address", "3号楼A座 " + chars(30), chars(31)},
		{"license_plate_number", "京A12B45", chars(11)},
		{"others", chars(35), chars(36)},
		{"name", "买买提·吐尔逊 O'Brien", "张3"},
	} {
		set, err := compileKind(t, tt.kind)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range strings.Fields(tt.takes + " " + tt.refuses) {
			_, exact := set.Match("【速通】内容："+v+"，请查收", template.Options{})
			_, tolerant := set.Match("【速通】内容:"+v+",请查收。", template.Options{})
			_, named := set.Params("SMS_1", map[string]string{"v": v})
			want := slices.Contains(strings.Fields(tt.takes), v)
			if (exact == nil) != want || (tolerant == nil) != want || (named == nil) != want {
				t.Errorf("kind %s, value %q: exact match error = %v, tolerant match error = %v, Params error = %v; want accepted = %v", tt.kind, v, exact, tolerant, named, want)
			}
		}
	}
}

func TestLengthsBeyondAnAttributeAreAFault(t *testing.T) {
	for _, lengths := range []string{"max: 8", "min: 2", "min: 7", "max: 3"} {
		if _, err := compileKind(t, "numberCaptcha, "+lengths); err == nil || !strings.Contains(err.Error(), "4 to 6") {
			t.Errorf("%s: err = %v, want an error that names the lengths 4 to 6", lengths, err)
		}
	}
}
