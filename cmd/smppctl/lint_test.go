package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"smppbridge/cmd/smppctl/internal/templatecmd"
)

// writeLargePolicy writes a policy with two templates for each account. In the template texts,
// "#" stands for the account's index.
func writeLargePolicy(t testing.TB, accounts int, texts [2]string, restricted bool) string {
	t.Helper()
	const hash = "$argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A"
	b := []byte("signatures: [速通银行]\nroutes: [{name: r}]\naccounts:\n")
	for i := range accounts {
		b = fmt.Appendf(b, "  - system_id: a%d\n    password_hash: %s\n", i, hash)
		if restricted {
			b = fmt.Appendf(b, "    templates: [SMS_%d, SMS_%d]\n", 2*i, 2*i+1)
		}
	}
	b = append(b, "templates:\n"...)
	for i := range 2 * accounts {
		b = fmt.Appendf(b, "  - {code: SMS_%d, class: notice, text: %q}\n", i, strings.ReplaceAll(texts[i%2], "#", fmt.Sprint(i/2)))
	}
	path := filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(path, b, 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestLintOfManyAccounts(t *testing.T) {
	for restricted, want := range map[bool]string{true: "never sent for a29: SMS_58", false: "a8, a9 and 20 more: SMS_58"} {
		path := writeLargePolicy(t, 30, [2]string{"商户#的订单${a}", "商户#的订单${b}"}, restricted)
		out, err := runCommand(t, "", "template", "lint", "--policy", path)
		if !errors.Is(err, templatecmd.ErrLint) || !strings.Contains(out, want) || !strings.Contains(out, " 30 warnings") {
			t.Errorf("the output must contain 30 warnings and %q; error = %v, output:\n%s", want, err, out)
		}
	}
}

func TestLintMarksACodeThatIsANotice(t *testing.T) {
	path := writeLargePolicy(t, 1, [2]string{"您的确认码是${a}，请勿泄露。", "您的取件码是${a}，请及时领取。"}, true)
	if out, _ := runCommand(t, "", "template", "lint", "--policy", path); strings.Count(out, "gives a one-time code") != 1 {
		t.Errorf("want one warning of a one-time code; output:\n%s", out)
	}
}

// BenchmarkLint checks a policy with 10,000 accounts and 20,000 templates.
func BenchmarkLint(b *testing.B) {
	const order = "尊敬的${name}，您在商户#的订单${order}已发货，请查收。"
	for name, texts := range map[string][2]string{
		"distinct":  {order, "${name}您好，商户#已退款${amount}"},
		"equal":     {"您的订单${a}已发货。", "您的订单${b}已发货。"},
		"catch-all": {order, "${content}"},
	} {
		for _, restricted := range []bool{true, false} {
			b.Run(fmt.Sprintf("%s/restricted=%v", name, restricted), func(b *testing.B) {
				path := writeLargePolicy(b, 10_000, texts, restricted)
				for b.Loop() {
					root := newRoot()
					root.SetOut(new(strings.Builder))
					root.SetArgs([]string{"template", "lint", "--policy", path})
					if err := root.Execute(); err != nil && !errors.Is(err, templatecmd.ErrLint) {
						b.Fatal(err)
					}
				}
			})
		}
	}
}

func TestLintAllowsOneTextForBothSides(t *testing.T) {
	path := writeLargePolicy(t, 1, [2]string{"您的订单${a}已发货。", "您的订单${a}已发货。"}, true)
	doc, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	abroad := strings.Replace(string(doc), "SMS_1, class: notice", "SMS_1, class: international", 1)
	if err := os.WriteFile(path, []byte(abroad), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := runCommand(t, "", "template", "lint", "--policy", path); err != nil || strings.Contains(out, "never sent") {
		t.Errorf("want no warning; error = %v, output:\n%s", err, out)
	}
}
