package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLintComparesCounterparts(t *testing.T) {
	const policy = `
signatures: [速通银行]
routes: [{name: qq, kind: tencent, tencent: {app_id: 14}}]
accounts: [{system_id: a, password_hash: "$argon2id$v=19$m=19456,t=2,p=1$TUmwdKYoly25RRHpGqe0wA$cXHxpbfW2HEob3kXQPqQs3XahwkVpoKcE9uC4GHkM3A"}]
templates: [{code: SMS_1, text: "pay ${sum} to ${name}", %s}]
`
	const catalog = `{"accounts": [{"account": "default", "kind": "tencent", "templates": [
 {"code": "1", "state": "passed", "text": "pay {1} to {2}"}, {"code": "2", "state": "pending"},
 {"code": "3", "state": "passed", "text": "{1} gets {2}"}]}]}`
	for keys, want := range map[string]string{
		`notice, tencent: {id: 1}`: "0 warnings, 0 notes",
		`notice, tencent: {id: 3, text: "{1} gets {2}", vars: [name, sum]}`: "0 warnings, 1 note",
		`notice, tencent: {id: 1, vars: [name, sum]}`:                       "the values are swapped",
		`notice, tencent: {id: 1, text: "pay {1}"}`:                         "has no variable for ${name}",
		`notice, tencent: {id: 1, text: "pay {1} to {3}"}`:                  "{3}, which gets no value",
		`notice, aliyun_intl: {id: A, text: "pay ${amount}"}`:               "{amount}, which gets no value",
		`notice, tencent: {id: 2}`:                                          "is pending",
		`notice, tencent: {id: 3}`:                                          "has another text",
		`notice, tencent: {id: 4}`:                                          "is absent",
		`notice, approved_text: "“pay ${sum} to ${name}”"`:                  "curly quotes",
		`notice, approved_text: "pay ${sum} to ${name} at {shop}"`:          `"{shop}" is fixed text`,
		`notice`:                "no route has it",
		`otp, tencent: {id: 1}`: "values that Tencent rejects",
	} {
		policyFile, catalogFile := filepath.Join(t.TempDir(), "policy.yaml"), filepath.Join(t.TempDir(), "catalog.json")
		for path, content := range map[string]string{policyFile: fmt.Sprintf(policy, "class: "+keys), catalogFile: catalog} {
			if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if out, err := runCommand(t, "", "template", "lint", "--policy", policyFile, "--catalog", catalogFile); !strings.Contains(out, want) {
			t.Errorf("%s: the output lacks %q (error: %v):\n%s", keys, want, err, out)
		}
	}
}

// The audit's rules and the policy's own warnings both find some variables without their $.
func TestLintNamesALostDollarOnce(t *testing.T) {
	for _, variable := range []string{"{shop}", "#shop#"} {
		file := filepath.Join(t.TempDir(), "policy.yaml")
		policy := `{signatures: [速通银行], routes: [{name: main}], templates: [{code: SMS_1, class: notice, text: "pay ${sum} at ` + variable + `"}]}`
		if err := os.WriteFile(file, []byte(policy), 0o600); err != nil {
			t.Fatal(err)
		}
		for flag, want := range map[string]int{"--audit-rules=true": 1, "--audit-rules=false": 0} {
			out, err := runCommand(t, "", "template", "lint", "--policy", file, flag)
			if got := strings.Count(out, "is fixed text"); got != want {
				t.Errorf("%s with %s: findings = %d, want %d (error: %v):\n%s", variable, flag, got, want, err, out)
			}
		}
	}
}
