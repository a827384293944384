package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/simplifiedchinese"
	"golang.org/x/text/encoding/unicode"
)

func TestOperatorsChangeThePolicy(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	policy := func(wantExit int, args ...string) string {
		t.Helper()
		out, err := runCommand(t, "yes\n", append(append([]string{"policy"}, args...), "--http", n.addrs["HTTP"])...)
		if exitCode(err) != wantExit {
			t.Fatalf("policy %v: output = %q, error = %v; want exit code %d", args, out, err, wantExit)
		}
		return out
	}
	first := policy(0, "show")
	policy(1, "rollback")
	mine, theirs := filepath.Join(t.TempDir(), "mine"), filepath.Join(t.TempDir(), "theirs")
	for _, enc := range []encoding.Encoding{unicode.UTF8BOM, simplifiedchinese.GBK,
		unicode.UTF16(unicode.LittleEndian, unicode.UseBOM), unicode.UTF16(unicode.BigEndian, unicode.UseBOM)} {
		encode := func(text string) []byte {
			b, err := enc.NewEncoder().Bytes([]byte(strings.ReplaceAll(text, "\n", "\r\n")))
			n.check(err)
			return b
		}
		shown := policy(0, "show")
		n.check(os.WriteFile(mine, encode(shown+"# 限速\n"), 0o600))
		n.check(os.WriteFile(theirs, encode(shown+"# other\n"), 0o600))
		wantParts(t, policy(1, "diff", mine), "+# 限速")
		policy(0, "apply", mine, "--reason", "shop: 300/s")
		wantParts(t, policy(3, "apply", theirs), "shop: 300/s")
		policy(0, "diff", mine)
		if got, _ := os.ReadFile(mine); string(got) != string(encode(policy(0, "show"))) {
			t.Errorf("encoding %v: the applied file begins with %.80q, want an updated version line and an unchanged encoding", enc, got)
		}
		policy(0, "rollback")
	}
	if got := policy(0, "show"); got != strings.Replace(first, "version 1\n", "version 9\n", 1) {
		t.Errorf("policy after the rollbacks = %q, want the original policy as version 9", got)
	}
	wantParts(t, policy(0, "history"), "rollback to 7", "[file on dev]")
	policy(0, "diff", "1", "9")
	policy(1, "diff", "1", "2")
	policy(0, "rollback", "2")
	policy(0, "diff", "2", "10")
	for _, trouble := range []string{"diff", "diff 1 99", "diff absent.yaml", "diff --unknown"} {
		policy(2, strings.Fields(trouble)...)
	}
	policy(1, "rollback", "0")
	policy(0, "rollback", "1", "--reason", "account remove was cancelled")
	wantParts(t, policy(0, "history", "--lang", "zh"), "恢复为第 1 版：account remove was cancelled", "[节点 dev 的策略文件]")
	n.check(os.WriteFile(mine, []byte(policy(0, "show")+"# again\n"), 0o600))
	policy(0, "apply", mine, "--reason", "account remove is planned")
	wantParts(t, policy(0, "history", "--lang", "zh"), "account remove is planned")
	wantParts(t, policy(0, "history", "--json"),
		`"reason": "rollback to 1: account remove was cancelled"`, `"operator_reason": "account remove was cancelled"`)
}
