package main

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestListAndLintShowRegistrations(t *testing.T) {
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, `{"accounts":[{"account":"b","signatures":[{"name":"速通保险","state":"passed"}]},{"account":"a","heeds":true,
			"signatures":[{"name":"速通银行","state":"passed"},{"name":"速通生活","state":"passed"},{"name":"速通商城","state":"passed"}],
			"registrations":{"速通商城":[{"carrier":"mobile","state":"lapsed"}],
			 "速通银行":[{"carrier":"telecom","state":"refused","reason":"资质不符\u001b[2J"},
			  {"carrier":"mobile","state":"unverified"},{"carrier":"unicom","state":"pending"}]}}]}`)
	}))
	defer node.Close()
	policy := filepath.Join(t.TempDir(), "policy.yaml")
	if err := os.WriteFile(policy, []byte("signatures: [速通银行, 速通生活]\nroutes: [{name: r, account: a, endpoint: \"127.0.0.1:1\"}]\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	list, _ := runCommand(t, "", "template", "list", "--http", node.URL)
	lint, _ := runCommand(t, "", "template", "lint", "--policy", policy, "--ask", "--http", node.URL)
	out := strings.Join(strings.Fields(list+lint), " ")
	for _, want := range []string{
		"速通银行 unverified pending refused telecom: 资质不符", "速通生活 unknown unknown unknown -", "account b: unknown",
		`速通银行: warning: is not registered at the carrier telecom in account a (refused, reason "资质不符`, "2 warnings, 1 note",
	} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, list+lint)
		}
	}
	if strings.Contains(out, "\x1b") {
		t.Errorf("the output contains an escape character: %q", out)
	}
}
