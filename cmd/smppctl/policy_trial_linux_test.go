package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestOperatorTriesOneAccountFirst(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	before, path := n.run("policy show"), filepath.Join(t.TempDir(), "policy.yaml")
	n.check(os.WriteFile(path, []byte(strings.Replace(before, "system_id: test,", "system_id: test, dedupe: 7s,", 1)), 0o600))
	for _, flag := range []string{"--first=", "--first=absent", "--for=1h"} {
		if out, err := runCommand(t, "yes\n", "policy", "apply", path, flag, "--http", n.addrs["HTTP"]); exitCode(err) != 1 {
			t.Fatalf("%s: output = %q, error = %v; want exit code 1", flag, out, err)
		}
	}
	wantParts(t, n.run("policy apply --yes --first test --for 1h "+path), "only test is changed")
	wantParts(t, n.run("policy trial"), "version 2 is a trial with test until", "24 h before")
	wantParts(t, n.run("policy history"), "trial with test for 1h")
	if out, err := runCommand(t, "yes\n", "policy", "apply", path, "--first=test", "--http", n.addrs["HTTP"]); exitCode(err) != 1 {
		t.Errorf("a second trial: output = %q, error = %v; want exit code 1", out, err)
	}
	n.run("policy rollback --yes")
	wantParts(t, n.run("policy trial"), "no trial is running")
}
