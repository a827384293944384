package main

import (
	"strings"
	"testing"
)

func TestBlocklist(t *testing.T) {
	t.Parallel()
	n := startDevNode(t)
	if out := n.run("blocklist add 138-0013-8000 13800138000.0 +85251234567"); out != "2 of 3 changed\n" {
		t.Errorf("output in a pipe = %q, want only the count", out)
	}
	wantParts(t, n.run("blocklist list"), "138****8000", "+852****4567")
	wantParts(t, n.run("blocklist list --unmasked"), "13800138000", "+85251234567")

	wantParts(t, n.onTerminal("blocklist add 13800138001 --lang zh"), "已变更 1 个", "验证码也会停发")
	wantParts(t, n.onTerminal("blocklist remove 13800138000 +85251234567 --lang en"), "2 of 2 changed", "Opt-outs still apply")
	if out := n.run("blocklist list"); strings.Count(out, "****") != 1 {
		t.Errorf("list = %q, want one number", out)
	}
}
