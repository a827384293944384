package main

import (
	"regexp"
	"strings"
	"testing"
)

func TestOptOutNamesTheClassesThatStop(t *testing.T) {
	t.Parallel()
	n := &chineseReader{devNode: startDevNode(t), dir: t.TempDir()}
	n.setUp()
	n.write("numbers.txt", "13800138000\n")
	const add = "optout add 13800138000 --lang en --account "
	suggestion := regexp.MustCompile(`(?m)^  smppctl (.*?)\r?$`)
	// follow checks the output of "optout add", and runs the first command that it suggests.
	follow := func(parts ...string) {
		t.Helper()
		out := n.onTerminal(add + "shop")
		wantParts(t, out, parts...)
		command := suggestion.FindStringSubmatch(out)
		if command == nil {
			t.Fatalf("output = %q, want a command on its own line", out)
		}
		n.run(command[1])
	}

	if out, err := n.output(add + "shop"); err != nil || out != "1 of 1 changed\n" {
		t.Errorf("output in a pipe = %q, %v; want only the count", out, err)
	}
	wantParts(t, n.onTerminal("optout import --lang en --account codes "+n.dir+"/numbers.txt"), "Still sent: otp.")
	n.run("account set codes fallback_template=SMS_100000003")
	wantParts(t, n.onTerminal(add+"codes"), "Still sent: notice, otp.")

	n.run("account set shop opt_out.enabled=false")
	follow("All classes are still sent")
	follow("classes: promotion.", "Still sent: notice, otp.")
	refusal, _ := n.output("send --wait 0s --text 你好 --account shop --phone 13800138000 --addr " + n.addrs["SMPP"])
	wantParts(t, refusal, "status=0x0000000B")
	follow("classes: promotion, notice.", "Still sent: otp.", "log in", "smppctl blocklist add")
	if out := n.onTerminal(add + "shop"); !strings.HasSuffix(strings.TrimSpace(out), "promotion, notice, otp.") {
		t.Errorf("output = %q, want no advice when all classes stop", out)
	}
	if out := n.onTerminal("optout remove 13800138000 --lang en --account shop"); strings.Contains(out, "classes") {
		t.Errorf("output of a removal = %q, want only the count", out)
	}

	older, _ := optOutNode(t)
	wantParts(t, n.onTerminal(add+"shop --http "+older.URL), "1 of 1 changed", "default: promotion")
}

func TestOptOutRemoveForAllAccounts(t *testing.T) {
	t.Parallel()
	n := &chineseReader{devNode: startDevNode(t), dir: t.TempDir()}
	n.setUp()
	n.run("optout add 13800138000 --account shop")
	n.run("optout add 13800138000 --account codes")
	for _, wrong := range []string{"", "--all-accounts --account shop", "13800138001 --all-accounts"} {
		if out, err := n.output("optout remove 13800138000 " + wrong); err == nil {
			t.Errorf("with %q: output = %q, want an error", wrong, out)
		}
	}
	if out, err := n.output("optout remove 1380013 --all-accounts"); err == nil {
		t.Errorf("output for an incomplete number = %q, want an error", out)
	}
	n.run("optout remove 13800138000 --all-accounts")
	for _, account := range []string{"shop", "codes"} {
		if out, err := n.output("optout list --account " + account); err != nil || strings.Contains(out, "8000") {
			t.Errorf("list of %s = %q, %v; want it empty", account, out, err)
		}
	}
}
